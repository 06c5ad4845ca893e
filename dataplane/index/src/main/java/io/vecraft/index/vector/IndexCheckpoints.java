package io.vecraft.index.vector;

import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.vector.IndexHeader.CopiesKnown;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * Writes the files of a {@link VectorIndex} while it is in use, and knows what they lack.
 *
 * <p>An insert changes lists all over the graph, so each checkpoint of an import would write all
 * links again. It repeats the stored graph instead, until the graph has grown by a quarter. After a
 * crash, the later vectors are linked again.
 */
final class IndexCheckpoints {
  private static final int GROWTH_PARTS = 4;

  private final FloatEncoding exact;
  private final Graph graph;
  private final Copies copies;
  private final AccessChanges changes;
  private final Upkeep upkeep;
  private final IntSupplier linked;
  private final IntSupplier size;

  /** Vectors that were linked when the last checkpoint began. */
  private volatile int storedLinked;

  /** One object for each checkpoint that is being written, or whose count has been chosen. */
  private final Set<Object> announced = ConcurrentHashMap.newKeySet();

  // What the last checkpoint has. Guarded by this.
  private VectorIndexConfig storedConfig;
  private Upkeep.State storedUpkeep;

  /** The last checkpoint, if it was completed and written by this object. Guarded by this. */
  private Optional<Written> last = Optional.empty();

  private record Written(Path directory, IndexHeader header) {}

  IndexCheckpoints(
      FloatEncoding exact,
      Graph graph,
      Copies copies,
      AccessChanges changes,
      Upkeep upkeep,
      IntSupplier linked,
      IntSupplier size) {
    this.exact = exact;
    this.graph = graph;
    this.copies = copies;
    this.changes = changes;
    this.upkeep = upkeep;
    this.linked = linked;
    this.size = size;
    this.storedConfig = changes.access().config();
    this.storedUpkeep = upkeep.state();
  }

  /** Notes that all links so far come from a checkpoint of this shape. */
  synchronized void opened(VectorIndexConfig config) {
    storedConfig = config;
    storedLinked = linked.getAsInt();
  }

  int storedLinked() {
    return storedLinked;
  }

  synchronized List<StoredFile> storeReleasable(Path directory, long generation)
      throws IOException {
    Scratch scratch = changes.borrow();
    try {
      int count = size.getAsInt();
      var files = new ArrayList<>(exact.storeReleasable(directory, generation, count));
      if (scratch.access.encoding() instanceof CodeEncoding inUse) {
        files.addAll(inUse.codes.storeReleasable(directory, generation, count));
      }
      return files;
    } finally {
      scratch.giveBack();
    }
  }

  /** As {@link VectorIndex#checkpoint}. */
  synchronized List<StoredFile> write(Path directory, long generation, int count, boolean isGrowing)
      throws IOException {
    Runnable end = announce();
    try {
      return writeFiles(directory, generation, count, isGrowing);
    } finally {
      end.run();
    }
  }

  /** As {@link VectorIndex#announceCheckpoint}. */
  Runnable announce() {
    var one = new Object();
    announced.add(one);
    return () -> announced.remove(one);
  }

  /** Returns whether all checkpoints have ended that are announced now. */
  BooleanSupplier presentOnesEnded() {
    List<Object> present = List.copyOf(announced);
    return () -> present.stream().noneMatch(announced::contains);
  }

  private List<StoredFile> writeFiles(Path directory, long generation, int count, boolean isGrowing)
      throws IOException {
    Optional<Written> before = last;
    last = Optional.empty();
    int linkedBefore = linked.getAsInt();
    long linksBefore = upkeep.linksEnded();
    Upkeep.State kept = upkeep.state();
    // Before the graph: a code is dropped only after its link, so no stored link lacks one.
    StoredCodes codes = checkpointCodes(directory, generation, count, isGrowing);
    List<StoredFile> files = new ArrayList<>(codes.files());
    Optional<IndexHeader> repeated =
        before
            .filter(written -> isGrowing && written.directory().equals(directory))
            .map(Written::header)
            .filter(header -> header.count() <= count && header.config().equals(codes.config()))
            .filter(_ -> linkedBefore - storedLinked < storedLinked / GROWTH_PARTS);
    int entry = repeated.map(IndexHeader::entry).orElseGet(() -> graph.entryBelow(count));
    int upperRows = graph.upperRows(count);
    files.addAll(
        repeated.isPresent()
            ? graph.repeatCheckpoint(directory, generation, count, upperRows)
            : graph.checkpoint(directory, generation, count, upperRows));
    // After the states of the graph: they say how its numbers are meant.
    CopiesKnown known = copies.known();
    files.addAll(copies.checkpoint(directory, generation, count));
    files.addAll(exact.checkpoint(directory, generation, count));
    if (repeated.isPresent()) {
      kept = repeated.get().upkeep();
    } else if (IntStream.range(count, size.getAsInt()).anyMatch(graph::isTaken)
        || upkeep.hasLinkedSince(linksBefore)) {
      kept = kept.whileLinking();
    }
    var header =
        new IndexHeader(
            codes.config(),
            count,
            upperRows,
            entry,
            codes.mean(),
            known,
            changes.wasQuantized(),
            kept);
    files.addAll(header.write(directory, generation));
    last = Optional.of(new Written(directory, header));
    storedLinked = repeated.isPresent() ? storedLinked : linkedBefore;
    storedConfig = codes.config();
    storedUpkeep = kept;
    return files;
  }

  /** What a checkpoint has of one access, which may be replaced while the rest is written. */
  private record StoredCodes(
      VectorIndexConfig config, Optional<IndexHeader.Mean> mean, List<StoredFile> files) {}

  private StoredCodes checkpointCodes(Path directory, long generation, int count, boolean isGrowing)
      throws IOException {
    Scratch scratch = changes.borrow();
    try {
      GraphAccess access = scratch.access;
      List<StoredFile> files =
          new ArrayList<>(access.checkpoint(directory, generation, count, isGrowing));
      Optional<IndexHeader.Mean> mean =
          access.encoding() instanceof CodeEncoding codes
              ? codes.mean().map(IndexHeader.Mean::new)
              : Optional.empty();
      if (mean.isPresent()) {
        files.addAll(access.encoding().checkpoint(directory, generation, count));
      }
      return new StoredCodes(access.config(), mean, files);
    } finally {
      scratch.giveBack();
    }
  }

  synchronized int unstoredNodes() {
    Scratch scratch = changes.borrow();
    try {
      int least = upkeep.state().equals(storedUpkeep) ? 0 : 1;
      int unstored =
          Math.max(linked.getAsInt() - storedLinked, scratch.access.unstored(size.getAsInt()));
      return scratch.access.config().equals(storedConfig)
          ? Math.max(least, unstored)
          : size.getAsInt();
    } finally {
      scratch.giveBack();
    }
  }

  void verifyWalked() {
    Scratch scratch = changes.borrow();
    try {
      scratch.access.verifyAll();
      scratch.access.encoding().verifyAll();
    } finally {
      scratch.giveBack();
    }
    graph.verifyAll();
    copies.verifyAll();
  }
}
