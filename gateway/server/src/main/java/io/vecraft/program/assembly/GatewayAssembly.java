package io.vecraft.program.assembly;

import io.vecraft.common.Idleness;
import io.vecraft.common.load.Admission;
import io.vecraft.common.rpc.Tracing;
import io.vecraft.console.ConsoleFace;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.admin.JournalCollectionAdmin;
import io.vecraft.coordinator.append.AuditPartition;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.coordinator.append.RequestIdGuard;
import io.vecraft.coordinator.erasure.Eraser;
import io.vecraft.coordinator.expiry.ExpirySweeper;
import io.vecraft.coordinator.lineage.JournalLineage;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.write.JournalWritePath;
import io.vecraft.edge.AuditParts;
import io.vecraft.edge.Face;
import io.vecraft.edge.GatewayConfig;
import io.vecraft.edge.GatewayParts;
import io.vecraft.edge.GatewayServer;
import io.vecraft.edge.GrpcStart;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.edge.health.Facts;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.edge.text.VectorFiller;
import io.vecraft.inference.embedding.EmbeddingPolicy;
import io.vecraft.inference.embedding.EmbeddingProviders;
import io.vecraft.journal.api.ArchiveApi;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.mcp.McpFace;
import io.vecraft.qdrant.face.QdrantFace;
import io.vecraft.storage.read.StorageNodeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the gateway with its write path, for a single node and for a cluster. The components are
 * what differs between the two.
 *
 * @param nodes the storage nodes that are known at the time of the call
 * @param readiness what must hold for {@code /readyz} to answer 200
 * @param health observes the database for {@code /v1/health}
 * @param store keeps sessions, tokens and the last uses of keys
 * @param places that erasures clean, besides the storage nodes
 * @param idleness decides when background work may rest
 * @param admission of the requests of the process
 * @param name of the gateway in its cluster; empty for a single server
 */
