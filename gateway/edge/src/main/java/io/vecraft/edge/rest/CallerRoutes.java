package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Suppliers;
import io.vecraft.edge.auth.AccessCheck;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Principal;
import io.vecraft.edge.body.AccessCheckBody;
import io.vecraft.edge.identity.Callers;
import io.vecraft.edge.response.CallerResponses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** What a caller is and may do. */
final class CallerRoutes {
  private final AccessCheckBody bodies;
  private final Callers callers;
  private final Supplier<Map<String, Endpoint>> operations;

  /**
   * @param all the routes of the server, complete by the first request
   */
  CallerRoutes(AccessCheckBody bodies, Callers callers, List<Route> all) {
    this.bodies = bodies;
    this.callers = callers;
    this.operations = Suppliers.memoize(() -> byOperationId(all));
  }

  List<Route> routes() {
    return List.of(
        Route.of(GET, "/v1/whoami", Endpoint.WHOAMI, this::whoami),
        Route.of(POST, "/v1/access/check", Endpoint.CHECK_ACCESS, this::check));
  }

  private static Map<String, Endpoint> byOperationId(List<Route> routes) {
    JsonNode paths;
    try {
      paths = new ObjectMapper().readTree(SystemRoutes.openApi()).path("paths");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var byId = new HashMap<String, Endpoint>();
    for (Route route : routes) {
      JsonNode operation =
          paths.path(route.template()).path(route.method().name().toLowerCase(Locale.ROOT));
      byId.put(operation.path("operationId").asText(), route.endpoint());
    }
    return byId;
  }

  private Answer whoami(Exchange x, byte[] body) {
    Principal principal = callers.whoami(x.call());
    var caller =
        new CallerResponses.Caller(principal, callers.names(x.call()).of(principal.name()));
    return Answer.json(200, CallerResponses.CALLER, caller);
  }

  private Answer check(Exchange x, byte[] body) {
    AccessCheck check =
        callers.check(
            x.call(), bodies.read(body), id -> Optional.ofNullable(operations.get().get(id)));
    return Answer.json(200, CallerResponses.CHECK, check);
  }
}
