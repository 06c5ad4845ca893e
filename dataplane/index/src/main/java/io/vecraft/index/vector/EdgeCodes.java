package io.vecraft.index.vector;

import io.vecraft.index.memory.AllMemory;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntUnaryOperator;

/**
 * Beside each node of the graph codes of its neighbours, with one bit for each dimension: the signs
 * of the rotated difference between neighbour and node (Gao and Long, "RaBitQ", SIGMOD 2024). From
 * them and the score of the node {@link EdgeQuery} estimates the scores of all neighbours at once,
 * without reading their vectors.
 *
 * <p>Neighbours are the links of the node on level 0 and, in the slots that are left, the nearest
 * others that were met. A code depends on its two vectors only, so it never becomes outdated.
 *
 * <p>Rows are read without a lock while they change, as the lists of {@link Graph} are: a reader
 * may take the code of one neighbour for that of another, which is a wrong estimate and no more. A
 * thread that changes a row holds the lock of its node.
 *
 * <p>A row is a head with the inverse of the node's squared length and whether it is complete, then
 * blocks of 32 slots: the neighbours as ordinals plus one (0 in free slots, at the end), two
 * numbers for each slot, then the codes, four dimensions at a time. A byte holds those four bits of
 * two neighbours. The native kernel reads and writes blocks as well.
 */
final class EdgeCodes implements AutoCloseable {
  /** Slots of a block. */
  static final int SLOTS = 32;

  // Where the parts of a block begin, after the neighbours.
  static final int ADDS = SLOTS * Integer.BYTES;
  static final int SCALES = ADDS + SLOTS * Float.BYTES;
  static final int CODES = SCALES + SLOTS * Float.BYTES;

  static final int HEAD_BYTES = 64;

  /** Of rows and rotation, in the names of files. Codes of another version are recreated. */
  private static final int VERSION = 1;

  private static final int COMPLETE = Float.BYTES;
  private static final int ROW_BYTES_MAX = 1 << 20;
  private static final ValueLayout.OfFloat FLOAT = FloatEncoding.FLOAT;
  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private final Metric metric;
  private final int dimension;
  private final FloatEncoding vectors;
  private final Rotation rotation;
  private final RowStore rows;
  private final int blocks;
  private final int blockBytes;
  private final int opened;
  private final boolean isNative = NativeLibrary.isUsed();

  EdgeCodes(VectorIndexConfig config, FloatEncoding vectors) {
    this(config, vectors, RowStore.create(format(config)));
  }

  private EdgeCodes(VectorIndexConfig config, FloatEncoding vectors, RowStore rows) {
    this.metric = config.metric();
    this.dimension = config.dimension();
    this.vectors = vectors;
    this.rotation = new Rotation(dimension);
    this.blocks = blocks(config);
    this.blockBytes = blockBytes(config);
    this.rows = rows;
    this.opened = (int) rows.capacity();
  }

  /** Maps the codes of a checkpoint, which may have none. */
  static EdgeCodes open(VectorIndexConfig config, FloatEncoding vectors, IndexFiles files)
      throws IOException {
    RowFormat format = format(config);
    long nodes = RowStore.rowsIn(format, files.of(format.name()));
    return new EdgeCodes(config, vectors, files.open(format, nodes));
  }

  private static RowFormat format(VectorIndexConfig config) {
    String signs = Integer.toHexString(new Rotation(config.dimension()).fingerprint());
    return new RowFormat("edges-" + VERSION + "-" + signs, (int) bytes(config), false);
  }

  /** The prefix of its files. */
  String name() {
    return rows.format().name();
  }

  /** Nodes whose rows came from a checkpoint. */
  int opened() {
    return opened;
  }

  /** Whether rows of that shape can be kept. */
  static boolean fit(VectorIndexConfig config) {
    return bytes(config) <= ROW_BYTES_MAX;
  }

  /** Bytes for each node. */
  static long bytes(VectorIndexConfig config) {
    return HEAD_BYTES + (long) blocks(config) * blockBytes(config);
  }

  private static int blocks(VectorIndexConfig config) {
    return (2 * config.m() + SLOTS - 1) / SLOTS;
  }

  private static int blockBytes(VectorIndexConfig config) {
    return CODES + Rotation.length(config.dimension()) * Integer.BYTES;
  }

  /** Neighbours that a node can have. */
  int slots() {
    return blocks * SLOTS;
  }

  int blocks() {
    return blocks;
  }

  int rowBytes() {
    return HEAD_BYTES + blocks * blockBytes;
  }

  int dimension() {
    return dimension;
  }

