package io.vecraft.program.role;

import com.google.common.base.Suppliers;
import io.vecraft.common.Threads;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.tls.ProcessRole;
import io.vecraft.coordinator.SamplingClock;
import io.vecraft.edge.admin.Health;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.api.WholeJournal;
import io.vecraft.journal.archive.Archive;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.journal.archive.ExtendedJournal;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.client.Attempts;
import io.vecraft.journal.client.JournalConnection;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.EngineConfigs;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.assembly.ProcessMetrics;
import io.vecraft.proto.journal.ClusterRecord;
import io.vecraft.proto.journal.NodeRegistration;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.node.budget.ProcessResources;
import io.vecraft.storage.node.budget.Sharers;
import io.vecraft.storage.node.config.CheckpointArchiving;
import io.vecraft.storage.node.config.CompactionSettings;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.rpc.GrpcPlacementService;
import io.vecraft.storage.rpc.GrpcStorageService;
import io.vecraft.storage.rpc.StorageRpcSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a process a storage node. It has replicas of the shards that SYSTEM places on it. */
public final class StorageRole {
  private static final Logger LOG = LoggerFactory.getLogger(StorageRole.class);

  private StorageRole() {}

  /**
   * How it stores.
   *
   * @param name of the storage node
   * @param directory where its checkpoints are, made when absent
   * @param pool whose collections it has replicas of
   * @param checkpointInterval how often what has changed is written
   * @param compaction when old versions are removed
   * @param archive of the cluster's journal
   * @param restored the archive of the cluster that this one was restored from
   * @param warmUp how long it may search its own data before it is ready
   * @param limits those that are not at their defaults
   */
  public record Settings(
      String name,
      Path directory,
      String pool,
      Duration checkpointInterval,
      CompactionSettings compaction,
      Optional<ArchiveSettings> archive,
      Optional<ArchiveSettings> restored,
      Duration warmUp,
      Map<EngineLimit, Long> limits) {
    public Settings {
      if (!NodeSettings.isName(name)) {
        throw new IllegalArgumentException(
            "--name is too long: the name of the storage node, %s, has more than 63 characters"
                .formatted(name));
      }
      if (warmUp.isNegative()) {
        throw new IllegalArgumentException("--warm-up-s must be at least 0");
      }
      if (!NodePool.isName(pool)) {
        throw new IllegalArgumentException("--pool " + NodePool.mustBeName(pool));
      }
      Optional<ArchiveSettings> source = restored;
      archive = archive.map(own -> own.withSource(source));
    }

    long limit(EngineLimit limit) {
      return EngineConfigs.value(limits, limit);
    }
  }

  /** Starts it; returns once it serves reads, which say so until it has caught up. */
  static void start(Node node, Settings settings) {
    ClusterRecord cluster = node.cluster().record();
    JournalConnection journal = node.cluster().journal();
    SamplingClock clock = node.cluster().clock();
    StorageNodes nodes = node.cluster().storage();
    // Opened when it is needed, and once.
    Optional<Supplier<ClusterArchive>> archive =
        settings.archive().map(a -> Suppliers.memoize(() -> a.of(cluster)));
    CheckpointArchiving archiving =
        CheckpointArchiving.of(
                settings
                    .archive()
                    .flatMap(a ->
                        a.checkpoints()
                            .uploads(archive.orElseThrow(), nodes::others, node.metrics())),
                settings
                    .restored()
                    .filter(source -> cluster.hasRestored() && source.checkpoints().areUsed())
                    .map(a -> a.waiting(LOG::warn).checkpointsOf(cluster.getRestored())),
                /* inBackground= */ true)
            .restoredAt(cluster.getRestored().getStamp());
    // Others can reach a loopback address only from the same machine.
    boolean isOnOneMachine = node.address().isLoopback();
    StorageConfig config =
        StorageConfig.of(
                settings.name(),
                directory(settings.directory()),
                journal.made(),
                StorageRole::endProcess)
            .withCheckpointInterval(settings.checkpointInterval())
            .withCompaction(settings.compaction())
            .withIdleClose(Duration.ZERO)
            .withOthers(nodes::others)
            .withPeers(nodes::checkpoints)
            .withSharers(() -> Sharers.onOneMachine(isOnOneMachine ? 1 + nodes.mostOthers() : 1))
            .withArchiving(archiving)
            .withArchived(archived(settings, cluster, journal.journal(), archive))
            .withResources(
                new ProcessResources(
                    (int) settings.limit(EngineLimit.MEMORY_PERCENT),
                    new ProcessResources.Disk(settings.directory(), /* reserve= */ true)))
            .withLimits(
                (int) settings.limit(EngineLimit.UNLINKED_VECTORS),
                (int) settings.limit(EngineLimit.PINS),
                Duration.ofSeconds(settings.limit(EngineLimit.DEDUP_WINDOW_S)));
    StorageNode storage =
        node.add(
            Attempts.until(
                "the journal",
                () -> Attempts.once(() -> StorageNode.open(config, journal.journal(), clock))));
    storage.checkpointAtClose();
    // Before the port is open: no reader may take a replica for current until then.
    ReplayStatus replay =
        node.add(
            ReplayStatus.start(
                storage,
                new StorageWarming.Plan(storage::verifyIndexes, settings.warmUp()),
                clock,
                nodes::others,
                node.roles().areSeveral()));
    nodes.add(storage);
    var service = new GrpcStorageService(storage, StorageRpcSettings.defaults(), node.admission());
    var placement = new GrpcPlacementService(storage, StorageRpcSettings.defaults());
    node.serve(List.of(service, placement), service::inFlight);
    // Closed before the server, which else waits for watches that never end.
    node.add(service);
    ProcessMetrics.storageNode(node.metrics(), storage);
    node.report(
        ProcessRole.STORAGE,
        List.of(
            new Health.Check("restore", storage.restored()::progress),
            new Health.Check("restore_failure", storage.restored()::failure),
            replay.check()),
        new Health.Check(
            "replicas",
            () -> storage.stats().stream().flatMap(stats -> stats.damage().stream()).findFirst()));
    node.register(
        ProcessRole.STORAGE,
        node.address(),
        NodeRegistration.newBuilder()
            .setName(settings.name())
            .setPool(NodePool.stored(settings.pool())));
  }

  /** The source of a restore comes first, because the cluster's own archive begins only later. */
  private static Supplier<Optional<WholeJournal>> archived(
      Settings settings,
      ClusterRecord cluster,
      JournalApi journal,
      Optional<Supplier<ClusterArchive>> own) {
    List<Supplier<Archive>> places =
        settings
            .archive()
            .or(settings::restored)
            .map(ArchiveSettings::withItsSource)
            .orElse(List.of());
    return () -> {
      Supplier<Optional<WholeJournal>> ofOwn =
          () -> own.flatMap(opener -> ExtendedJournal.of(journal, opener));
      try {
        return ExtendedJournal.ofRestored(journal, places, cluster.getRestored())
            .map(WholeJournal.class::cast)
            .or(ofOwn);
      } catch (VecraftException e) {
        // The credentials of the source may be gone, because the archive has copied everything.
        return Optional.of(ofOwn.get().orElseThrow(() -> e));
      }
    };
  }

  private static Path directory(Path path) {
    try {
      return Files.createDirectories(path);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make " + path, e);
    }
  }

  private static void endProcess(Throwable cause) {
    Threads.halt("the storage node has failed", cause);
  }
}
