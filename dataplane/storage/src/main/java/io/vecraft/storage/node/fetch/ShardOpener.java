package io.vecraft.storage.node.fetch;

import io.vecraft.common.error.VecraftException;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.api.WholeJournal;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.checkpoint.UnsupportedFormatException;
import io.vecraft.storage.node.budget.MapBudget;
import io.vecraft.storage.node.config.CheckpointSource;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.life.Refusal;
import io.vecraft.storage.node.replica.CheckpointFiles;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.SiblingScan;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.state.ShardCut;
import io.vecraft.storage.shard.state.ShardState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the state of a shard comes from when it is opened. The first of these that is whole and
 * that the journal continues:
 *
 * <ol>
 *   <li>its last checkpoint
 *   <li>its checkpoint before
 *   <li>the last checkpoint of another node
 *   <li>a checkpoint in the archive
 *   <li>nothing, if the journal still holds all of the shard
 * </ol>
 *
 * A node that has no files of the shard, as for a new collection, asks other nodes last.
 *
 * <p>If none is whole, the shard is lost on this node: it reports so and answers no reads, and the
 * supervisor tries again, also with the archive of the journal. Damaged files are quarantined. A
 * checkpoint that the journal has been cut behind stays until a newer one has replaced it.
 */
public final class ShardOpener {
  private static final Logger LOG = LoggerFactory.getLogger(ShardOpener.class);

  private final StorageConfig config;
  private final JournalApi journal;
  private final StatusResponse status;
  private final MapBudget maps;
  private final LogStarts starts;
  private final CheckpointDownloads downloads;
  private final BooleanSupplier isCancelled;

  public ShardOpener(StorageConfig config, JournalApi journal, StatusResponse status) {
    this.config = config;
    this.journal = journal;
    this.status = status;
    this.maps = new MapBudget(config.resources());
    this.starts = new LogStarts(journal);
    this.downloads =
        new CheckpointDownloads(
            config.archiving().sources(),
            status.getClusterId(),
            status.getIncarnation(),
            LOG::warn);
    this.isCancelled = () -> false;
  }

  private ShardOpener(ShardOpener other, BooleanSupplier isCancelled) {
    this.config = other.config;
    this.journal = other.journal;
    this.status = other.status;
    this.maps = other.maps;
    this.starts = other.starts;
    this.downloads = other.downloads;
    this.isCancelled = isCancelled;
  }

  /**
   * The same for a job: once that is cancelled, a download throws {@link CancellationException}.
   */
  public ShardOpener until(BooleanSupplier cancelled) {
    return new ShardOpener(this, cancelled);
  }

  public JournalApi journal() {
    return journal;
  }

  /**
   * A shard's state and where its replay continues.
   *
   * @param manifest the checkpoint that it comes from
   * @param previous the checkpoint before that one
   * @param partition the DATA partition that has its next record
   * @param offsets where replay continues
   * @param journal that replay pulls from; empty: the node's own
   * @param problem why the shard cannot be read here; its state is empty then
   */
  public record Opened(
      ShardState state,
      CollectionState collection,
      ShardDirectory directory,
      Optional<Manifest> manifest,
      Optional<Manifest> previous,
      int partition,
      PartitionMerge.Offsets offsets,
      Optional<JournalApi> journal,
      Optional<Refusal> problem) {
    /** Everything up to here is in the state. */
    public long stamp() {
      return manifest.map(Manifest::stamp).orElse(0L);
    }

    private Opened on(Optional<JournalApi> other) {
      return new Opened(
          state, collection, directory, manifest, previous, partition, offsets, other, problem);
    }
  }

  /** What a shard needs of a partition that the journal no longer has. */
  private record Gap(int partition, long needed, long first) {
    String describe(CollectionState collection, ShardId shard) {
      return "shard %d of collection %s needs partition %d from offset %d on, which begins at %d"
          .formatted(shard.shard(), collection.getDefinition().getName(), partition, needed, first);
    }
  }

  /** The checkpoint files of a shard that was opened. */
  public CheckpointFiles files(Opened opened) {
    return new CheckpointFiles(opened.directory(), status, opened.manifest(), opened.previous());
  }

