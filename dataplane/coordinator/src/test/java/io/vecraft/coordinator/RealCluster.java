package io.vecraft.coordinator;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.admin.JournalCollectionAdmin;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.coordinator.append.RequestIdGuard;
import io.vecraft.coordinator.lineage.JournalLineage;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.coordinator.read.QueryConfig;
import io.vecraft.coordinator.read.QueryCoordinator;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.write.JournalWritePath;
import io.vecraft.coordinator.write.WritePath;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.store.SqliteMetaStore;
import io.vecraft.journal.catalog.store.SystemProjection;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.server.FileClockBound;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalServer;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.replay.ReplayGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Everything but the edge, on real files: journal, clock, catalog, storage nodes, query, writes.
 */
public final class RealCluster implements AutoCloseable {
  /** Versions that a record may have in its time-travel window. */
  public static final int VERSIONS_MAX = 1_000;

  public final JournalServer journal;
  public final SamplingClock clock;
  public final List<StorageNode> nodes = new ArrayList<>();
  public final ClusterAccess access;
  public final QueryCoordinator query;
  public final CollectionAdmin admin;
  public final WritePath writes;
  public final Lineage lineage;
  public final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();

  /** What every storage node says that its process uses. */
  public volatile List<ResourceUse> resources = List.of();

  /** The same for single nodes, by name. */
  public final Map<String, List<ResourceUse>> resourcesOf = new ConcurrentHashMap<>();

  /** The feature levels of the processes that the gateway knows. */
  public volatile NodeLevels levels = NodeLevels.ONE_PROCESS;

  /** How far the clock of the journal is ahead of the gateway's. */
  public volatile long aheadMs;

  private final FileClockBound bound;
  private final SqliteMetaStore meta;

  public RealCluster(Path directory, int replicas) {
    this(directory, replicas, node -> ReplayGate.OPEN, api -> api);
  }

  /**
   * @param gates holds replicas back, by number of the node
   * @param edge between the gateway's side and the journal
   */
  public RealCluster(
      Path directory,
      int replicas,
      Function<Integer, ReplayGate> gates,
      UnaryOperator<JournalApi> edge) {
    var partitions = new Partitions(2);
    Path journalDirectory = directory.resolve("journal");
    try {
      Files.createDirectories(journalDirectory);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
    bound = FileClockBound.open(journalDirectory);
    clock =
        new SamplingClock(QuorumClock.single(bound, () -> System.currentTimeMillis() + aheadMs));
    journal =
        JournalServer.open(
            JournalConfig.defaults(journalDirectory).withPartitions(partitions), clock);
    meta = SqliteMetaStore.open(directory.resolve("meta.db"));
    SystemProjection projection = SystemProjection.open(meta, journal, partitions);
    for (int i = 0; i < replicas; i++) {
      String name = "node-" + i;
      nodes.add(
          StorageNode.open(
              StorageConfig.of(name, directory.resolve(name), partitions, failures::add)
                  .withResources(() -> resourcesOf.getOrDefault(name, resources))
                  .withGate(gates.apply(i)),
              journal,
              clock));
    }
    access =
        new ClusterAccess(
            edge.apply(journal),
            clock,
            new CatalogSource() {
              @Override
              public Catalog current() {
                return projection.catalog();
              }

              @Override
              public Catalog refresh() {
                return projection.refresh();
              }
            },
            () -> nodes);
    query = new QueryCoordinator(QueryConfig.defaults(), access);
    var guard = RequestIdGuard.with(access.journal());
    admin =
        new JournalCollectionAdmin(access, guard, (level, catalog) -> levels.below(level, catalog));
    writes = new JournalWritePath(access, admin, guard, VERSIONS_MAX, 1 << 20);
    lineage = new JournalLineage(access);
  }

  /** Waits for the replicas on every node, because a creation is answered before they are open. */
  public void awaitReplicas() {
    long stamp = access.catalogs().refresh().stamp();
    nodes.forEach(node -> node.awaitCatalog(stamp, soon()));
  }

  public static Deadline soon() {
    return Deadline.afterMillis(60_000);
  }

  public static WriteContext request(String id) {
    return request(id, 0);
  }

  public static WriteContext request(String id, long session) {
    return new WriteContext(id, "tester", "", session, soon());
  }

  public static ReadOptions strong() {
    return ReadOptions.of(ConsistencyLevel.STRONG, soon());
  }

  @Override
  public void close() {
    query.close();
    nodes.forEach(StorageNode::close);
    journal.close();
    meta.close();
    bound.close();
    if (!failures.isEmpty()) {
      throw new AssertionError("a replica failed", failures.peek());
    }
  }
}
