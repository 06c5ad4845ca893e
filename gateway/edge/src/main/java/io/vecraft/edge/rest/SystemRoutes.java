package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.PUT;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.MediaType;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.DrainBody;
import io.vecraft.edge.call.Cluster;
import io.vecraft.edge.call.Health;
import io.vecraft.edge.call.Nodes;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.edge.response.ClusterResponses;
import io.vecraft.edge.response.StatusResponses;
import io.vecraft.journal.catalog.Catalog;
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
    var state = new ClusterResponses.State(cluster.describe(x.call()), catalog.get());
    return Answer.json(200, ClusterResponses.CLUSTER, state);
  }

  private Answer drain(Exchange x, byte[] body) {
    long stamp = nodes.leave(x.call(), x.parameter(0), drains.force(body));
    var drain = new ClusterResponses.Drain(x.parameter(0), /* leaving= */ true);
    return writers.written(200, x, ClusterResponses.DRAIN, drain, stamp);
  }

  private Answer stay(Exchange x, byte[] body) {
    long stamp = nodes.stay(x.call(), x.parameter(0));
    var drain = new ClusterResponses.Drain(x.parameter(0), /* leaving= */ false);
    return writers.written(200, x, ClusterResponses.DRAIN, drain, stamp);
  }

  private Answer healthy(Exchange x, byte[] body) {
    return Answer.json(200, StatusResponses.HEALTH, health);
  }

  private Answer ready(Exchange x, byte[] body) {
    var readiness = new StatusResponses.Readiness(health.failures(), x.call().requestId());
    JsonOut out = StatusResponses.READINESS.json(readiness);
    return readiness.failing().isEmpty() ? Answer.json(200, out) : Answer.error(503, out, 1);
  }

  private Answer description(Exchange x, byte[] body) {
    return Answer.of(200, MediaType.JSON, openApi);
  }
}