  /** The files of a shard that has no checkpoint yet, in some directory. */
  public CheckpointFiles files(ShardDirectory directory) {
    return new CheckpointFiles(directory, status, Optional.empty(), Optional.empty());
  }

  /** Whether it is a child that the {@code ChildBuilder} still has to write. */
  public boolean isUnbuilt(ShardId shard, ShardPlacement placement) {
    return ShardSplits.isBuilding(placement)
        && !Files.exists(directory(shard).path().resolve(Manifest.NAME));
  }

  /** Whether a start leaves the shard out, so that it joins like a new replica. */
  public boolean isDownloadedLater(CollectionState collection, ShardId shard) {
    return config.archiving().inBackground()
        && !Files.exists(directory(shard).path().resolve(Manifest.NAME))
        && ((isRestored(collection, shard) && beginning(collection, shard).isEmpty())
            || downloads.has(journal, collection, shard));
  }

  /** Whether the shard came with a restore, and is still where it was placed first. */
  public boolean isRestored(CollectionState collection, ShardId shard) {
    return collection.getCreatedStamp() <= config.archiving().restoredStamp()
        && collection.getPlacements(shard.shard()).getMapVersion() <= 1;
  }

  public CheckpointDownloads downloads() {
    return downloads;
  }

  /** An empty shard that is fed from its first record on. */
  public Opened fresh(CollectionState collection, ShardId shard) {
    return empty(
        collection, directory(shard), shard, PartitionMerge.Offsets.START, Optional.empty());
  }

  /** Opens a shard from the files in the node's directory, else from elsewhere. */
  public Opened open(CollectionState collection, ShardId shard) {
    ShardDirectory directory = directory(shard);
    try {
      Optional<Manifest> manifest = directory.load().filter(this::isOfThisCluster);
      if (manifest.isPresent()) {
        Optional<Gap> gap = gap(collection, manifest.get());
        if (gap.isPresent()) {
          // A copy may take long: a fetch gets it while the other shards serve.
          return lost(collection, directory, shard, gap.get().describe(collection, shard));
        }
        Optional<String> tooMany = maps.take(manifest.get());
        if (tooMany.isPresent()) {
          return unopened(collection, directory, shard, tooMany.get());
        }
        Optional<Manifest> previous = directory.loadPrevious().filter(this::isOfThisCluster);
        Opened opened = mapped(collection, directory, manifest.get(), previous);
        directory.removeAllBut(manifest, previous);
        return opened;
      }
    } catch (UnsupportedFormatException e) {
      return unopened(collection, directory, shard, String.valueOf(e.getMessage()));
    } catch (DamagedBlockException | IOException e) {
      LOG.error(
          "the checkpoint of shard {} of collection {} is quarantined: {}",
          shard.shard(),
          shard.collectionId(),
          e.getMessage());
      setAside(directory);
      return again(collection, shard, directory, true);
    }
    return again(collection, shard, directory, false);
  }

  /**
   * Opens a shard that this node is to have from now on: from what is left of an earlier time, a
   * copy of another node's checkpoint, or the journal.
   */
  public Opened joining(CollectionState collection, ShardId shard) {
    ShardDirectory directory = directory(shard);
    if (!Files.isDirectory(directory.path())) {
      Optional<Opened> copied = fromPeers(collection, shard, directory);
      if (copied.isPresent()) {
        return copied.get();
      }
    }
    Opened opened = open(collection, shard);
    if (opened.problem().filter(p -> p.kind() == Refusal.Kind.LOST).isEmpty()) {
      return opened;
    }
    opened.state().close();
    return elsewhere(collection, shard);
  }

  /**
   * Opens a shard whose own files are of no use: from another node, the archive, or the journal.
   */
  public Opened elsewhere(CollectionState collection, ShardId shard) {
    ShardDirectory directory = directory(shard);
    return fromPeers(collection, shard, directory)
        .or(() -> downloaded(collection, shard, Optional.empty()))
        .or(() -> {
          Optional<Opened> replayed = fromJournal(collection, shard);
          replayed.ifPresent(unused ->
              LOG.warn(
                  "shard {} of collection {} is rebuilt from the journal",
                  shard.shard(),
                  shard.collectionId()));
          return replayed;
        })
        .orElseGet(() ->
            lost(
                collection,
                directory,
                shard,
                missing(collection, shard, directory)
                    + ", and no other storage node has a checkpoint of it"));
  }

