package io.vecraft.storage.shard.state;

import com.google.protobuf.ByteString;
import io.vecraft.index.memory.ChunkEditor;
import io.vecraft.index.memory.Ordinals;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.vector.Layout;
import io.vecraft.index.vector.LayoutSteps;
import io.vecraft.index.vector.VectorIndex;
import io.vecraft.index.vector.VectorIndexConfig;
import io.vecraft.storage.shard.format.Floats;
import io.vecraft.storage.shard.format.ShardShape;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dense vectors of one name in a shard, and for each the newest row that it belongs to. A
 * change of metadata alone gives the vector another newest row and leaves the vector and its place
 * in the graph as they are.
 *
 * <p>One thread stores and points; {@link #linkNext} and reads may run on any thread. Memory for
 * vectors is taken when the first one comes.
 */
public final class ShardVectors implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ShardVectors.class);
  private static final int NONE = VersionTable.NONE;
  private static final RowFormat NEWEST = new RowFormat("newest", Integer.BYTES, false);
  private static final int STEP = 1024;

  private final VersionTable rows;
  private final RowOrdinals ordinals;
  private final RowStore newest;

  // Written under the lock of this object.
  private volatile boolean automatic;
  private volatile VectorIndexConfig config;
  private volatile Optional<VectorIndex> index;
  private volatile Optional<GraphLinker> linker;

  /** Each vector below it was seen to belong to the row of its own number, as after an import. */
  private volatile int inStep;

  private ShardVectors(
      VectorIndexConfig config,
      VersionTable rows,
      RowOrdinals ordinals,
      RowStore newest,
      Optional<VectorIndex> index) {
    this.config = config;
    this.rows = rows;
    this.ordinals = ordinals;
    this.newest = newest;
    this.index = index;
    index.ifPresent(this::nameCurrent);
    this.linker = index.map(GraphLinker::new);
  }

  static ShardVectors create(VectorIndexConfig config, VersionTable rows, RowOrdinals ordinals) {
    return new ShardVectors(config, rows, ordinals, RowStore.create(NEWEST), Optional.empty());
  }

  static ShardVectors open(
      ShardShape shape,
      VersionTable rows,
      RowOrdinals ordinals,
      Path directory,
      List<StoredFile> indexFiles,
      List<StoredFile> newestFiles,
      int count)
      throws IOException {
    if (count == 0) {
      return create(shape.vectors(), rows, ordinals);
    }
    // An automatic one continues in the step of its checkpoint, so nothing is encoded again.
    VectorIndexConfig config =
        shape.automatic()
            ? VectorIndex.asStored(shape.vectors(), directory, indexFiles)
            : shape.vectors();
    RowStore newest = RowStore.open(NEWEST, directory, newestFiles, count);
    try {
      VectorIndex index = VectorIndex.open(config, directory, indexFiles);
      return new ShardVectors(config, rows, ordinals, newest, Optional.of(index));
    } catch (IOException | RuntimeException e) {
      newest.close();
      throw e;
    }
  }

  /** The shape of the index, with the layout and quantization that it has or is changing to. */
  public VectorIndexConfig config() {
    return config;
  }

  /** The layout that searches use now, as definitions name it. */
  public String layoutName() {
    return configInUse().layout().name().toLowerCase(Locale.ROOT);
  }

  /** The quantization that searches use now, as definitions name it. */
  public String quantizationName() {
    return configInUse().quantization().name().toLowerCase(Locale.ROOT);
  }

  VectorIndexConfig configInUse() {
    return index.map(VectorIndex::configInUse).orElse(config);
  }

  /** Whether the node chooses layout and quantization. */
  public boolean isAutomatic() {
    return automatic;
  }

  /** Takes a definition into use. An automatic one leaves the index as it is until a step. */
  synchronized void define(ShardShape shape) {
    automatic = shape.automatic();
    if (!automatic) {
      change(shape.vectors());
    }
  }

  /**
   * Takes a step of the automatic choice; on any thread.
   *
   * @param from the {@link #config} that the step was planned with
   * @return false, and nothing happens, if that or the definition has changed since
   */
  public synchronized boolean step(VectorIndexConfig from, VectorIndexConfig to) {
    if (!automatic || !config.equals(from)) {
      return false;
    }
    change(to);
    return true;
  }

  /** Takes over the layout and the quantization of a shape. */
  private synchronized void change(VectorIndexConfig to) {
    if (to.layout() != config.layout() || to.quantization() != config.quantization()) {
      config = config.with(to.layout()).with(to.quantization());
      index.ifPresent(present -> present.change(to.layout(), to.quantization()));
    }
  }

  /**
   * Keeps as much in memory as the vectors that these are a copy of.
   *
   * @param isCompact whether to leave out the codes of neighbours, if the node has chosen them
   */
  void follow(ShardVectors original, boolean isCompact) {
    VectorIndexConfig theirs = original.config();
    change(isCompact && original.isAutomatic() ? theirs.with(Layout.COMPACT) : theirs);
    if (original.releasedCodeBytes() > 0) {
      index.ifPresent(VectorIndex::releaseCodes);
    }
  }

  /** As {@link VectorIndex#releasedCodeBytes}, unless other codes are about to replace them. */
  public int releasedCodeBytes() {
    return index
        .filter(i -> i.configInUse().equals(config))
        .map(VectorIndex::releasedCodeBytes)
        .orElse(0);
  }

  /** The index; empty while no record has had a vector. */
  public Optional<VectorIndex> index() {
    return index;
  }

  /**
   * Stores a vector and returns its ordinal. What is not a vector of the collection, which the
   * gateway keeps out, counts as none, on every replica alike.
   */
  int store(ByteString bytes) {
    if (bytes.isEmpty()) {
      return NONE;
    }
    if (bytes.size() != config.dimension() * Float.BYTES) {
      LOG.warn("a vector of {} bytes is not one of {} numbers", bytes.size(), config.dimension());
      return NONE;
    }
    float[] vector = Floats.of(bytes);
    for (float number : vector) {
      if (!Float.isFinite(number)) {
        LOG.warn("a vector holds {}", number);
        return NONE;
      }
    }
    return store(vector);
  }

  /** As {@link #store}, but returns the ordinal {@code before}, or none, if it is the same. */
  int storeUnlessSame(int before, ByteString bytes) {
    return holds(before, bytes) ? before : store(bytes);
  }

  /** Stores a vector of the collection and returns its ordinal. */
  int store(float[] vector) {
    if (index.isEmpty()) {
      createIndex();
    }
    // First: a search asks for the row of a vector as soon as it is in the index.
    int ordinal = index.get().size();
    if (newest.capacity() <= ordinal) {
      newest.ensure(ordinal + (long) STEP);
    }
    index.get().append(vector);
    if (ordinal + 1 == LayoutSteps.CODED_VECTORS_MIN && automatic) {
      // Now, not at the node's next look: by then an import has linked thousands without codes.
      VectorIndexConfig small = config;
      step(small, LayoutSteps.of(small, ordinal + 1).getFirst());
    }
    return ordinal;
  }

  private synchronized void createIndex() {
    VectorIndex made = VectorIndex.create(config);
    nameCurrent(made);
    linker = Optional.of(new GraphLinker(made));
    index = Optional.of(made);
  }

  private void nameCurrent(VectorIndex of) {
    of.current(ordinal -> visibleRow(ordinal, VersionTable.CURRENT - 1) != NONE);
  }

  /**
   * Takes over the graph of the vectors that these are a copy of, as {@link VectorIndex#inherit}.
   *
   * @param oldRows the row there of each row here
   * @param bulk present if the graph may be built in bulk instead
   */
  boolean inherit(
      ShardVectors original,
      IntUnaryOperator oldRows,
      Optional<BulkTerms> bulk,
      BooleanSupplier stop) {
    if (index.isEmpty() || original.index.isEmpty()) {
      return true;
    }
    try (var origins = new Ordinals(size())) {
      findOrigins(original, oldRows, origins);
      // Vectors that have not suited a build of the original would not suit this one either.
      boolean builds =
          bulk.filter(linker.orElseThrow()::wouldBuild).isPresent()
              && original.index.get().builds().canBegin();
      return index.get().inherit(original.index.get(), origins::get, builds, stop);
    }
  }

  private void findOrigins(ShardVectors original, IntUnaryOperator oldRows, Ordinals origins) {
    for (int row = 0; row < rows.size(); row++) {
      int first = rows.isVersion(row) ? ordinal(row) : NONE;
      if (first != NONE) {
        int old = original.ordinal(oldRows.applyAsInt(row));
        for (int i = count(row) - 1; i >= 0; i--) {
          origins.set(vector(first, i), original.vector(old, i));
          assert Arrays.equals(read(vector(first, i)), original.read(original.vector(old, i)))
              : "row " + row + " has another vector than its original";
        }
      }
    }
  }

  /** Whether a vector is bit by bit what {@code bytes} say; no vector equals no bytes. */
  boolean holds(int ordinal, ByteString bytes) {
    if (ordinal == NONE || bytes.size() != config.dimension() * Float.BYTES) {
      return ordinal == NONE && bytes.isEmpty();
    }
    float[] stored = read(ordinal);
    var floats = bytes.asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
    for (float number : stored) {
      if (Float.floatToRawIntBits(number) != Float.floatToRawIntBits(floats.get())) {
        return false;
      }
    }
    return true;
  }

  /** A vector as it was written. */
  public float[] read(int ordinal) {
    float[] vector = new float[config.dimension()];
    index.orElseThrow().read(ordinal, vector);
    return vector;
  }

  /** Makes {@code row} the newest row of a vector. */
  void point(int ordinal, int row) {
    VarHandle.releaseFence();
    newest.setInt(ordinal, 0, row + 1);
  }

  /** The row with that vector that is visible at {@code stamp}, or none. */
  public int visibleRow(int ordinal, long stamp) {
    int row = newest.getInt(ordinal, 0) - 1;
    VarHandle.acquireFence();
    while (row != NONE && rows.begin(row) > stamp) {
      row = before(row, ordinal, Integer.MAX_VALUE);
    }
    return row != NONE && rows.end(row) > stamp ? row : NONE;
  }

  /** The previous version that had a vector when there were so many rows, or none. */
  private int before(int version, int ordinal, int rowCount) {
    int row = rows.previous(version);
    while (row != NONE && !ordinals.has(row, ordinal, rowCount)) {
      row = ordinals.waited(row) ? rows.previous(row) : NONE;
    }
    return row;
  }

  /**
   * {@link #visibleRow} for many vectors at a stamp that has been applied. It seldom reads when a
   * row begins or ends, each of which misses the processor's cache.
   */
  public IntUnaryOperator visibleRows(long stamp) {
    int end = rows.firstAbove(stamp);
    boolean noneEnded = rows.noneEnded(end);
    int known = noneEnded ? inStepBelow(end) : 0;
    return ordinal -> {
      if (ordinal < known) {
        return ordinal;
      }
      int row = newest.getInt(ordinal, 0) - 1;
      if (row == NONE || row >= end) {
        return visibleRow(ordinal, stamp);
      }
      return noneEnded || rows.end(row) > stamp ? row : NONE;
    };
  }

  /** Extends {@link #inStep} a little. A race between searches only repeats some of the work. */
  private int inStepBelow(int end) {
    int from = inStep;
    int most = (int) Math.min(Math.min(end, size()), (long) from + STEP);
    int to = from;
    while (to < most && newest.getInt(to, 0) - 1 == to) {
      to++;
    }
    if (to > from) {
      inStep = to;
    }
    return Math.min(to, end);
  }

  /** The vector of a row, or none; of passages their slot. */
  public int ordinal(int row) {
    return ordinals.ordinal(row);
  }

  /** Writes the {@link #ordinal} of each of the first rows. */
  public void ordinals(int[] ofRows, int count, int[] into) {
    ordinals.ordinals(ofRows, count, into);
  }

  /** The ordinal of one of the vectors of a row, given its {@link #ordinal}. */
  public int vector(int first, int position) {
    return ordinals.vector(first, position);
  }

  /** How many vectors a row has. */
  public int count(int row) {
    return countAt(ordinal(row));
  }

  /** How many vectors a row has, given its {@link #ordinal}. */
  public int countAt(int first) {
    return first == NONE ? 0 : ordinals.count(first);
  }

  /** About how many vectors a record has, if it has any. */
  public double perRecord() {
    return ordinals.perRecord();
  }

  /** At most so many vectors are visible at {@code stamp}. */
  public int visibleAtMost(long stamp) {
    int end = rows.firstAbove(stamp);
    return end == 0 ? 0 : Math.min(size(), ordinals.vectorsAtMost(end - 1));
  }

  /** About which part of the stored vectors is visible at {@code stamp}. */
  public double visibleShare(long stamp) {
    int end = rows.firstAbove(stamp);
    return end == 0 ? 0 : Math.min(1, ordinals.live(end - 1) * perRecord() / Math.max(1, size()));
  }

  /** Whether searches have lately walked the graph, and scanned what waits for it. */
  public boolean isSearched() {
    return index.filter(VectorIndex::isSearched).isPresent();
  }

  /** Vectors stored. */
  public int size() {
    return index.map(VectorIndex::size).orElse(0);
  }

  /** Vectors in the graph. */
  public int linked() {
    return index.map(VectorIndex::linkedCount).orElse(0);
  }

  /** Vectors that wait for the graph or are on their way into it. */
  public int unlinked() {
    return Math.max(0, size() - linked());
  }

  /**
   * Vectors that wait for the graph, for its review, or for the codes of a start or a change of the
   * layout. The number falls as a bulk build advances, because clients wait only while it does.
   */
  public int notIndexed() {
    return index.map(ShardVectors::notIndexed).orElse(0);
  }

  private static int notIndexed(VectorIndex of) {
    long inGraph = of.builds().isRunning() ? 0 : Math.max(of.unencoded(), of.unreviewed());
    return (int) Math.min(of.size(), of.builds().leftToLink() + inGraph);
  }

  /** The waiting vectors for which imports may have to slow down. */
  public int pressing() {
    return linker.map(GraphLinker::pressing).orElse(0);
  }

  /** Whether the waiting vectors are left to a bulk build that is running or still to come. */
  public boolean isPostponed() {
    return linker.filter(GraphLinker::isPostponed).isPresent();
  }

  /** The scratch memory of the bulk build that is running or still to come. */
  public long bytesToBuild() {
    return linker.map(GraphLinker::bytesToBuild).orElse(0L);
  }

  boolean isGrowing() {
    return linker.filter(GraphLinker::isGrowing).isPresent();
  }

  void endGrowth() {
    linker.ifPresent(GraphLinker::endGrowth);
  }

  /** Whether an import has ended, so that a crash would lose many links. */
  public boolean awaitsCheckpoint() {
    return linker.filter(GraphLinker::awaitsCheckpoint).isPresent()
        && index.orElseThrow().unstoredNodes() > 0;
  }

  /** Whether it has a graph, or is to get one without waiting for the end of an import. */
  public boolean wantsGraphNow() {
    return linker.filter(present -> !present.awaitsEndOfStream()).isPresent();
  }

  /** Notes that a search has scanned the waiting vectors, since a {@link System#nanoTime}. */
  public void scannedWaiting(long beganNanos) {
    linker.orElseThrow().scanned(beganNanos);
  }

  /** Lets the next steps build the graph in bulk, or wait for more vectors, if that pays. */
  public void chooseWay(BulkTerms terms) {
    linker.ifPresent(present -> present.choose(terms));
  }

  /** Calls {@link #linkNext} for a short turn; false if there was nothing to do. */
  public boolean linkSome(Runnable afterEach) {
    return linker.filter(present -> present.someSteps(afterEach)).isPresent();
  }

  /**
   * Puts the next waiting vector into the graph or does a step of its bulk build, and writes some
   * of the codes that are missing after a start or a change of the layout. If none waits, it
   * continues the review of the graph. False if there is nothing to do.
   */
  public boolean linkNext() {
    return linker.filter(GraphLinker::step).isPresent();
  }

  /**
   * Whether the graph was made by an older version and has to be built again, because many equal
   * vectors may hide others in it. Compares vectors; short if that was done before.
   *
   * @param stop ends it early when true, without a result to rely on
   */
  public boolean needsNewGraph(BooleanSupplier stop) {
    Optional<VectorIndex> present = index;
    return present.isPresent() && present.get().unchecked() && !present.get().check(stop);
  }

  List<StoredFile> writeIndex(Path directory, long generation, int count) throws IOException {
    if (count == 0) {
      return List.of();
    }
    boolean isGrowing = linker.orElseThrow().beginCheckpoint();
    return index.orElseThrow().checkpoint(directory, generation, count, isGrowing);
  }

  /** Stores the newest rows of the first {@code count} vectors as of {@code rowCount} rows. */
  List<StoredFile> writeNewest(Path directory, long generation, int count, int rowCount)
      throws IOException {
    if (count == 0) {
      return List.of();
    }
    var layout = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    ChunkEditor asOf =
        (copy, first, n) -> {
          boolean differs = false;
          for (long i = 0; i < n; i++) {
            int now = newest.getInt(first + i, 0) - 1;
            VarHandle.acquireFence();
            int then = now;
            int ordinal = (int) (first + i);
            while (then >= rowCount
                || (then != NONE
                    && ordinals.waited(then)
                    && !ordinals.has(then, ordinal, rowCount))) {
              then = before(then, ordinal, rowCount);
            }
            copy.set(layout, i * Integer.BYTES, then + 1);
            differs |= then != now;
          }
          return differs;
        };
    return newest.write(directory, generation, count, asOf);
  }

  /** Verifies the stored blocks that a walk reads. */
  void verifyWalked() {
    index.ifPresent(VectorIndex::verifyWalked);
    newest.verifyAll();
  }

  long offHeapBytes() {
    return newest.offHeapBytes() + index.map(VectorIndex::offHeapBytes).orElse(0L);
  }

  @Override
  public void close() {
    newest.close();
    index.ifPresent(VectorIndex::close);
  }
}
