package io.vecraft.program.role;

import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.SamplingClock;
import io.vecraft.coordinator.read.rpc.RemoteQueryProcessor;
import io.vecraft.coordinator.write.JournalCollectionAdmin;
import io.vecraft.coordinator.write.JournalLineage;
import io.vecraft.coordinator.write.JournalWritePath;
import io.vecraft.coordinator.write.RequestIdGuard;
import io.vecraft.edge.GatewayConfig;
import io.vecraft.edge.GatewayParts;
import io.vecraft.edge.GatewayServer;
import io.vecraft.edge.TlsFiles;
import io.vecraft.edge.auth.KeyFile;
import io.vecraft.edge.call.Health;
import io.vecraft.edge.embedding.EmbeddingPolicy;
import io.vecraft.edge.embedding.EmbeddingProviders;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.journal.client.FollowedCatalog;
import io.vecraft.journal.client.JournalConnection;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.journal.ClusterRecord;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A gateway as a process of its own. It keeps nothing: any number of them can run. */
public final class GatewayProcess implements AutoCloseable {

  /** Of a call without a deadline of its own. */
  private static final Duration QUERY_CALL = Duration.ofSeconds(30);

  private final Node node;
  private final GatewayServer gateway;

  private GatewayProcess(Node node, GatewayServer gateway) {
    this.node = node;
    this.gateway = gateway;
  }

  /**
   * How it serves clients.
   *
   * @param host address to bind to; keys are required unless it is a loopback address
   * @param port 0 picks a free one
   * @param requireKeys whether API keys are required
   * @param allowedHosts names, beside those of this machine, for browsers while no key is required
   * @param tls certificate and key, reloaded
   * @param adminKey file of the first key; the same for all gateways of a cluster
   * @param embeddingUrls URLs that embedding providers may be at or below
   * @param embeddingKeys directory of their keys; empty allows any file
   * @param limits what is refused
   * @param drainMs how long it goes on after it was told to end
   */
  public record Settings(
      String host,
      int port,
      boolean requireKeys,
      List<String> allowedHosts,
      Optional<StandaloneConfig.Tls> tls,
      Optional<Path> adminKey,
      List<URI> embeddingUrls,
      Optional<Path> embeddingKeys,
      Limits limits,
      long drainMs) {}

  /** Starts it; returns once the public port is open. */
  public static GatewayProcess start(NodeSettings common, Settings settings) {
    Node node = Node.open("gateway", common);
    try {
      return assemble(node, settings);
    } catch (RuntimeException | Error e) {
      node.close();
      throw e;
    }
  }

  private static GatewayProcess assemble(Node node, Settings settings) {
    ClusterRecord record = node.awaitCluster();
    JournalConnection journal =
        node.add(JournalConnection.open(record, node.channels(), node.settings().maxClockOffset()));
    FollowedCatalog catalog = node.add(FollowedCatalog.open(node.meta(), journal));
    StorageNodes storage = node.add(StorageNodes.follow(node));
    QueryNodes queries = node.add(QueryNodes.follow(node));
    var clock = new SamplingClock(journal.clock());
    var cluster = new ClusterAccess(journal.journal(), clock, catalog, storage::now);
    var requestIds = RequestIdGuard.ofThisProcess();
    var collections = new JournalCollectionAdmin(cluster, requestIds);
    var parts =
        new GatewayParts(
            node.add(new RemoteQueryProcessor(queries::now, QUERY_CALL)),
            new JournalWritePath(
                cluster, collections, requestIds, settings.limits().getInt(Limit.RECORD_VERSIONS)),
            collections,
            new JournalLineage(cluster),
            journal.archive(),
            new EmbeddingProviders(
                EmbeddingPolicy.of(
                    settings.embeddingUrls(), settings.embeddingKeys(), settings.limits())),
            catalog,
            clock,
            record.getClusterId(),
            record.getIncarnation(),
            record.getAncestorsList(),
            storage::now,
            List.of(readable(queries)),
            node.metrics(),
            node.tracing());
    GatewayServer gateway = node.add(GatewayServer.start(config(settings), parts));
    node.serveOps(List.of(readable(queries)));
    node.register(new HostAndPort(settings.host(), gateway.port()));
    return new GatewayProcess(node, gateway);
  }

  private static GatewayConfig config(Settings settings) {
    return new GatewayConfig(
        settings.host(),
        settings.port(),
        settings.requireKeys(),
        settings.allowedHosts(),
        settings.tls().map(tls -> new TlsFiles(tls.certificate(), tls.key())),
        settings.adminKey().<Supplier<Optional<String>>>map(KeyFile::new).orElse(Optional::empty),
        settings.limits(),
        settings.drainMs());
  }

  private static Health.Check readable(QueryNodes queries) {
    return new Health.Check(
        "query",
        () ->
            queries.now().isEmpty()
                ? Optional.of("no query processor is registered")
                : Optional.empty());
  }

  /** The public port. */
  public int port() {
    return gateway.port();
  }

  /** Leaves the cluster, takes no more requests, lets those in flight end. Idempotent. */
  @Override
  public void close() {
    node.close();
  }
}