  Metric metric() {
    return metric;
  }

  Rotation rotation() {
    return rotation;
  }

  /** Numbers of a rotated vector. */
  int length() {
    return Rotation.length(dimension);
  }

  /** Makes room for nodes below {@code count}. */
  void ensure(long count) {
    rows.ensure(count);
  }

  /**
   * Where the codes of a node are.
   *
   * @throws IndexOutOfBoundsException if no vector has that ordinal
   */
  long row(int node) {
    if (node >= rows.capacity()) {
      growTo(node);
    }
    return rows.address(node);
  }

  /** A walk that outlasts its layout meets nodes that were appended later. */
  private void growTo(int node) {
    rows.ensure(Objects.checkIndex(node, vectors.count()) + 1);
  }

  /** Where a block of a row is. */
  long block(long row, int block) {
    return row + HEAD_BYTES + (long) block * blockBytes;
  }

  /** The neighbour in a slot of a block, or -1. */
  static int neighbourIn(long block, int slot) {
    return AllMemory.getInt(block, (long) slot * Integer.BYTES) - 1;
  }

  /** The neighbour in a slot of a row, or -1. */
  int neighbour(long row, int slot) {
    return AllMemory.getInt(row, offset(slot)) - 1;
  }

  /** Whether a node has the code of a neighbour. */
  boolean has(int node, int neighbour) {
    long row = row(node);
    for (int slot = 0; slot < slots(); slot++) {
      if (neighbour(row, slot) == neighbour) {
        return true;
      }
    }
    return false;
  }

  /** Whether a row has codes of all links; else those have to be scored one by one. */
  static boolean isComplete(long row) {
    boolean complete = AllMemory.getInt(row, COMPLETE) != 0;
    // ARM may otherwise read the slots first.
    VarHandle.acquireFence();
    return complete;
  }

  /**
   * A walk calls this between reading the neighbours in a row and reading their own rows, as {@link
   * Graph#links(int, int, int[])} does for links. One fence for a row costs ARM less than one for
   * each neighbour, and it covers the native kernel.
   */
  static void acquireNeighbours() {
    VarHandle.acquireFence();
  }

  /**
   * Says that a node has codes of all its links; later ones get theirs when they are linked.
   *
   * @param from the node's vector, rotated
   */
  void complete(int node, float[] from) {
    complete(node, Kernels.dot(from, from));
  }

  private void complete(int node, float squared) {
    long row = row(node);
    AllMemory.setFloat(row, 0, squared > 0 ? Math.min(1 / squared, Float.MAX_VALUE) : 0);
    VarHandle.releaseFence();
    AllMemory.setInt(row, COMPLETE, 1);
    rows.changed(node);
  }

  /** A stored vector as the metric compares it, rotated. */
  void rotated(int ordinal, float[] into) {
    read(ordinal, into);
    rotation.rotate(into);
  }

  /** The same before its rotation. */
  void read(int ordinal, float[] into) {
    vectors.readCompared(ordinal, into);
    Arrays.fill(into, dimension, into.length, 0);
  }

  /** Starts to load what {@link #read} needs. */
  void prefetchVector(int ordinal, EdgeKernel kernel) {
    vectors.prefetch(ordinal, kernel);
  }

  /**
   * Makes a vector a neighbour of a node, unless it is one, or all slots are taken by links and by
   * nearer ones; under the node's lock.
   *
   * @param from the node's vector, rotated
   * @param to the neighbour's
   * @param links of the node: their slots are not given to others
   * @param count of the links
   */
  void put(int node, int neighbour, float[] from, float[] to, int[] links, int count) {
    long row = row(node);
    boolean written =
        isNative
            ? NativeEdgeWriter.put(this, row, neighbour, from, to, links, count)
            : JavaEdgeWriter.put(this, row, neighbour, from, to, links, count);
    if (written) {
      rows.changed(node);
    }
  }

  /**
   * Replaces all neighbours of a node, with codes of the rows of a {@link BulkBuild}; under the
   * node's lock. The rounding of those rows is small beside the error of an estimate.
   *
   * @param addresses of the rows of the {@code count} neighbours, and then of the node
   * @param centre what the rows lack of the rotated vectors
   * @param space has room for three vectors
   */
  void replace(
      int node,
      int[] neighbours,
      int count,
      MatrixRows matrix,
      long[] addresses,
      float[] centre,
      float[] space) {
    NativeEdgeWriter.replace(this, node, neighbours, addresses, count, centre, space);
    complete(node, matrix.squaredWithCentre(addresses[count]));
  }

