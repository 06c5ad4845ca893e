package io.vecraft.edge.operation;

import io.vecraft.coordinator.read.TenantsAnswer;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.response.Found;
import io.vecraft.edge.response.ReadResponses;
import io.vecraft.edge.response.WriteResponses;
import io.vecraft.edge.response.Written;
import java.util.List;

/** The tenants of a collection. */
final class TenantOperations {
  static final List<Operation> ALL =
      List.of(
          new Operation(
                  "GET /v1/collections/{collection}/tenants",
                  Endpoint.LIST_TENANTS,
                  "listTenants",
                  "The tenants that have records, with their number")
              .knows("limit", "cursor", "as_of")
              .returns(200, () -> ReadResponses.TENANTS, TenantOperations::list),
          new Operation(
                  "DELETE /v1/collections/{collection}/tenants/{tenant}",
                  Endpoint.DELETE_TENANT,
                  "deleteTenant",
                  "Delete all records of a tenant, as a delete by filter does")
              .returns(200, () -> WriteResponses.DELETED_BY_FILTER, TenantOperations::delete));

  private TenantOperations() {}

  private static Found<TenantsAnswer> list(Arguments a) {
    int limit = a.limit();
    TenantsAnswer answer =
        a.services()
            .records()
            .reads()
            .tenants(a.call(), a.collectionOrDefault(), limit, a.text("cursor"), a.read());
    return a.found(answer, answer.consistency(), answer.warnings());
  }

  private static Written<FilterAnswer> delete(Arguments a) {
    String tenant = a.path(1, "tenant");
    FilterAnswer answer =
        a.services().records().writes().deleteTenant(a.call(), a.collectionOrDefault(), tenant);
    a.services().tenantGrants().warn(a.call(), tenant);
    answer.warnings().forEach(a.call().warnings()::add);
    return a.written(answer, answer.stamp(), answer.sessionStamp());
  }
}
