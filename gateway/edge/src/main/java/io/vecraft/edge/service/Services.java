package io.vecraft.edge.service;

import io.vecraft.edge.admin.Health;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.identity.AccessServices;
import io.vecraft.edge.identity.Callers;
import io.vecraft.edge.identity.TenantGrants;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.catalog.Catalog;
import java.util.function.Supplier;

/** Everything that REST and gRPC share, by job. */
public record Services(
    CallServices common,
    RecordServices records,
    AdminServices admin,
    LineageServices lineage,
    AccessServices access,
    Health health,
    Metrics metrics,
    Supplier<Catalog> catalog) {

  public Checks checks() {
    return common.checks();
  }

  /** The catalog with every change that was acknowledged before. Asks the journal. */
  public Catalog newestCatalog() {
    return records.searches().newestCatalog();
  }

  public TenantGrants tenantGrants() {
    return new TenantGrants(catalog, access.authenticator());
  }

  public Callers callers() {
    return new Callers(() -> access.authenticator(), checks(), catalog);
  }
}