  /** Where in a row the neighbour of a slot is; its numbers are at their offsets from there. */
  long offset(int slot) {
    return block(0, slot / SLOTS) + (long) (slot % SLOTS) * Integer.BYTES;
  }

  /**
   * Gives a node the row of one with the same vector in another index, under the lock of that one.
   * No bit stays of a neighbour that this index lacks.
   *
   * @param ordinals the ordinal here of a node there, or -1
   * @return false, and nothing happens, if that row is not complete
   */
  boolean copy(EdgeCodes other, int from, int node, IntUnaryOperator ordinals) {
    long source = other.row(from);
    if (!isComplete(source)) {
      return false;
    }
    long row = row(node);
    int bytes = rowBytes();
    MemorySegment.copy(
        AllMemory.checked(source, 0, bytes), source, AllMemory.checked(row, 0, bytes), row, bytes);
    int used = 0;
    while (used < slots() && neighbour(row, used) >= 0) {
      used++;
    }
    for (int slot = used - 1; slot >= 0; slot--) {
      int old = neighbour(row, slot);
      // A slot that leads to its own node is disabled, and still has its bits.
      int neighbour = old == from ? -1 : ordinals.applyAsInt(old);
      if (neighbour >= 0) {
        AllMemory.setInt(row, offset(slot), neighbour + 1);
      } else {
        move(row, --used, slot);
      }
    }
    rows.changed(node);
    return true;
  }

  /** Overwrites a slot with one that is not before it, and clears that one. */
  private void move(long row, int from, int to) {
    for (int part : new int[] {0, ADDS, SCALES}) {
      AllMemory.setInt(row, offset(to) + part, AllMemory.getInt(row, offset(from) + part));
      AllMemory.setInt(row, offset(from) + part, 0);
    }
    long source = block(0, from / SLOTS) + CODES + byteOf(from % SLOTS);
    long target = block(0, to / SLOTS) + CODES + byteOf(to % SLOTS);
    int sourceShift = shiftOf(from % SLOTS);
    int targetShift = shiftOf(to % SLOTS);
    for (long at = 0; at < blockBytes - CODES; at += SLOTS / 2) {
      int four = AllMemory.getByte(row, source + at) >> sourceShift & 15;
      int others = AllMemory.getByte(row, target + at) & 0xf0 >> targetShift;
      AllMemory.setByte(row, target + at, (byte) (others | four << targetShift));
      AllMemory.setByte(
          row, source + at, (byte) (AllMemory.getByte(row, source + at) & 0xf0 >> sourceShift));
    }
  }

  /**
   * The byte with the first four bits of a slot of a block. Even bytes are the first eight of
   * sixteen neighbours: so they are read, two bytes at a time.
   */
  static int byteOf(int slot) {
    return 2 * (slot & 7) + ((slot >> 3) & 1);
  }

  /** Where in each of its bytes the bits of a slot of a block are. */
  static int shiftOf(int slot) {
    return slot >> 4 << 2;
  }

  /** Stores the codes among the first {@code nodes}, while others are being written. */
  List<StoredFile> checkpoint(Path directory, long generation, int nodes, Graph graph)
      throws IOException {
    return rows.write(
        directory,
        generation,
        nodes,
        (copy, first, count) -> {
          boolean edited = false;
          for (int i = 0; i < count; i++) {
            int node = (int) first + i;
            long at = (long) i * rowBytes();
            // A torn row would give wrong estimates permanently.
            synchronized (graph.lock(node)) {
              long row = row(node);
              MemorySegment.copy(AllMemory.checked(row, 0, rowBytes()), row, copy, at, rowBytes());
            }
            edited |= disableFrom(nodes, node, copy, at);
          }
          return edited;
        });
  }

  /**
   * Makes the slots of neighbours from an ordinal on lead to the node itself, infinitely far away:
   * free slots have to be the last ones. Such a slot is the first to be reused.
   */
  private boolean disableFrom(int ordinal, int node, MemorySegment copy, long row) {
    boolean edited = false;
    for (int slot = 0; slot < slots(); slot++) {
      long at = row + offset(slot);
      if (copy.get(INT, at) > ordinal) {
        copy.set(INT, at, node + 1);
        copy.set(FLOAT, at + ADDS, Float.POSITIVE_INFINITY);
        copy.set(FLOAT, at + SCALES, Float.MAX_VALUE);
        edited = true;
      }
    }
    return edited;
  }

  void verifyAll() {
    rows.verifyAll();
  }

  long offHeapBytes() {
    return rows.offHeapBytes();
  }

  @Override
  public void close() {
    rows.close();
  }
}
