package io.vecraft.program.role;

import io.vecraft.common.Idleness;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.tls.ProcessRole;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.coordinator.append.RequestIdGuard;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.rpc.RemoteQueryProcessor;
import io.vecraft.edge.GatewayConfig;
import io.vecraft.edge.GatewayServer;
import io.vecraft.edge.admin.Health;
import io.vecraft.journal.catalog.JournalLayout;
import io.vecraft.journal.catalog.store.RegisteredLevels;
import io.vecraft.journal.client.ArchivePlace;
import io.vecraft.journal.client.FollowedCatalog;
import io.vecraft.journal.client.JournalConnection;
import io.vecraft.journal.client.JournalPlace;
import io.vecraft.program.assembly.GatewayAssembly;
import io.vecraft.proto.journal.ClusterRecord;
import io.vecraft.proto.journal.NodeRegistration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Makes a process a gateway. A gateway keeps nothing, so any number of them can run. */
final class GatewayRole {

  /** Of a call without a deadline of its own. */
  private static final Duration QUERY_CALL = Duration.ofSeconds(30);

  private GatewayRole() {}

  /** Where reads go, and whether they can. */
  private record Reads(QueryProcessor processor, Health.Check check) {}

  /**
   * Returns once the public port is open.
   *
   * @param own the query processor of this process, which then answers all its reads
   */
  static GatewayServer start(Node node, GatewayConfig settings, Optional<QueryProcessor> own) {
    ClusterRecord record = node.cluster().record();
    JournalConnection journal = node.cluster().journal();
    FollowedCatalog catalog = node.cluster().catalog();
    StorageNodes storage = node.cluster().storage();
    ClusterAccess cluster = node.cluster().access();
    Reads reads =
        own.map(query -> new Reads(query, QueryRole.reachable(storage)))
            .orElseGet(() -> remote(node));
    var assembly =
        new GatewayAssembly(
            cluster,
            new GatewayAssembly.Identity(
                record.getClusterId(), record.getIncarnation(), record.getAncestorsList()),
            reads.processor,
            RequestIdGuard.ofThisProcess(),
            NodeLevels.ofCluster(new RegisteredLevels(node.registry(), record)::below),
            journal.archive(),
            storage::now,
            List.of(reads.check),
            new ClusterFacts(node, own.isEmpty()),
            node.meta(),
            List.of(
                new JournalPlace(
                    journal.journal(),
                    cluster.clock(),
                    catalog,
                    () ->
                        JournalPlace.nodes(
                            JournalLayout.of(catalog.current().cluster(), record),
                            node.channels())),
                new ArchivePlace(journal.archive(), catalog)),
            Idleness.inCluster(),
            node.admission(),
            Optional.of(node.settings().name()));
    GatewayServer gateway = node.add(assembly.start(settings, node.metrics(), node.tracing()));
    node.add(assembly.startExpiry(node.metrics()));
    node.add(assembly.startErasures(settings.limits(), node.metrics()));
    node.add(assembly.startFiller(settings, node.metrics()));
    node.report(ProcessRole.GATEWAY, List.of(reads.check));
    node.register(
        ProcessRole.GATEWAY,
        new HostAndPort(settings.host(), gateway.port()),
        NodeRegistration.newBuilder().setRequiresKeys(settings.requireKeys()));
    return gateway;
  }

  private static Reads remote(Node node) {
    QueryNodes queries = node.add(QueryNodes.follow(node));
    return new Reads(
        node.add(new RemoteQueryProcessor(queries::now, node.cluster().catalog(), QUERY_CALL)),
        readable(queries));
  }

  private static Health.Check readable(QueryNodes queries) {
    return new Health.Check(
        "query",
        () ->
            queries.now().isEmpty()
                ? Optional.of("no query processor is registered")
                : Optional.empty());
  }
}
