package io.vecraft.edge.call;

import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.edge.audit.AuditLevel;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import java.util.Optional;

/**
 * The way from a service to the query processor. Services have no other, so every read of records
 * passes the audit log. Safe for concurrent use.
 */
public final class ReadPath {
  private final QueryProcessor query;
  private final CatalogSource catalogs;
  private final AuditRecorder recorder;
  private final AuditLevel least;

  /**
   * How the reads of a name are recorded.
   *
   * @param collection its own name, also if the name is an alias
   */
  record Audited(String collection, AuditLevel level) {}

  public ReadPath(QueryProcessor query, CatalogSource catalogs, AuditRecorder recorder) {
    this.query = query;
    this.catalogs = catalogs;
    this.recorder = recorder;
    this.least = recorder.settings().level().orElse(AuditLevel.ACCESS);
  }

  /** The query processor for one call. */
  QueryProcessor of(Call call) {
    return new AuditedReads(query, this, recorder, call);
  }

  Catalog newestCatalog() {
    return catalogs.refresh();
  }

  /** By the catalog that this gateway has now. */
  Audited audited(String name) {
    return audited(name, catalogs.current().resolve(name));
  }

  /** The same after a read that has found the name, which this gateway may not know yet. */
  Audited auditedIfFound(String name) {
    Catalog catalog = catalogs.current();
    Optional<CollectionState> known = catalog.resolve(name);
    return audited(name, known.isPresent() ? known : catalogs.refresh().resolve(name));
  }

  private Audited audited(String name, Optional<CollectionState> known) {
    if (known.isEmpty()) {
      return new Audited(name, least);
    }
    CollectionDefinition definition = known.get().getDefinition();
    AuditLevel own = AuditLevel.of(definition.getAudit());
    return new Audited(definition.getName(), own.compareTo(least) > 0 ? own : least);
  }
}