  /** Opens a shard whose files have been quarantined. */
  public Opened again(CollectionState collection, ShardId shard) {
    return again(collection, shard, directory(shard), true);
  }

  /**
   * Opens a shard whose state is not to be trusted, nor any checkpoint of it: from the journal
   * alone. It is lost if the journal no longer holds all of it.
   */
  public Opened diverged(CollectionState collection, ShardId shard) {
    ShardDirectory directory = directory(shard);
    return fromJournal(collection, shard)
        .orElseGet(() ->
            lost(
                collection,
                directory,
                shard,
                "it differed from its other replicas; " + missing(collection, shard, directory)));
  }

  private Optional<Opened> fromJournal(CollectionState collection, ShardId shard) {
    return beginning(collection, shard)
        .map(from ->
            withSiblings(empty(collection, directory(shard), shard, from, Optional.empty())));
  }

  /** Prepares an empty child for the time before its split. */
  private Opened withSiblings(Opened empty) {
    ShardPlacement placement = empty.collection().getPlacements(empty.state().id().shard());
    if (placement.hasOrigin()) {
      try {
        new SiblingScan(empty.collection(), placement)
            .read(empty.journal().orElse(journal), empty.offsets().transaction())
            .giveTo(empty.state());
      } catch (RuntimeException e) {
        empty.state().close();
        throw e;
      }
    }
    return empty;
  }

  /** The journal with the records that were removed from it. */
  public Optional<WholeJournal> archived() {
    return config.archived().get();
  }

  /** Opens a shard that the journal and its archive have together. */
  public Optional<Opened> fromArchive(
      CollectionState collection, ShardId shard, WholeJournal whole) {
    ShardPlacement placement = collection.getPlacements(shard.shard());
    int root = ShardSplits.root(placement);
    long leftOut =
        ShardSplits.leads(collection, placement, root)
            ? whole.leftOut(shard.collectionId(), root)
            : 0;
    return new ShardOpener(config, whole.journal(), status)
        .beginning(collection, shard)
        .map(from ->
            empty(
                ShardState.create(
                    shard,
                    ShardShape.of(collection.getDefinition()),
                    Compacted.leftOut(whole.from(), leftOut)),
                collection,
                directory(shard),
                from,
                Optional.of(whole.journal()),
                Optional.empty()))
        .map(this::withSiblings);
  }

  public ShardDirectory directory(ShardId shard) {
    return new ShardDirectory(config.directory(), shard);
  }

  private Opened again(
      CollectionState collection, ShardId shard, ShardDirectory directory, boolean wasAside) {
    Optional<Opened> previous = wasAside ? previous(collection, directory) : Optional.empty();
    if (previous.isPresent()) {
      return previous.get();
    }
    Optional<Opened> replayed =
        wasAside
            ? Optional.empty()
            : downloaded(collection, shard, Optional.empty())
                .or(() -> fromJournal(collection, shard));
    return replayed.orElseGet(() -> elsewhere(collection, shard));
  }

  private Optional<Opened> previous(CollectionState collection, ShardDirectory directory) {
    try {
      Optional<Manifest> previous =
          directory
              .restorePrevious()
              .filter(this::isOfThisCluster)
              .filter(manifest -> gap(collection, manifest).isEmpty());
      if (previous.isPresent()) {
        LOG.warn("{} continues from the previous checkpoint", directory.path());
        return Optional.of(mapped(collection, directory, previous.get(), Optional.empty()));
      }
    } catch (DamagedBlockException | IOException e) {
      LOG.warn("the previous checkpoint cannot be used: {}", e.toString());
    }
    discard(directory);
    return Optional.empty();
  }

  /** Opens a copy of another node's checkpoint. */
  public Optional<Opened> fromPeers(
      CollectionState collection, ShardId shard, ShardDirectory directory) {
    ShardDirectory staged = directory.staged();
    try {
      return copy(
          collection,
          shard,
          staged,
          (peer, manifest) -> {
            directory.adopt(staged);
            LOG.warn("{} continues from a copy of the checkpoint of {}", directory.path(), peer);
            return Optional.of(mapped(collection, directory, manifest, Optional.empty()));
          });
    } finally {
      discard(staged);
    }
  }

