package io.vecraft.program.assembly;

import io.vecraft.common.rpc.Tracing;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.write.JournalCollectionAdmin;
import io.vecraft.coordinator.write.JournalLineage;
import io.vecraft.coordinator.write.JournalWritePath;
import io.vecraft.coordinator.write.RequestIdGuard;
import io.vecraft.edge.GatewayConfig;
import io.vecraft.edge.GatewayParts;
import io.vecraft.edge.GatewayServer;
import io.vecraft.edge.auth.KeyFile;
import io.vecraft.edge.call.Health;
import io.vecraft.edge.embedding.EmbeddingPolicy;
import io.vecraft.edge.embedding.EmbeddingProviders;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.api.ArchiveApi;
import io.vecraft.storage.read.StorageNodeView;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds the gateway with its write path, for a single node and for a cluster. The components are
 * what differs between the two.
 *
 * @param nodes the storage nodes that are known at the time of the call
 * @param readiness what must hold for {@code /readyz} to answer 200
 */
public record GatewayAssembly(
    ClusterAccess cluster,
    Identity identity,
    QueryProcessor query,
    RequestIdGuard requestIds,
    ArchiveApi archive,
    Supplier<? extends List<? extends StorageNodeView>> nodes,
    List<Health.Check> readiness) {

  /**
   * Which database the gateway serves; session tokens of another one are refused.
   *
   * @param ancestors ids of the clusters that it was restored from
   */
  public record Identity(String clusterId, long incarnation, List<String> ancestors) {}

  /** Starts the gateway; returns once its port is open. The caller closes it. */
  public GatewayServer start(GatewaySettings settings, Metrics metrics, Tracing tracing) {
    Limits limits = settings.limits();
    var collections = new JournalCollectionAdmin(cluster, requestIds);
    var parts =
        new GatewayParts(
            query,
            new JournalWritePath(
                cluster, collections, requestIds, limits.getInt(Limit.RECORD_VERSIONS)),
            collections,
            new JournalLineage(cluster),
            archive,
            new EmbeddingProviders(
                EmbeddingPolicy.of(settings.embeddingUrls(), settings.embeddingKeys(), limits)),
            cluster.catalogs(),
            cluster.clock(),
            identity.clusterId(),
            identity.incarnation(),
            identity.ancestors(),
            nodes,
            readiness,
            metrics,
            tracing);
    return GatewayServer.start(config(settings), parts);
  }

  private static GatewayConfig config(GatewaySettings settings) {
    return new GatewayConfig(
        settings.host(),
        settings.port(),
        settings.requireKeys(),
        settings.allowedHosts(),
        settings.tls(),
        settings.adminKey().<Supplier<Optional<String>>>map(KeyFile::new).orElse(Optional::empty),
        settings.limits(),
        settings.drainMs());
  }
}
