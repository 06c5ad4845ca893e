package io.vecraft.program.standalone;

import io.vecraft.common.CloseStack;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.SamplingClock;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.api.ArchiveApi;
import io.vecraft.journal.api.CheckpointArchive;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.archive.ArchivedErasures;
import io.vecraft.journal.archive.ArchivedJournal;
import io.vecraft.journal.archive.EndedClock;
import io.vecraft.journal.archive.RecoverablePoint;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.catalog.store.SqliteMetaStore;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.assembly.NoArchive;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.recovery.ScratchDirectory;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.node.config.CheckpointArchiving;
import io.vecraft.storage.read.ShardReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal of a past moment, read from an archive. The storage nodes replay it up to there
 * before the server answers, into a directory that is deleted at the end.
 */
final class PastJournal implements ServedJournal {
  private static final Logger LOG = LoggerFactory.getLogger(PastJournal.class);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);
  private static final long POLL_MS = 20;

  private final ArchivedJournal journal;
  private final JournalApi restorable;
  private final SamplingClock clock;
  private final Catalog catalog;
  private final Path directory;
  private final MetaStore store;
  private final List<CheckpointArchive> checkpoints;

  private PastJournal(
      ArchivedJournal journal,
      List<CheckpointArchive> checkpoints,
      Path directory,
      MetaStore store) {
    this.journal = journal;
    this.restorable = journal.restorable();
    this.checkpoints = checkpoints;
    this.clock = new SamplingClock(new EndedClock(journal.end()));
    this.catalog = journal.catalog();
    this.directory = directory;
    this.store = store;
  }

  static PastJournal open(Past past, StandaloneConfig config, CloseStack opened) {
    RecoverablePoint point = past.point();
    ArchivedJournal all = past.journal(point);
    ArchivedErasures.lost(point).ifPresent(LOG::warn);
    ArchivedJournal journal = past.collection().map(all::withRecordsOf).orElse(all);
    ScratchDirectory scratch = opened.add(ScratchDirectory.create(config.dataDirectory()));
    return new PastJournal(
        journal,
        past.checkpoints(journal),
        scratch.path(),
        opened.add(SqliteMetaStore.open(scratch.path().resolve("meta.db"))));
  }

  @Override
  public JournalApi journal() {
    return restorable;
  }

  @Override
  public SamplingClock clock() {
    return clock;
  }

  @Override
  public CatalogSource catalogs() {
    return new EndedCatalog(catalog);
  }

  /** A catalog that does not change any more. */
  private record EndedCatalog(Catalog current) implements CatalogSource {
    @Override
    public Catalog refresh() {
      return current;
    }
  }

  @Override
  public MetaStore store() {
    return store;
  }

  @Override
  public Partitions partitions() {
    return journal.made();
  }

  @Override
  public List<String> ancestors() {
    return List.of();
  }

  @Override
  public Path nodesDirectory() {
    return directory;
  }

  @Override
  public CheckpointArchiving archiving(List<StorageNode> nodes, Metrics metrics) {
    return CheckpointArchiving.from(checkpoints);
  }

  /** Waits until everything is replayed: an answer of an earlier moment would be wrong. */
  @Override
  public void beforeServing(List<StorageNode> nodes, Metrics metrics) {
    nodes.forEach(StorageNode::begin);
    LOG.info("replaying the journal up to {}", Stamp.instant(journal.end()));
    long reported = System.nanoTime();
    while (true) {
      List<ShardReader> replicas = nodes.stream().flatMap(n -> n.replicas().stream()).toList();
      replicas.forEach(PastJournal::requireWhole);
      journal
          .damage()
          .ifPresent(damage -> {
            throw damage;
          });
      long frontier =
          replicas.stream().mapToLong(ShardReader::frontier).min().orElse(journal.end());
      if (frontier >= journal.end()) {
        return;
      }
      if (System.nanoTime() - reported >= PROGRESS_INTERVAL.toNanos()) {
        // A shard has no frontier before it has applied its first records.
        LOG.info(
            Stamp.millis(frontier) == 0
                ? "still replaying the first records"
                : "replayed up to " + Stamp.instant(frontier));
        reported = System.nanoTime();
      }
      pause();
    }
  }

  private static void requireWhole(ShardReader replica) {
    replica
        .stats()
        .damage()
        .ifPresent(why -> {
          throw new VecraftException(ErrorCode.DATA_DAMAGED, "the archive is incomplete: " + why);
        });
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VecraftException(
          ErrorCode.UNAVAILABLE, "interrupted while the journal was replayed");
    }
  }

  @Override
  public ArchiveApi archive() {
    return new NoArchive(
        "this server shows a past moment: ask the running database for its archive, or use"
            + " vecraft snapshot with --from");
  }

  @Override
  public void serving(List<StorageNode> nodes) {
    // They have replayed everything.
  }
}
