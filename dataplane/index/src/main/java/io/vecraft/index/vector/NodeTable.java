package io.vecraft.index.vector;

import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a graph by the {@link VectorEncoding#key keys} of their vectors: open addressing
 * outside the heap, with an ordinal plus one in each slot.
 *
 * <p>A node is kept in one of the first {@link #PROBES_MAX} slots of its key, or not at all: where
 * many different vectors have the same key, some are not found, and no search takes long.
 *
 * <p>The table grows without a pause: each addition moves a few slots of the outgrown one.
 * Invariant: a node is in the present table, or in the outgrown one, or in both. Not thread-safe.
 */
final class NodeTable implements AutoCloseable {
  static final int NONE = -1;

  /** The outgrown table is empty long before its successor is full. */
  static final int MOVED_PER_ADD = 64;

  private static final int PROBES_MAX = 64;

  /** Vectors with the same key that are compared. */
  private static final int COMPARED_MAX = 16;

  private static final int SLOTS_MIN = 256;
  private static final int SLOTS_MAX = 1 << 30;
  private static final RowFormat FORMAT = new RowFormat("table", Integer.BYTES, false);

  private final RowStore keys;
  private RowStore slots;
  private int used;
  private @Nullable RowStore outgrown;

  /** The slots of the outgrown table below this one are in the present table too. */
  private int moved;

  /**
   * @param keys by node, as ints
   * @param expected so many nodes are added without growing
   */
  NodeTable(RowStore keys, int expected) {
    this.keys = keys;
    int count = SLOTS_MIN;
    while (isFull(expected, count)) {
      count *= 2;
    }
    this.slots = RowStore.ofRows(FORMAT, count);
  }

  private static boolean isFull(int nodes, long count) {
    return nodes >= count / 4 * 3 && count < SLOTS_MAX;
  }

  /** The node with that key whose vector is the same as that of {@code ordinal}. */
  int find(int key, int ordinal, VectorEncoding encoding) {
    int node = outgrown == null ? NONE : find(outgrown, key, ordinal, encoding);
    return node == NONE ? find(slots, key, ordinal, encoding) : node;
  }

  private int find(RowStore in, int key, int ordinal, VectorEncoding encoding) {
    int mask = (int) in.capacity() - 1;
    int compared = 0;
    for (int i = 0; i < PROBES_MAX && compared < COMPARED_MAX; i++) {
      int node = in.getInt((key + i) & mask, 0) - 1;
      if (node == NONE) {
        return NONE;
      }
      if (keys.getInt(node, 0) == key) {
        if (node == ordinal || encoding.same(node, ordinal)) {
          return node;
        }
        compared++;
      }
    }
    return NONE;
  }

  /** Adds a node, whose key is known, if there is room for it. */
  void add(int node) {
    if (outgrown != null) {
      moveSome(outgrown);
    } else if (isFull(used, slots.capacity())) {
      RowStore larger = RowStore.ofRows(FORMAT, 2 * slots.capacity());
      outgrown = slots;
      slots = larger;
      used = 0;
      moved = 0;
    }
    put(node);
  }

  private void put(int node) {
    if (replace(slots, keys.getInt(node, 0), NONE, node)) {
      used++;
    }
  }

  private void moveSome(RowStore from) {
    for (long end = Math.min(from.capacity(), moved + (long) MOVED_PER_ADD); moved < end; moved++) {
      int node = from.getInt(moved, 0) - 1;
      if (node != NONE) {
        put(node);
      }
    }
    if (moved == from.capacity()) {
      outgrown = null;
      from.close();
    }
  }

  /** The slots that have been moved from the last outgrown table. */
  int moved() {
    return moved;
  }

  /** Puts another node in the place of one that {@link #find} returned for the key. */
  void replace(int key, int node, int by) {
    replace(slots, key, node, by);
    if (outgrown != null) {
      replace(outgrown, key, node, by);
    }
  }

  private static boolean replace(RowStore in, int key, int node, int by) {
    int mask = (int) in.capacity() - 1;
    for (int i = 0; i < PROBES_MAX; i++) {
      int slot = (key + i) & mask;
      if (in.getInt(slot, 0) == node + 1) {
        in.setInt(slot, 0, by + 1);
        return true;
      }
    }
    return false;
  }

  long offHeapBytes() {
    return slots.offHeapBytes() + (outgrown == null ? 0 : outgrown.offHeapBytes());
  }

  @Override
  public void close() {
    slots.close();
    if (outgrown != null) {
      outgrown.close();
    }
  }
}
