package io.vecraft.edge.call;

import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.catalog.Catalog;
import java.util.function.Supplier;

/** Everything that REST and gRPC share. */
public record Services(
    CallFactory calls,
    Traffic traffic,
    Checks checks,
    SessionTokens tokens,
    Searches searches,
    Writes writes,
    Reads reads,
    CollectionService collections,
    Journals journals,
    Cluster cluster,
    Nodes nodes,
    Archives archives,
    Health health,
    Metrics metrics,
    Supplier<Catalog> catalog,
    AuditService audit,
    AccessServices access,
    ErasureService erasures) {

  /** Several searches in one call. */
  public BatchSearches batchSearches() {
    return searches.batches(new BatchLimits(calls, checks));
  }

  public Evaluations evaluations() {
    return searches.evaluations(new BatchLimits(calls, checks));
  }

  public Queries queries() {
    return searches.queries(new BatchLimits(calls, checks));
  }

  /** The catalog with every change that was acknowledged before. Asks the journal. */
  public Catalog newestCatalog() {
    return searches.newestCatalog();
  }

  public TenantGrants tenantGrants() {
    return new TenantGrants(catalog, access.authenticator());
  }

  public Analyses analyses() {
    return new Analyses(reads);
  }
}