  /**
   * Opens a checkpoint of the archive.
   *
   * @param following the journal that continues it; empty: the node's own
   */
  public Optional<Opened> downloaded(
      CollectionState collection, ShardId shard, Optional<JournalApi> following) {
    ShardDirectory directory = directory(shard);
    try {
      Optional<Manifest> copied =
          downloads.copy(
              following.orElse(journal),
              collection,
              shard,
              directory,
              _ -> {
                if (isCancelled.getAsBoolean()) {
                  throw new CancellationException();
                }
              });
      return copied.isEmpty()
          ? Optional.empty()
          : Optional.of(
              mapped(collection, directory, copied.get(), Optional.empty()).on(following));
    } catch (DamagedBlockException | IOException e) {
      LOG.warn("the archived checkpoint of shard {} cannot be opened: {}", shard, e.toString());
      return Optional.empty();
    }
  }

  /** What is made of a checkpoint that was copied; empty if it is of no use. */
  public interface Copied<T> {
    Optional<T> use(String peer, Manifest manifest) throws IOException;
  }

  /** Copies checkpoints that the journal continues from other nodes, until one is of use. */
  public <T> Optional<T> copy(
      CollectionState collection, ShardId shard, ShardDirectory into, Copied<T> use) {
    for (CheckpointSource peer : config.peers().get()) {
      if (peer.name().equals(config.name())) {
        continue;
      }
      try {
        Optional<Manifest> copied = peer.copyCheckpoint(shard, into).filter(this::isOfThisCluster);
        Optional<Gap> gap = copied.flatMap(manifest -> gap(collection, manifest));
        if (gap.isPresent()) {
          LOG.warn(
              "the checkpoint of {} is too old: {}",
              peer.name(),
              gap.get().describe(collection, shard));
        } else if (copied.isPresent()) {
          Optional<T> made = use.use(peer.name(), copied.get());
          if (made.isPresent()) {
            return made;
          }
        }
      } catch (DamagedBlockException | IOException | VecraftException e) {
        LOG.warn("the checkpoint of {} cannot be used: {}", peer.name(), e.toString());
      }
      discard(into);
    }
    return Optional.empty();
  }

  private Opened mapped(
      CollectionState collection,
      ShardDirectory directory,
      Manifest manifest,
      Optional<Manifest> previous)
      throws IOException {
    ShardShape shape = ShardShape.of(collection.getDefinition());
    ShardState state =
        ShardCut.open(
            manifest.shard(), shape, directory.path(), manifest.contents(), manifest.stamp());
    return new Opened(
        state,
        collection,
        directory,
        Optional.of(manifest),
        previous,
        partition(collection, manifest),
        manifest.offsets(),
        Optional.empty(),
        Optional.empty());
  }

  private static Opened empty(
      CollectionState collection,
      ShardDirectory directory,
      ShardId shard,
      PartitionMerge.Offsets from,
      Optional<Refusal> problem) {
    return empty(
        ShardState.create(shard, ShardShape.of(collection.getDefinition())),
        collection,
        directory,
        from,
        Optional.empty(),
        problem);
  }

  private static Opened empty(
      ShardState state,
      CollectionState collection,
      ShardDirectory directory,
      PartitionMerge.Offsets from,
      Optional<JournalApi> journal,
      Optional<Refusal> problem) {
    return new Opened(
        state,
        collection,
        directory,
        Optional.empty(),
        Optional.empty(),
        ShardHomes.first(collection.getPlacements(state.id().shard())),
        from,
        journal,
        problem);
  }

  /** A shard that answers nothing until {@link #elsewhere} finds a state of it. */
  private static Opened lost(
      CollectionState collection, ShardDirectory directory, ShardId shard, String why) {
    return empty(
        collection,
        directory,
        shard,
        PartitionMerge.Offsets.START,
        Optional.of(new Refusal(Refusal.Kind.LOST, why)));
  }

  /** A shard whose files stay as they are until a process can open them. */
  private static Opened unopened(
      CollectionState collection, ShardDirectory directory, ShardId shard, String why) {
    return empty(
        collection,
        directory,
        shard,
        PartitionMerge.Offsets.START,
        Optional.of(new Refusal(Refusal.Kind.UNOPENABLE, why)));
  }

