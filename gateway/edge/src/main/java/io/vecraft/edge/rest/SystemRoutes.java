package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.PUT;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.MediaType;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.DrainBody;
import io.vecraft.edge.call.Cluster;
import io.vecraft.edge.call.Health;
import io.vecraft.edge.call.Journals;
import io.vecraft.edge.call.Nodes;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.DiskStatus;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.storage.read.ResourceUse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;

/** The cluster and its nodes, health, metrics, and the description of the interface. */
final class SystemRoutes {
  /** The OpenAPI document, beside this class. */
  static final String OPEN_API = "/io/vecraft/edge/openapi.json";

  private static final String DRAIN = "/v1/nodes/{node}/drain";

  private final Cluster cluster;
  private final Nodes nodes;
  private final DrainBody drains;
  private final Writers writers;
  private final Supplier<Catalog> catalog;
  private final Health health;
  private final Metrics metrics;
  private final HttpData openApi;

  SystemRoutes(
      Cluster cluster,
      Nodes nodes,
      DrainBody drains,
      Health health,
      Metrics metrics,
      Supplier<Catalog> catalog,
      Writers writers) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.drains = drains;
    this.writers = writers;
    this.catalog = catalog;
    this.health = health;
    this.metrics = metrics;
    this.openApi = HttpData.wrap(openApi());
  }

  static byte[] openApi() {
    try (InputStream in = SystemRoutes.class.getResourceAsStream(OPEN_API)) {
      if (in == null) {
        throw new IllegalStateException("the program is built without " + OPEN_API);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Route> routes() {
    return List.of(
        Route.of(GET, "/v1/cluster", Endpoint.GET_CLUSTER, this::cluster),
        Route.of(PUT, DRAIN, Endpoint.DRAIN_NODE, this::drain),
        Route.of(DELETE, DRAIN, Endpoint.KEEP_NODE, this::stay),
        Route.of(GET, "/healthz", Endpoint.HEALTH, this::healthy),
        Route.of(GET, "/readyz", Endpoint.HEALTH, this::ready),
        Route.of(GET, "/metrics", Endpoint.METRICS, (x, _) -> Writers.metrics(x, metrics)),
        Route.of(GET, "/openapi.json", Endpoint.API_DESCRIPTION, this::description));
  }

  private Answer cluster(Exchange x, byte[] body) {
    Cluster.Description description = cluster.describe(x.call());
    StatusResponse journal = description.journal();
    JsonOut out = new JsonOut(4_096).object();
    out.text("cluster_id", journal.getClusterId())
        .number("incarnation", journal.getIncarnation())
        .text("version", description.version())
        .array("roles");
    Cluster.ROLES.forEach(out::text);
    out.endArray().array("nodes");
    for (Cluster.Node node : description.nodes()) {
      node(out, node);
    }
    out.endArray().array("leaving");
    for (Nodes.Leaving leaving : description.leaving()) {
      out.object()
          .text("node", leaving.node())
          .bool("forced", leaving.forced())
          .stamp("since", leaving.since())
          .number("replicas_left", leaving.replicasLeft())
          .endObject();
    }
    out.endArray().object("clock");
    Writers.moment(out, "latest", description.clock().latest());
    out.number("epoch", description.clock().epoch()).array("members");
    for (Cluster.Member member : description.clock().members()) {
      out.object()
          .text("member", member.name())
          .stamp("value", member.value())
          .number("machine_ms", member.machineMs())
          .number("offset_ms", member.offsetMs())
          .endObject();
    }
    out.endArray().endObject().array("partitions");
    Catalog now = catalog.get();
    Journals.listed(journal).forEach(p -> LineageRoutes.partition(out, p, now));
    out.endArray().array("journal_nodes");
    journal.getDisksList().forEach(disk -> journalNode(out, disk));
    return Answer.json(200, out.endArray().endObject());
  }

  private static void journalNode(JsonOut out, DiskStatus disk) {
    out.object()
        .text("name", disk.getNode())
        .number("disk_used_bytes", disk.getUsed())
        .number("disk_limit_bytes", disk.getLimit())
        .number("disk_free_bytes", disk.getFree());
    if (!disk.getProblem().isEmpty()) {
      out.text("disk_problem", disk.getProblem());
    }
    if (disk.hasArchive()) {
      out.number("archive_lag_ms", disk.getArchive().getLagMs());
      if (!disk.getArchive().getProblem().isEmpty()) {
        out.text("archive_problem", disk.getArchive().getProblem());
      }
    }
    out.endObject();
  }

  private static void node(JsonOut out, Cluster.Node node) {
    out.object().text("name", node.name()).text("version", node.version()).array("roles");
    node.roles().forEach(out::text);
    out.endArray().stamp("catalog_stamp", node.catalogStamp()).array("replicas");
    for (Cluster.Replica replica : node.replicas()) {
      out.object()
          .number("collection_id", replica.collectionId())
          .text("collection", replica.collection())
          .number("shard", replica.shard())
          .stamp("frontier", replica.frontier())
          .stamp("known_stamp", replica.knownStamp())
          .number("lag_ms", replica.lagMs())
          .number("records", replica.records())
          .endObject();
    }
    out.endArray().array("resources");
    for (ResourceUse use : node.resources()) {
      out.object()
          .text("resource", use.resource().label())
          .number("used", use.used())
          .number("limit", use.limit())
          .number("capacity", use.capacity())
          .endObject();
    }
    out.endArray();
    node.percentFull().ifPresent(percent -> out.number("percent_full", percent));
    out.endObject();
  }

  private Answer drain(Exchange x, byte[] body) {
    boolean force = drains.force(body);
    return told(x, "leaving", nodes.leave(x.call(), x.parameter(0), force));
  }

  private Answer stay(Exchange x, byte[] body) {
    return told(x, "staying", nodes.stay(x.call(), x.parameter(0)));
  }

  private Answer told(Exchange x, String outcome, long stamp) {
    JsonOut out = new JsonOut().object().text("node", x.parameter(0)).text("outcome", outcome);
    return writers.written(200, out, x.call(), stamp, stamp);
  }

  private Answer healthy(Exchange x, byte[] body) {
    return Answer.json(200, new JsonOut().object().text("status", "ok").endObject());
  }

  private Answer ready(Exchange x, byte[] body) {
    List<Health.Failure> failures = health.failures();
    JsonOut out = new JsonOut().object().text("status", failures.isEmpty() ? "ready" : "not_ready");
    out.array("failing");
    for (Health.Failure failure : failures) {
      out.object().text("check", failure.name()).text("problem", failure.problem()).endObject();
    }
    out.endArray();
    if (failures.isEmpty()) {
      return Answer.json(200, out.endObject());
    }
    out.object("error")
        .text("code", "not_ready")
        .text("message", "not ready: " + String.join(", ", names(failures)))
        .text("request_id", x.call().requestId())
        .endObject();
    return Answer.json(503, out.endObject()).header(HttpHeaderNames.RETRY_AFTER, "1");
  }

  private static List<String> names(List<Health.Failure> failures) {
    return failures.stream().map(Health.Failure::name).toList();
  }

  private Answer description(Exchange x, byte[] body) {
    return Answer.of(200, MediaType.JSON, openApi);
  }
}
