package io.vecraft.storage.node.job;

import com.google.common.collect.Comparators;
import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.vector.VectorIndex;
import io.vecraft.journal.api.CheckpointArchive;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.ArchivedCheckpoint;
import io.vecraft.proto.journal.CheckpointSummary;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.DiskStatus;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.OpenCheckpoint;
import io.vecraft.storage.node.config.CheckpointArchiving;
import io.vecraft.storage.node.fetch.ResumePoints;
import io.vecraft.storage.node.job.UploadRule.Archived;
import io.vecraft.storage.node.job.UploadRule.Figures;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.node.supervisor.Job;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.state.ShardState;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads checkpoints to the archive when the {@link UploadRule} says so, on a separate thread. One
 * replica of a shard does it; if two do for a moment, the archive gets a checkpoint more.
 *
 * <p>Invariant: the files were verified, and a second replica, if the shard has one, has the same
 * records. So the fault of one replica does not spread through the archive.
 */
final class CheckpointUploads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointUploads.class);
  private static final Duration LOOK_MAX = Duration.ofSeconds(10);
  private static final long CATCH_UP_MS = 10_000;
  private static final long CHECKSUM_MS = 600_000;

  /** Checkpoint intervals between two listings, and at most between two failures: an hour. */
  private static final int INTERVALS_MAX = 60;

  private final NodeParts node;
  private final Checkpoints checkpoints;
  private final CheckpointArchiving.Uploads settings;
  private final JournalApi journal;
  private final BackgroundLoop loop;
  private final Map<ShardId, Uploader> uploaders = new HashMap<>(); // of the thread
  private List<PartitionStatus> partitions = List.of(); // of the thread
  private volatile boolean closed;
  private volatile Optional<ShardId> uploading = Optional.empty();

  CheckpointUploads(NodeParts node, Checkpoints checkpoints, CheckpointArchiving.Uploads settings) {
    this.node = node;
    this.checkpoints = checkpoints;
    this.settings = settings;
    this.journal = node.opener().journal();
    this.loop =
        node.loop(
            "upload",
            Comparators.min(LOOK_MAX, node.config().checkpointInterval()),
            this::uploadAll);
  }

  void start() {
    loop.startOnPlatform();
  }

  /** Whether files of a collection are open for an upload. */
  boolean isUploading(long collection) {
    return uploading.filter(shard -> shard.collectionId() == collection).isPresent();
  }

  /** An erasure is about to delete the archived checkpoints of the shard's collection. */
  private boolean isBeingErased(ShardId shard) {
    return !node.registry()
        .newest()
        .erasures()
        .cleaning()
        .inCheckpoints()
        .ofCollection(shard.collectionId())
        .isEmpty();
  }

  /** Files that are opened from now on have nothing of the erasures that were logged up to here. */
  private long erasedUpTo(ShardId shard) {
    Catalog catalog = node.registry().newest();
    return catalog.erasures().inCheckpoints().ofCollection(shard.collectionId()).all().stream()
        .mapToLong(one -> one.getStamp() - 1)
        .min()
        .orElse(catalog.stamp());
  }

  private void uploadAll() {
    try {
      partitions = journal.status().getPartitionsList();
    } catch (VecraftException e) {
      LOG.debug("the size of the journal is unknown", e);
    }
    List<ShardReplica> own = node.registry().serving().stream().filter(this::isChosen).toList();
    Set<ShardReplica> chosen = Set.copyOf(own);
    uploaders.values().removeIf(uploader -> !chosen.contains(uploader.replica));
    own.forEach(
        replica -> uploaders.computeIfAbsent(replica.shard(), _ -> new Uploader(replica)).run());
    settings
        .failures()
        .accept(
            node.config().name(),
            (int) uploaders.values().stream().filter(one -> one.failures > 0).count());
  }

  /** The replicas take turns by shard, so that no node uploads everything. */
  private boolean isChosen(ShardReplica replica) {
    ShardId shard = replica.shard();
    if (replica.refusal().isPresent()
        || isBeingErased(shard)
        || (replica.measure(ShardState::operations).orElse(0L) < settings.recordsMin()
            && !isFarBehind(fromBeginning(shard)))
        || placement(shard)
            .filter(p -> !ShardSplits.isRetired(p) && !ShardSplits.isBuilding(p))
            .isEmpty()) {
      return false;
    }
    List<String> names =
        Stream.concat(Stream.of(replica), others(shard).stream())
            .map(ShardReader::node)
            .sorted()
            .toList();
    return names
        .get(Math.floorMod(shard.collectionId() + shard.shard(), names.size()))
        .equals(replica.node());
  }

  private boolean isFarBehind(Map<Integer, Long> resumes) {
    return UploadRule.isFarBehind(resumes, partitions);
  }

  /** What a restore reads of a shard without a checkpoint. */
  private Map<Integer, Long> fromBeginning(ShardId shard) {
    return Stream.concat(
            Stream.of(Partitions.TRANSACTION),
            placement(shard).stream().flatMap(ShardHomes::partitions))
        .collect(Collectors.toMap(partition -> partition, _ -> 1L));
  }

  private Optional<ShardPlacement> placement(ShardId shard) {
    return ReplicaRegistry.placement(node.registry().newest(), shard);
  }

  private List<ShardReader> others(ShardId shard) {
    return settings.nodes().get().stream()
        .filter(other -> !other.name().equals(node.config().name()))
        .flatMap(other -> other.reader(shard).stream())
        .toList();
  }

  /**
   * The journal nodes know whether this is a refused copy, or the archive has vanished. One that is
   * starting may still find that the database is superseded.
   */
  private boolean isJournalArchived() {
    List<DiskStatus> nodes = journal.status().getDisksList();
    return nodes.stream().anyMatch(DiskStatus::hasArchive)
        && nodes.stream()
            .map(DiskStatus::getArchive)
            .allMatch(one -> one.getProblem().isEmpty() && (one.getServing() || !one.hasServing()));
  }

  /**
   * The outcome of a transaction follows it in the log. A restore of a moment in between decides it
   * again, for which no shard may have passed it.
   */
  private long lastOutcome() {
    return journal.status().getPartitionsList().stream()
        .filter(partition -> partition.getPartition() == Partitions.TRANSACTION)
        .findFirst()
        .orElseThrow(
            () -> new VecraftException(ErrorCode.UNAVAILABLE, "TRANSACTION does not respond"))
        .getLastStamp();
  }

  private Deadline afterIntervals(long count) {
    return Deadline.afterMillis(count * node.config().checkpointInterval().toMillis());
  }

  private static Figures figures(Manifest manifest, long indexed) {
    ShardContents contents = manifest.contents();
    return new Figures(
        manifest.stamp(),
        contents.operations(),
        contents.rows(),
        indexed,
        contents.compacted().stamp(),
        contents.all().stream().mapToLong(StoredFile::length).sum());
  }

  private static long count(ShardState state, ToLongFunction<VectorIndex> vectors) {
    return state.graphs().stream()
        .flatMap(graph -> graph.index().stream())
        .mapToLong(vectors)
        .sum();
  }

  private static boolean isIndexed(ShardState state) {
    return state.text().backlog() == 0
        && state.graphs().stream().allMatch(graph -> graph.notIndexed() == 0);
  }

  /** The uploads of one replica. */
  private final class Uploader {
    private final ShardReplica replica;
    private final ShardId shard;
    private Optional<Archived> last = Optional.empty();
    private Map<Integer, Long> resumes = Map.of();
    private Deadline nextListing = afterIntervals(0);
    private Deadline nextAttempt = afterIntervals(0);
    private long operationsSeen = -1;
    private boolean rests;
    private int failures;

    Uploader(ShardReplica replica) {
      this.replica = replica;
      this.shard = replica.shard();
    }

    void run() {
      try {
        Optional<Figures> now = replica.measure(this::observe);
        if (closed || now.isEmpty() || !(nextAttempt.passed() || (rests && failures == 0))) {
          return;
        }
        if (nextListing.passed()) {
          list();
        }
        if (!isDue(now.get())) {
          failures = 0;
        } else if (isJournalArchived()) {
          upload();
          nextAttempt = afterIntervals(1);
        }
      } catch (CancellationException e) {
        LOG.debug("the upload of shard {} is cancelled", shard);
      } catch (IOException | DamagedBlockException | VecraftException e) {
        // An attempt reads the whole shard, and a missing permission may last.
        nextAttempt = afterIntervals(Math.min(INTERVALS_MAX, LongMath.saturatedPow(2, failures++)));
        LOG.warn(
            "the checkpoint of shard {} is not archived, so a restore takes longer: {}",
            shard,
            e.getMessage());
      }
    }

    private Figures observe(ShardState state) {
      long operations = state.operations();
      rests = operations == operationsSeen && isIndexed(state);
      operationsSeen = operations;
      long bytes = replica.files().bytes() + replica.files().behind(state);
      return new Figures(
          replica.files().stamp(),
          operations,
          state.size(),
          count(state, VectorIndex::linkedCount),
          state.compacted().stamp(),
          bytes);
    }

    /** A cleaning, a base or a person may have taken the last checkpoint away. */
    private void list() throws IOException {
      List<ArchivedCheckpoint> listed = settings.target().list(shard.collectionId(), shard.shard());
      last = Optional.empty();
      if (!listed.isEmpty()
          && !CheckpointArchive.isOvertaken(listed.getFirst(), settings.target().condensed())) {
        remember(listed.getFirst());
      }
      nextListing = afterIntervals(INTERVALS_MAX);
    }

    private void remember(ArchivedCheckpoint archived) throws IOException {
      Manifest manifest = Manifest.decode(archived.getLocalManifest().toByteArray());
      resumes =
          archived.getResumesList().stream()
              .filter(at -> at.getPartition() != Partitions.SYSTEM)
              .collect(Collectors.toMap(at -> at.getPartition(), at -> at.getOffset()));
      last =
          Optional.of(
              new Archived(
                  figures(manifest, archived.getSummary().getIndexedVectors()),
                  archived.getSeriesBytes()));
    }

    private boolean isDue(Figures now) {
      return isFarBehind(last.isPresent() ? resumes : fromBeginning(shard))
          || last.map(archived -> UploadRule.isDue(archived, now, replica.frontier(), rests))
              .orElseGet(
                  () -> replica.measure(ShardState::records).orElse(0) >= settings.recordsMin());
    }

    private void upload() throws IOException {
      checkpoints.writeWhole(shard);
      if (rests) {
        // The last codes of the layout fast are written once the graph is seen not to grow.
        checkpoints.write(shard);
      }
      long indexed =
          replica.measure(state -> count(state, VectorIndex::storedLinkedCount)).orElse(0L);
      uploading = Optional.of(shard);
      long erased = erasedUpTo(shard);
      try (OpenCheckpoint open = open()) {
        Optional<ArchivedCheckpoint> described =
            describe(open.manifest(), indexed)
                .map(one -> one.toBuilder().setErasedUpTo(erased).build());
        if (described.isPresent()) {
          remember(settings.target().write(described.get(), open.files(), this::requireWanted));
          failures = 0;
          LOG.info(
              "the checkpoint of shard {} is archived, with {} indexed vectors", shard, indexed);
        }
      } finally {
        uploading = Optional.empty();
      }
    }

    /** Open files outlast later checkpoints, so no repair has to wait for a slow store. */
    private OpenCheckpoint open() throws IOException {
      try (Job job =
          node.supervisor().begin(shard, JobKind.LOAN).orElseThrow(CancellationException::new)) {
        return job.replica().files().open().orElseThrow(CancellationException::new);
      }
    }

    private void requireWanted() {
      if (closed || replica.refusal().isPresent() || isBeingErased(shard)) {
        throw new CancellationException();
      }
    }

    /** The manifest for the archive; empty if a later checkpoint has to be waited for. */
    private Optional<ArchivedCheckpoint> describe(Manifest manifest, long indexed) {
      Figures figures = figures(manifest, indexed);
      if (!isDue(figures) || isDefinedAfter(manifest)) {
        return Optional.empty();
      }
      CollectionState collection =
          node.registry()
              .newest()
              .collection(shard.collectionId())
              .orElseThrow(CancellationException::new);
      var points = new ResumePoints(journal);
      List<ArchivedCheckpoint.Resume> resumes = points.of(collection, manifest);
      ArchivedCheckpoint.Builder archived =
          ArchivedCheckpoint.newBuilder()
              .setSummary(
                  CheckpointSummary.newBuilder()
                      .setCollectionId(shard.collectionId())
                      .setShard(shard.shard())
                      .setStamp(manifest.stamp())
                      .setIndexedVectors(indexed)
                      .setBytes(figures.bytes()))
              .setUsableFrom(
                  Math.max(ResumePoints.unchangedSince(manifest, resumes), lastOutcome()))
              .setLocalManifest(ByteString.copyFrom(manifest.encode()))
              .addAllResumes(resumes)
              .setSeriesBytes(last.map(before -> before.seriesAt(replica.frontier())).orElse(0L));
      if (!points.continues(
          collection, manifest, archived.build(), settings.target().condensed())) {
        return Optional.empty();
      }
      archived.setChecksum(agreedChecksum(manifest.stamp()));
      // The checksum leaves out erased records, which the files still have.
      return !replica.hidesAt(manifest.stamp())
              && !isDefinedAfter(manifest)
              && checkpoints.scrub(shard)
          ? Optional.of(archived.build())
          : Optional.empty();
    }

    /**
     * A replica that catches up has the newest definition, and lacks vectors that it has dropped.
     */
    private boolean isDefinedAfter(Manifest manifest) {
      return replica.collection().getSchemaStamp() > manifest.stamp();
    }

    private long agreedChecksum(long stamp) {
      // The checkpoint of an idle shard may be older than the time-travel window.
      long frontier = replica.frontier();
      long at = replica.unchangedSince(frontier).orElse(frontier) <= stamp ? frontier : stamp;
      List<ShardReader> others = others(shard);
      long serving =
          placement(shard).stream()
              .flatMap(p -> p.getReplicasList().stream())
              .filter(ReplicaMap::serves)
              .count();
      long own = replica.checksum(at);
      if (others.isEmpty() && serving <= 1) {
        return own;
      }
      String problem = "none responds";
      for (ShardReader other : others) {
        try {
          other.awaitFrontier(at, Deadline.afterMillis(CATCH_UP_MS));
          if (other.within(Deadline.afterMillis(CHECKSUM_MS)).checksum(at) == own) {
            return own;
          }
          problem = other.node() + " has other records";
        } catch (VecraftException e) {
          problem = other.node() + ": " + e.reason();
        }
      }
      throw new VecraftException(
          ErrorCode.UNAVAILABLE, "no second replica confirms it: " + problem);
    }
  }

  /** Does not wait for a store that hangs; the supervisor waits for what uses the replica. */
  @Override
  public void close() {
    closed = true;
    loop.close(Duration.ofSeconds(2));
  }
}
