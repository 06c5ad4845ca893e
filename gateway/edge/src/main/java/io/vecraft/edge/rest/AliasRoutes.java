package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.AliasBody;
import io.vecraft.edge.call.AliasService;
import io.vecraft.edge.call.Services;
import io.vecraft.edge.response.CollectionResponses;
import java.util.List;

/** Aliases of collections. */
final class AliasRoutes {
  private static final String ALIASES = "/v1/aliases";

  private final AliasBody bodies;
  private final Services services;
  private final Writers writers;

  AliasRoutes(AliasBody bodies, Services services, Writers writers) {
    this.bodies = bodies;
    this.services = services;
    this.writers = writers;
  }

  List<Route> routes() {
    return List.of(
        Route.of(POST, ALIASES, Endpoint.CHANGE_ALIASES, this::change),
        Route.of(GET, ALIASES, Endpoint.LIST_ALIASES, this::list));
  }

  private Answer change(Exchange x, byte[] body) {
    List<AliasService.Action> actions = bodies.read(body);
    long stamp = services.collections().aliases().change(x.call(), actions);
    return writers.written(200, x, CollectionResponses.ALIASES_CHANGED, actions, stamp);
  }

  private Answer list(Exchange x, byte[] body) {
    return Answer.json(
        200, CollectionResponses.ALIASES, services.collections().aliases().list(x.call()));
  }
}
