package io.vecraft.storage.node;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.index.memory.Releasable;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.vector.VectorIndex;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.OpenCheckpoint;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.state.ShardCut;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import io.vecraft.storage.shard.state.TextPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checkpoints of one replica: written one at a time, verified, set aside. Thread-safe. */
final class CheckpointFiles {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointFiles.class);

  /** Nodes that justify a checkpoint of an unfinished graph without new records. */
  private static final int UNSTORED_NODES_MAX = 10_000;

  private static final long GENERATIONS_SKIPPED = 1 << 16;

  private final ShardDirectory directory;
  private final String cluster;
  private final long incarnation;

  // Guarded by this. The manifests are also read without it: writing a checkpoint may take minutes.
  private volatile Optional<Manifest> current;
  private volatile Optional<Manifest> previous;
  private long generation;
  private boolean removed;

  /** Whether a checkpoint was begun: the next one reuses the files of one that failed. */
  private boolean begun;

  /** Names of the files that a compaction under way has written for its first checkpoint. */
  private final Set<String> ofCopy = new HashSet<>();

  CheckpointFiles(
      ShardDirectory directory,
      StatusResponse journal,
      Optional<Manifest> current,
      Optional<Manifest> previous) {
    this.directory = directory;
    this.cluster = journal.getClusterId();
    this.incarnation = journal.getIncarnation();
    this.current = current;
    this.previous = previous;
    this.generation = current.map(Manifest::generation).orElse(0L);
  }

  private record Moment(
      ShardCut cut, int partition, PartitionMerge.Offsets offsets, long stamp, long catalogStamp) {}

  /** Writes a checkpoint if anything has changed since the last one. */
  synchronized void write(ReplicaSource source) throws IOException {
    if (removed) {
      return;
    }
    source.withState(state -> {
      try (TextPart text = state.text().commit()) {
        write(state, text, source);
      }
    });
  }

  /**
   * The last few nodes count too: until they are linked again, searches after a start scan them.
   */
  private static boolean hasGraphToStore(ShardVectors vectors) {
    int unstored = vectors.index().map(VectorIndex::unstoredNodes).orElse(0);
    return unstored >= UNSTORED_NODES_MAX || unstored > 0 && vectors.unlinked() == 0;
  }

  private void write(ShardState state, TextPart text, ReplicaSource source) throws IOException {
    Moment now =
        source.whileStill(merge ->
            new Moment(
                state.cut(),
                merge.dataPartition(),
                merge.resumeOffsets(),
                Math.max(source.base(), merge.frontier()),
                merge.catalog().stamp()));
    boolean same =
        current.isPresent()
            && current.get().contents().rows() == now.cut().rows()
            && current.get().contents().compacted().equals(now.cut().compacted())
            && current.get().partition() == now.partition()
            && current.get().offsets().equals(now.offsets())
            && current.get().contents().indexed() == state.indexed()
            && text.isIn(current.get().contents())
            && state.graphs().stream().noneMatch(CheckpointFiles::hasGraphToStore)
            && state.releasableBytes() == 0
            // Else the removed versions would stay on the disk until the next write.
            && previous.stream()
                .allMatch(before -> before.contents().compacted().equals(now.cut().compacted()));
    if (same || now.stamp() == 0) {
      return;
    }
    store(state.id(), now, text, source.safePoint());
  }

  /** Writes the first checkpoint of a child, at the place in the logs that its parent had. */
  synchronized void writeFirst(ShardState child, Manifest parent) throws IOException {
    try (TextPart text = child.text().commit()) {
      var then =
          new Moment(
              child.cut(),
              parent.partition(),
              parent.offsets(),
              parent.stamp(),
              parent.catalogStamp());
      store(child.id(), then, text, child.compacted().stamp());
    }
  }

  private void store(ShardId shard, Moment now, TextPart text, long safePoint) throws IOException {
    beginGeneration();
    ShardContents contents =
        text.addTo(now.cut().write(directory.path(), generation), directory.path(), generation);
    Manifest manifest =
        new Manifest(
            cluster,
            incarnation,
            shard,
            generation,
            now.stamp(),
            now.catalogStamp(),
            safePoint,
            now.partition(),
            now.offsets(),
            contents);
    directory.commit(manifest, current, ofCopy);
    previous = current;
    current = Optional.of(manifest);
  }

  private void beginGeneration() throws IOException {
    directory.create();
    if (current.isEmpty() && !begun) {
      directory.removeAllBut(Optional.empty(), Optional.empty());
    }
    begun = true;
    generation++;
  }

  /**
   * Releases a part of the state that a compaction fills, until {@link #endCopy}.
   *
   * @param isWanted whether the state that is copied is still in use; else a repair has the files
   */
  synchronized void storeCopy(Releasable part, BooleanSupplier isWanted) throws IOException {
    if (!removed && isWanted.getAsBoolean()) {
      beginGeneration();
      part.storeReleasable(directory.path(), generation).forEach(f -> ofCopy.add(f.name()));
    }
  }

  /** Gives the files of a compaction names that other replicas are unlikely to have. */
  synchronized void beginCopy() {
    generation +=
        ThreadLocalRandom.current().nextLong(GENERATIONS_SKIPPED, GENERATIONS_SKIPPED << 8);
  }

  /**
   * Moves the files of another replica's checkpoint here, as those of a compaction.
   *
   * @param isWanted as for {@link #storeCopy}
   * @return false, and nothing happens, if a name is taken
   */
  synchronized boolean takeCopy(Path from, Manifest manifest, BooleanSupplier isWanted)
      throws IOException {
    List<String> names = manifest.contents().all().stream().map(StoredFile::name).toList();
    if (removed
        || !isWanted.getAsBoolean()
        || names.stream().anyMatch(name -> Files.exists(directory.path().resolve(name)))) {
      return false;
    }
    beginGeneration();
    generation = Math.max(generation, manifest.generation());
    for (String name : names) {
      ofCopy.add(name);
      Files.move(from.resolve(name), directory.path().resolve(name));
    }
    return true;
  }

  /** A compaction has ended, so that checkpoints keep its files only if they name them. */
  synchronized void endCopy(boolean remove) {
    try {
      for (String name : remove ? ofCopy : Set.<String>of()) {
        Files.deleteIfExists(directory.path().resolve(name));
      }
    } catch (IOException e) {
      LOG.warn("files of a compaction stay until the next checkpoint: {}", e.toString());
    }
    ofCopy.clear();
  }

  /** What a checkpoint is made of. */
  interface ReplicaSource {
    /** Hands over the state in use, which stays so, in memory, until the writing has ended. */
    void withState(Writing writing) throws IOException;

    long base();

    long safePoint();

    <T> T whileStill(Function<PartitionMerge, T> action);
  }

  /** What writes a state. */
  @FunctionalInterface
  interface Writing {
    void write(ShardState state) throws IOException;
  }

  /** Runs {@code action} while no checkpoint is being written. */
  synchronized boolean betweenCheckpoints(BooleanSupplier action) {
    return action.getAsBoolean();
  }

  /** Journal bytes, roughly, that came since the last checkpoint. */
  long behind(ShardState state) {
    long operations = current.map(m -> m.contents().operations()).orElse(0L);
    return (state.operations() - operations) * state.bytesPerRow();
  }

  /** Everything up to here is in the last checkpoint. */
  long stamp() {
    return current.map(Manifest::stamp).orElse(0L);
  }

  /** The size of the last checkpoint. */
  long bytes() {
    return current.stream()
        .flatMap(manifest -> manifest.contents().all().stream())
        .mapToLong(StoredFile::length)
        .sum();
  }

  /** Compares every stored block with its checksum. */
  synchronized void verify() throws IOException {
    if (current.isPresent() && !removed) {
      directory.verify(current.get());
    }
    if (previous.isPresent() && !removed) {
      verifyPrevious(previous.get());
    }
  }

  /** Whether the damage is in the text index, which can be rebuilt from the rest of the shard. */
  boolean isOfText(DamagedBlockException damage) {
    return current.filter(manifest -> TextPart.isDamaged(manifest.contents(), damage)).isPresent();
  }

  /** A damaged checkpoint before is of no use; what counts does not need it. */
  private void verifyPrevious(Manifest manifest) throws IOException {
    try {
      directory.verify(manifest);
    } catch (DamagedBlockException e) {
      LOG.error("the checkpoint before is damaged and given up: {}", e.getMessage());
      previous = Optional.empty();
      directory.removePrevious(manifest, current);
    }
  }

  /**
   * The checkpoint from which the shard can be made again even if the last one is lost: the one
   * before. Empty where that takes the whole log.
   */
  Optional<Manifest> fallback() {
    return current.isPresent() ? previous : Optional.empty();
  }

  /** The last checkpoint. */
  Optional<Manifest> last() {
    return current;
  }

  /** Copies the last checkpoint to another replica's directory; empty if there is none. */
  synchronized Optional<Manifest> copyTo(ShardDirectory other) throws IOException {
    return current.isPresent() && !removed
        ? Optional.of(other.take(directory.path(), current.get()))
        : Optional.empty();
  }

  /** Opens the last checkpoint for reading; empty if there is none. */
  synchronized Optional<OpenCheckpoint> open() throws IOException {
    return current.isPresent() && !removed
        ? Optional.of(OpenCheckpoint.open(directory.path(), current.get()))
        : Optional.empty();
  }

  /** Sets the files aside; the next checkpoint begins anew. */
  synchronized void setAside() throws IOException {
    directory.setAside();
    ofCopy.clear();
    current = Optional.empty();
    previous = Optional.empty();
  }

  /** Goes on from a checkpoint that has been brought into the directory. */
  synchronized void restored(Optional<Manifest> manifest) {
    ofCopy.clear();
    current = manifest;
    previous = Optional.empty();
    generation = Math.max(generation, manifest.map(Manifest::generation).orElse(0L));
  }

  ShardDirectory directory() {
    return directory;
  }

  /** Removes the files for good. */
  synchronized void remove() throws IOException {
    removed = true;
    directory.remove();
  }
}