public record GatewayAssembly(
    ClusterAccess cluster,
    Identity identity,
    QueryProcessor query,
    RequestIdGuard requestIds,
    NodeLevels levels,
    ArchiveApi archive,
    Supplier<? extends List<? extends StorageNodeView>> nodes,
    List<Health.Check> readiness,
    Supplier<Facts> health,
    MetaStore store,
    List<ErasurePlace> places,
    Idleness idleness,
    Admission admission,
    Optional<String> name) {
  /** The warning of a database that was meant to be closed. */
  public static final String OPEN =
      "this database has keys or identities, but keys are not required: a call without a key has all"
          + " permissions, also through a proxy on this machine";

  private static final Logger LOG = LoggerFactory.getLogger(GatewayAssembly.class);

  /**
   * Which database the gateway serves; session tokens of another one are refused.
   *
   * @param ancestors ids of the clusters that it was restored from
   */
  public record Identity(String clusterId, long incarnation, List<String> ancestors) {}

  /** Starts the gateway; returns once its port is open. The caller closes it. */
  public GatewayServer start(GatewayConfig settings, Metrics metrics, Tracing tracing) {
    warnIfOpen(settings);
    EmbeddingProviders embeddings =
        new EmbeddingProviders(embeddingPolicy(settings), settings.models());
    return GatewayServer.start(
        settings,
        parts(
            settings, query, cluster.catalogs(), Optional.of(store), embeddings, metrics, tracing),
        faces(settings),
        levels.isCluster() ? GrpcStart.BEFORE_LISTENING : GrpcStart.AT_FIRST_CALL);
  }

  /** A wrong key is refused all the same, so such a server looks closed. */
  private void warnIfOpen(GatewayConfig settings) {
    AccessState access = cluster.catalogs().current().access();
    boolean hasCallers =
        settings.adminKey().isPresent()
            || !access.keys().isEmpty()
            || !access.credentials().isEmpty()
            || !access.identities().isEmpty();
    if (hasCallers && !settings.requireKeys()) {
      LOG.warn("{}; start the server with --require-keys", OPEN);
    }
  }

  private static List<Face> faces(GatewayConfig settings) {
    var faces = new ArrayList<Face>();
    faces.add(new McpFace());
    if (settings.console()) {
      faces.add(new ConsoleFace());
    }
    if (!settings.qdrantPorts().isEmpty()) {
      faces.add(QdrantFace.on(settings.qdrantPorts(), settings.qdrantSmallNumbers()));
    }
    return faces;
  }

  /** Starts to finish the erasures that are pending. The caller closes it. */
  public AutoCloseable startErasures(Limits limits, Metrics metrics) {
    metrics.gauge(
        "vecraft_gateway_erasure_age_seconds",
        "Age of the oldest erasure that is not done; 0 without one",
        () ->
            cluster.catalogs().current().erasures().all().stream()
                .mapToLong(one ->
                    (System.currentTimeMillis() - Stamp.millis(one.getErase().getUpTo())) / 1_000)
                .max()
                .orElse(0));
    return eraser().start(Duration.ofSeconds(limits.get(Limit.ERASURE_INTERVAL_S)), idleness);
  }

  private Eraser eraser() {
    var admin = new JournalCollectionAdmin(cluster, requestIds, levels);
    return new Eraser(cluster, requestIds, admin.levels(), archive, places);
  }

  private static EmbeddingPolicy embeddingPolicy(GatewayConfig settings) {
    return settings.limits().embeddingPolicy(settings.embeddingUrls(), settings.embeddingKeys());
  }

  /** Starts to embed stored texts. The caller closes it. */
  public VectorFiller startFiller(GatewayConfig settings, Metrics metrics) {
    var admin = new JournalCollectionAdmin(cluster, requestIds, levels);
    var providers =
        new EmbeddingProviders(embeddingPolicy(settings).withOneAttempt(), settings.models());
    var filler =
        new VectorFiller(
            cluster.catalogs()::current,
            admin.standby(),
            providers,
            store,
            settings.limits(),
            idleness);
    metrics.gauge(
        "vecraft_gateway_waiting_records",
        "Records that this gateway has to embed, by whether that proceeds, fails or is blocked",
        "state",
        filler::waiting);
    return filler.start();
  }

  /** Starts to delete the records that expire. The caller closes it. */
  public ExpirySweeper startExpiry(Metrics metrics) {
    var admin = new JournalCollectionAdmin(cluster, requestIds, levels);
    var sweeper = new ExpirySweeper(cluster, admin.levels());
    metrics.counter(
        "vecraft_gateway_expired_records_total",
        "Records that this gateway has deleted because they expired",
        sweeper::deleted);
    metrics.counter(
        "vecraft_gateway_expiry_failures_total",
        "Attempts to delete the expired records of a shard that failed",
        sweeper::failures);
    return sweeper.start();
  }

  /**
   * Starts a gateway for this process alone: on a free port of the loopback address, for one
   * connection and one key, without metrics that can be read elsewhere, traces or a log.
   */
  public GatewayServer startPrivate(QueryProcessor reads, String key) {
    GatewayConfig settings =
        GatewayConfig.builder()
            .port(0)
            .requireKeys(true)
            .limits(Limits.defaults().with(Limit.CONNECTIONS, 1))
            .audit(AuditSettings.READ_ONLY)
            .build();
    // The keys of clients are in the catalog, and must not be valid here.
    Catalog empty = Catalog.empty(cluster.catalogs().current().partitions());
    var withoutKeys =
        new CatalogSource() {
          @Override
          public Catalog current() {
            return empty;
          }

          @Override
          public Catalog refresh() {
            return empty;
          }
        };
    var embeddings = new EmbeddingProviders(embeddingPolicy(settings));
    return GatewayServer.startUnlogged(
        settings,
        parts(
            settings,
            reads,
            withoutKeys,
            Optional.empty(),
            embeddings,
            new Metrics(),
            Tracing.none()),
        key);
  }

  private GatewayParts parts(
      GatewayConfig settings,
      QueryProcessor reads,
      CatalogSource catalogs,
      Optional<MetaStore> tokens,
      EmbeddingProviders embeddings,
      Metrics metrics,
      Tracing tracing) {
    Limits limits = settings.limits();
    var collections = new JournalCollectionAdmin(cluster, requestIds, levels);
    return new GatewayParts(
        reads,
        new JournalWritePath(
            cluster,
            collections,
            requestIds,
            limits.getInt(Limit.RECORD_VERSIONS),
            limits.getInt(Limit.METADATA_BYTES)),
        collections,
        new JournalLineage(cluster),
        archive,
        embeddings,
        catalogs,
        cluster.clock(),
        identity.clusterId(),
        identity.incarnation(),
        identity.ancestors(),
        nodes,
        readiness,
        health,
        metrics,
        tracing,
        new AuditParts(new AuditPartition(cluster, collections.levels()), settings.audit()),
        tokens,
        eraser(),
        idleness,
        admission,
        name);
  }
}
