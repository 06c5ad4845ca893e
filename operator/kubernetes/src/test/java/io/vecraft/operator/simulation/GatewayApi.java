package io.vecraft.operator.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import io.vecraft.operator.cluster.FakeKubernetes.Answer;
import io.vecraft.operator.cluster.layout.ClusterNames;
import java.util.List;
import java.util.stream.IntStream;

/** What the gateways answer, from the state of the models. */
record GatewayApi(World world) {
  private static final int PARTITIONS = 4;

  Answer answer(String method, String path, boolean isForced) {
    if (path.equals("/v1/health")) {
      return world.hasEarlierGateways
          ? error(404, "not_found", "")
          : ok(new Health(world).report());
    }

    if (!world.journal.works()) {
      return error(503, "unavailable", "");
    }
    return switch (path) {
      case "/v1/cluster" -> ok(cluster());
      case "/v1/journal" -> ok(journal());
      case "/v1/collections" -> ok(collections());
      case "/v1/keys" -> ok(Api.object().put("id", "1").put("key", "the operator's key"));
      default -> {
        if (!path.matches("/v1/nodes/[^/]+/drain")) {
          throw new UnsupportedOperationException("the model has no route " + path);
        }
        yield drain(method, podOf(Splitter.on('/').splitToList(path).get(3)), isForced);
      }
    };
  }

  /** The storage node in a compact Pod has a name of its own. */
  static String storageNode(String pod) {
    return pod.contains("journal") ? ClusterNames.storageNodeIn(pod) : pod;
  }

  private static String podOf(String node) {
    return IntStream.range(0, World.MACHINES)
        .mapToObj(n -> "main-journal-" + n)
        .filter(pod -> storageNode(pod).equals(node))
        .findFirst()
        .orElse(node);
  }

  private Answer drain(String method, String pod, boolean isForced) {
    Shards shards = world.shards;
    if (method.equals("DELETE")) {
      shards.leaving.remove(pod);
    } else if (!shards.knows(pod)) {
      return error(404, "not_found", "node");
    } else if (!isForced && shards.wouldLoseReplicas(pod)) {
      return error(409, "conflict", "node");
    } else {
      shards.leaving.put(pod, isForced);
    }
    return ok(Api.object());
  }

  private ObjectNode cluster() {
    ObjectNode cluster = Api.object().put("cluster_id", "database").put("version", "1");
    for (String pod : world.journal.group()) {
      if (world.journal.runs(pod)) {
        cluster.withArray("/clock/members").addObject().put("member", pod);
      }
    }
    world
        .journal
        .voters()
        .forEach(cluster.putArray("partitions").addObject().putArray("replicas")::add);
    ArrayNode leaving = cluster.putArray("leaving");
    for (String pod : world.shards.leaving.keySet()) {
      leaving
          .addObject()
          .put("node", storageNode(pod))
          .put("replicas_left", world.shards.held(pod));
    }
    return cluster;
  }

  private ObjectNode journal() {
    ObjectNode journal = Api.object().put("data_partitions", 2).put("data_partitions_wanted", 2);
    String leader = world.journal.leader().orElseThrow();
    for (int id = 0; id < PARTITIONS; id++) {
      journal
          .withArray("partitions")
          .addObject()
          .put("id", id)
          .put("leader", leader)
          .put("role", List.of("system", "transaction", "data", "data").get(id));
    }
    return journal;
  }

  private ObjectNode collections() {
    ObjectNode all = Api.object();
    ArrayNode states =
        all.putArray("collections").addObject().put("name", "docs").putArray("shard_states");
    for (int shard = 0; shard < Shards.COUNT; shard++) {
      ArrayNode replicas = states.addObject().put("shard", shard).putArray("replicas");
      world
          .shards
          .serving(shard)
          .forEach(pod -> replicas.addObject().put("node", storageNode(pod)));
    }
    return all;
  }

  private static Answer ok(JsonNode body) {
    return new Answer(200, body.toString());
  }

  private static Answer error(int status, String code, String field) {
    ObjectNode body = Api.object();
    body.putObject("error")
        .put("code", code)
        .put("message", "the call is refused")
        .put("field", field);
    return new Answer(status, body.toString());
  }
}
