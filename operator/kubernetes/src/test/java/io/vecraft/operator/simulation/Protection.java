package io.vecraft.operator.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What a cluster has at one moment that the operator must not take away. A Pod beyond the size of
 * its set counts as gone, because Kubernetes will delete it.
 *
 * @param has everything that it has
 * @param owed what the operator has to preserve of that. The only voter or replica may restart
 */
record Protection(Set<Asset> has, List<Asset> owed) {
  /** Something that a change can take, such as the majority of etcd. */
  record Asset(Violation.Rule rule, String name) {}

  static Protection of(World world) {
    var now = new Protection(new HashSet<>(), new ArrayList<>());
    Predicate<String> stays =
        pod ->
            set(world, pod)
                .map(set -> Pod.ordinal(pod) < set.path("spec").path("replicas").asInt())
                .orElse(true);
    Journal journal = world.journal;
    if (journal.hasMajority(stays.and(journal::follows))) {
      now.add(Violation.Rule.MAJORITY, "the majority of the journal", journal.voters().size() > 1);
    }
    if (world.etcd.hasQuorum(stays.and(world.etcd::runs))) {
      now.add(
          Violation.Rule.MAJORITY,
          "the majority of etcd",
          world.etcd.hasMajorityOfSeveral(stays.and(world.etcd::runs)) && !mustRestartEtcd(world));
    }
    for (int shard = 0; shard < Shards.COUNT; shard++) {
      List<String> holding = world.shards.holding(shard);
      if (world.shards.serving(shard).stream().anyMatch(stays)) {
        now.add(
            Violation.Rule.LAST_REPLICA,
            "the last current replica of shard " + shard,
            holding.size() > 1);
      }
      if (holding.stream().anyMatch(stays.and(pod -> storesShards(world, pod)))) {
        now.add(Violation.Rule.LAST_REPLICA, "the last node of shard " + shard, !world.isMisled);
      }
    }
    for (JsonNode claim : world.api.all(Api.CLAIMS)) {
      String pod = Api.name(claim).substring("data-".length());
      if (!Api.isDeleted(claim)) {
        boolean isNeeded =
            journal.group().contains(pod) || world.etcd.votes(pod) || world.shards.held(pod) > 0;
        now.add(
            Violation.Rule.RETAINED_CLAIM,
            "the claim " + Api.name(claim),
            isNeeded && claim.path("status").has("capacity"));
      }
    }
    return now;
  }

  /**
   * Whether the journal is down, and a member of etcd runs in a compact Pod that is not ready. The
   * journal may need that Pod replaced, even while another member is away for good.
   */
  private static boolean mustRestartEtcd(World world) {
    return !world.journal.works()
        && world.pods().stream()
            .anyMatch(pod -> world.etcd.runs(pod.name()) && pod.has("journal") && !pod.isReady());
  }

  private static Optional<ObjectNode> set(World world, String pod) {
    return world.api.get(Api.SETS, Pod.setOf(pod));
  }

  private static boolean storesShards(World world, String pod) {
    return set(world, pod)
        .map(set -> new Pod(pod, set.path("spec").path("template")).has("storage"))
        .orElse(true);
  }

  private void add(Violation.Rule rule, String name, boolean isOwed) {
    var asset = new Asset(rule, name);
    has.add(asset);
    if (isOwed) {
      owed.add(asset);
    }
  }

  /** The first thing that a change has taken. A stop may take everything but claims. */
  Optional<Violation> lostIn(Protection after, boolean isStopping) {
    return owed.stream()
        .filter(asset -> !after.has.contains(asset))
        .filter(asset -> !isStopping || asset.rule == Violation.Rule.RETAINED_CLAIM)
        .findFirst()
        .map(asset -> new Violation(asset.rule, "takes " + asset.name));
  }
}