  /** The DATA partition that a checkpoint's offset is of. */
  static int partition(CollectionState collection, Manifest manifest) {
    return manifest.partition() == 0
        ? ShardHomes.first(collection.getPlacements(manifest.shard().shard()))
        : manifest.partition();
  }

  /** What the journal no longer has of what comes after a checkpoint. */
  private Optional<Gap> gap(CollectionState collection, Manifest manifest) {
    return ResumePoints.needed(collection, manifest).entrySet().stream()
        .flatMap(need -> gap(need.getKey(), need.getValue()).stream())
        .findFirst();
  }

  private Optional<Gap> gap(int partition, long needed) {
    long first = starts.first(partition);
    return first > needed ? Optional.of(new Gap(partition, needed, first)) : Optional.empty();
  }

  /** Why the journal is not enough, for a person. */
  private String missing(CollectionState collection, ShardId shard, ShardDirectory directory) {
    ShardPlacement placement = collection.getPlacements(shard.shard());
    return ownGap(collection, directory)
        .or(() -> gap(ShardHomes.first(placement), 1))
        .or(() -> gap(Partitions.TRANSACTION, 1))
        .or(() ->
            ShardHomes.all(placement).stream()
                .skip(1)
                .flatMap(home -> gap(home.getPartition(), home.getFromOffset()).stream())
                .findFirst())
        .map(gap -> gap.describe(collection, shard))
        .orElse("the journal no longer holds all of it");
  }

  private Optional<Gap> ownGap(CollectionState collection, ShardDirectory directory) {
    try {
      return directory.load().flatMap(manifest -> gap(collection, manifest));
    } catch (IOException e) {
      LOG.debug("no offset is known of {}", directory.path(), e);
      return Optional.empty();
    }
  }

  /** Where the logs begin, if they still hold every record of the shard. */
  private Optional<PartitionMerge.Offsets> beginning(CollectionState collection, ShardId shard) {
    ShardPlacement placement = collection.getPlacements(shard.shard());
    OptionalLong data = beginning(ShardHomes.first(placement), collection.getCreatedStamp());
    OptionalLong transaction = beginning(Partitions.TRANSACTION, collection.getCreatedStamp());
    boolean later =
        ShardHomes.all(placement).stream()
            .skip(1)
            .allMatch(home -> starts.first(home.getPartition()) <= home.getFromOffset());
    return data.isPresent() && transaction.isPresent() && later
        ? Optional.of(new PartitionMerge.Offsets(data.getAsLong(), transaction.getAsLong(), 1))
        : Optional.empty();
  }

  /** Where a partition begins; empty if records that the shard needs may have been cut off. */
  private OptionalLong beginning(int partition, long createdStamp) {
    long first = starts.first(partition);
    if (first <= 1) {
      return OptionalLong.of(1);
    }
    PullResponse held =
        journal.pull(
            PullRequest.newBuilder()
                .setPartition(partition)
                .setFromOffset(first)
                .setMaxRecords(1)
                .build());
    return held.getRecordsCount() > 0 && held.getRecords(0).getStamp() <= createdStamp
        ? OptionalLong.of(first)
        : OptionalLong.empty();
  }

  /** Where the logs begin now. */
  public PartitionMerge.Offsets held(int partition) {
    return new PartitionMerge.Offsets(
        starts.first(partition), starts.first(Partitions.TRANSACTION), 1);
  }

  public boolean isOfThisCluster(Manifest manifest) {
    boolean same =
        (manifest.cluster().equals(status.getClusterId())
                || status.getFormerClusterIdsList().contains(manifest.cluster()))
            && manifest.incarnation() == status.getIncarnation();
    if (!same) {
      LOG.warn("a checkpoint of cluster {} is not used", manifest.cluster());
    }
    return same;
  }

  private static void setAside(ShardDirectory directory) {
    try {
      directory.setAside();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot quarantine " + directory.path(), e);
    }
  }

  private static void discard(ShardDirectory directory) {
    try {
      directory.discard();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + directory.path(), e);
    }
  }
}
