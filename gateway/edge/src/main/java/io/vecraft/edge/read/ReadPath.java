package io.vecraft.edge.read;

import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.ReadSource;
import io.vecraft.edge.audit.AuditLevel;
import io.vecraft.edge.call.AuditRecorder;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.limits.Gate;
import io.vecraft.inference.embedding.Rerankers;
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
  private final Rerankers rerankers;
  private final Gate waiting;

  /**
   * How the reads of a name are recorded.
   *
   * @param collection its own name, also if the name is an alias
   */
  record Audited(String collection, AuditLevel level) {}

  public ReadPath(
      QueryProcessor query,
      CatalogSource catalogs,
      AuditRecorder recorder,
      Rerankers rerankers,
      Gate waiting) {
    this.rerankers = rerankers;
    this.waiting = waiting;
    this.query = query;
    this.catalogs = catalogs;
    this.recorder = recorder;
    this.least = recorder.settings().level().orElse(AuditLevel.ACCESS);
  }

  /** The query processor for one call. */
  public QueryProcessor of(Call call) {
    return new AuditedReads(
        new RerankedReads(query, catalogs, rerankers, waiting, call), this, recorder, call);
  }

  public Catalog newestCatalog() {
    return catalogs.refresh();
  }

  /** By the catalog that this gateway has now. */
  Audited audited(String name) {
    return audited(name, catalogs.current().resolve(name));
  }

  /**
   * The same for the collection that a read has come from.
   *
   * @param before what the name of the request stood for at its beginning
   */
  Audited audited(Audited before, ReadSource source) {
    Audited known =
        before.collection().equals(source.collection()) ? before : audited(source.collection());
    // This gateway and the process that has read may each be the first to know of a higher level.
    AuditLevel own = AuditLevel.of(source.audit());
    return new Audited(source.collection(), own.compareTo(known.level()) > 0 ? own : known.level());
  }

  /** The same after a read that names no source; this gateway may not know the name yet. */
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
