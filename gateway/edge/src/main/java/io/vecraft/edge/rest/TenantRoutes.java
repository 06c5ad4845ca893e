package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;

import io.vecraft.coordinator.read.TenantsAnswer;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.response.ReadResponses;
import io.vecraft.edge.response.WriteResponses;
import io.vecraft.edge.service.Services;
import java.util.List;

/** The tenants of a collection. */
final class TenantRoutes {
  private static final String TENANTS = "/v1/collections/{collection}/tenants";

  private final Services services;
  private final Writers writers;

  TenantRoutes(Services services, Writers writers) {
    this.services = services;
    this.writers = writers;
  }

  List<Route> routes() {
    return List.of(
        Route.of(GET, TENANTS, Endpoint.LIST_TENANTS, this::list, "limit", "cursor", "as_of"),
        Route.of(DELETE, TENANTS + "/{tenant}", Endpoint.DELETE_TENANT, this::delete));
  }

  private String collection(Exchange x) {
    return services.checks().collection(x.parameter(0), "collection");
  }

  private Answer list(Exchange x, byte[] body) {
    int limit = x.limit(services.checks());
    TenantsAnswer answer =
        services.reads().tenants(x.call(), collection(x), limit, x.queryText("cursor"), x.read());
    return writers.read(
        new JsonOut(), ReadResponses.TENANTS, answer, answer.consistency(), answer.warnings());
  }

  private Answer delete(Exchange x, byte[] body) {
    FilterAnswer answer = services.writes().deleteTenant(x.call(), collection(x), x.parameter(1));
    services.tenantGrants().warn(x.call(), x.parameter(1));
    return writers.filtered(x, WriteResponses.DELETED_BY_FILTER, answer);
  }
}
