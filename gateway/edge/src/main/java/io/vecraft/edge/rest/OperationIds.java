package io.vecraft.edge.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Suppliers;
import io.vecraft.edge.auth.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds a route by its {@code operationId} in the OpenAPI document. Safe for concurrent use. */
final class OperationIds {
  private final Supplier<Map<String, Endpoint>> endpoints;

  /**
   * @param all the routes of the server, complete by the first request
   */
  OperationIds(List<Route> all) {
    this.endpoints = Suppliers.memoize(() -> read(all));
  }

  Optional<Endpoint> endpoint(String id) {
    return Optional.ofNullable(endpoints.get().get(id));
  }

  private static Map<String, Endpoint> read(List<Route> routes) {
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
}
