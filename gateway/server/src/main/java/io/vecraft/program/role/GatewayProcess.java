package io.vecraft.program.role;

import io.vecraft.common.Idleness;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.SamplingClock;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.coordinator.append.RequestIdGuard;
import io.vecraft.coordinator.read.rpc.RemoteQueryProcessor;
import io.vecraft.edge.GatewayServer;
import io.vecraft.edge.admin.Health;
import io.vecraft.journal.catalog.JournalLayout;
import io.vecraft.journal.catalog.store.RegisteredLevels;
import io.vecraft.journal.client.ArchivePlace;
import io.vecraft.journal.client.FollowedCatalog;
import io.vecraft.journal.client.JournalConnection;
import io.vecraft.journal.client.JournalPlace;
import io.vecraft.program.assembly.GatewayAssembly;
import io.vecraft.program.assembly.GatewaySettings;
import io.vecraft.proto.journal.ClusterRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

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

  /** Starts it; returns once the public port is open. */
  public static GatewayProcess start(NodeSettings common, GatewaySettings settings) {
    Node node = Node.open("gateway", common);
    try {
      return assemble(node, settings);
    } catch (RuntimeException | Error e) {
      node.close();
      throw e;
    }
  }

  private static GatewayProcess assemble(Node node, GatewaySettings settings) {
    ClusterRecord record = node.awaitCluster();
    JournalConnection journal =
        node.add(JournalConnection.open(record, node.channels(), node.settings().maxClockOffset()));
    FollowedCatalog catalog = node.add(FollowedCatalog.open(node.meta(), journal));
    StorageNodes storage = node.add(StorageNodes.follow(node));
    QueryNodes queries = node.add(QueryNodes.follow(node));
    var clock = new SamplingClock(journal.clock());
    var cluster = new ClusterAccess(journal.journal(), clock, catalog, storage::now);
    var assembly =
        new GatewayAssembly(
            cluster,
            new GatewayAssembly.Identity(
                record.getClusterId(), record.getIncarnation(), record.getAncestorsList()),
            node.add(new RemoteQueryProcessor(queries::now, catalog, QUERY_CALL)),
            RequestIdGuard.ofThisProcess(),
            NodeLevels.ofCluster(new RegisteredLevels(node.registry(), record)::below),
            journal.archive(),
            storage::now,
            List.of(readable(queries)),
            node.meta(),
            List.of(
                new JournalPlace(
                    journal.journal(),
                    clock,
                    catalog,
                    () ->
                        JournalPlace.nodes(
                            JournalLayout.of(catalog.current().cluster(), record),
                            node.channels())),
                new ArchivePlace(journal.archive(), catalog)),
            Idleness.inCluster());
    GatewayServer gateway = node.add(assembly.start(settings, node.metrics(), node.tracing()));
    node.add(assembly.startExpiry(node.metrics()));
    node.add(assembly.startErasures(settings.limits(), node.metrics()));
    node.add(assembly.startFiller(settings, node.metrics()));
    node.serveOps(List.of(readable(queries)));
    node.register(new HostAndPort(settings.host(), gateway.port()));
    return new GatewayProcess(node, gateway);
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

  /** The ports of Qdrant's API; none if it is not served. */
  public List<Integer> qdrantPorts() {
    return gateway.furtherPorts();
  }

  /** Leaves the cluster, takes no more requests, lets those in flight end. Idempotent. */
  @Override
  public void close() {
    node.close();
  }
}
