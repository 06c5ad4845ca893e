package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.GET;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.MediaType;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.edge.response.StatusResponses;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** Health, metrics, and the description of the interface. */
final class SystemRoutes {
  /** The OpenAPI document, beside this class. */
  static final String OPEN_API = "/io/vecraft/edge/openapi.json";

  private final Health health;
  private final Metrics metrics;
  private final HttpData openApi;

  SystemRoutes(Health health, Metrics metrics) {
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
        Route.probe("/healthz", this::healthy),
        Route.probe("/readyz", this::ready),
        Route.of(GET, "/metrics", Endpoint.METRICS, (x, _) -> Writers.metrics(x, metrics)),
        Route.of(GET, "/openapi.json", Endpoint.API_DESCRIPTION, this::description));
  }

  private Answer healthy(Exchange x) {
    return Answer.json(200, StatusResponses.HEALTH, health);
  }

  private Answer ready(Exchange x) {
    var readiness = new StatusResponses.Readiness(health.failures(), x.call().requestId());
    JsonOut out = StatusResponses.READINESS.json(readiness);
    return readiness.failing().isEmpty() ? Answer.json(200, out) : Answer.error(503, out, 1);
  }

  private Answer description(Exchange x, byte[] body) {
    return Answer.of(200, MediaType.JSON, openApi);
  }
}
