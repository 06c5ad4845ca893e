package io.vecraft.index.vector;

import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;

/**
 * The nodes of a graph by the {@link VectorEncoding#key keys} of their vectors: open addressing
 * outside the heap, with an ordinal plus one in each slot.
 *
 * <p>A node is kept in one of the first {@link #PROBES_MAX} slots of its key, or not at all: where
 * many different vectors have the same key, some are not found, and no search takes long. Not
 * thread-safe.
 */
final class NodeTable implements AutoCloseable {
  static final int NONE = -1;

  private static final int PROBES_MAX = 64;

  /** Vectors with the same key that are compared. */
  private static final int COMPARED_MAX = 16;

  private static final int SLOTS_MIN = 256;
  private static final int SLOTS_MAX = 1 << 30;
  private static final RowFormat FORMAT = new RowFormat("table", Integer.BYTES, false);

  private final RowStore keys;
  private RowStore slots = RowStore.ofRows(FORMAT, SLOTS_MIN);
  private int mask = SLOTS_MIN - 1;
  private int used;

  /**
   * @param keys by node, as ints
   */
  NodeTable(RowStore keys) {
    this.keys = keys;
  }

  /** The node with that key whose vector is the same as that of {@code ordinal}. */
  int find(int key, int ordinal, VectorEncoding encoding) {
    int compared = 0;
    for (int i = 0; i < PROBES_MAX && compared < COMPARED_MAX; i++) {
      int node = slots.getInt((key + i) & mask, 0) - 1;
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
    if (used >= (mask + 1L) / 4 * 3 && mask + 1 < SLOTS_MAX) {
      grow();
    }
    put(node);
  }

  private void put(int node) {
    int key = keys.getInt(node, 0);
    for (int i = 0; i < PROBES_MAX; i++) {
      int slot = (key + i) & mask;
      if (slots.getInt(slot, 0) == 0) {
        slots.setInt(slot, 0, node + 1);
        used++;
        return;
      }
    }
  }

  private void grow() {
    RowStore from = slots;
    int count = mask + 1;
    slots = RowStore.ofRows(FORMAT, 2L * count);
    mask = 2 * count - 1;
    used = 0;
    for (int i = 0; i < count; i++) {
      int node = from.getInt(i, 0) - 1;
      if (node != NONE) {
        put(node);
      }
    }
    from.close();
  }

  /** Puts another node in the place of one that {@link #find} returned for the key. */
  void replace(int key, int node, int by) {
    for (int i = 0; i < PROBES_MAX; i++) {
      int slot = (key + i) & mask;
      if (slots.getInt(slot, 0) == node + 1) {
        slots.setInt(slot, 0, by + 1);
        return;
      }
    }
  }

  long offHeapBytes() {
    return slots.offHeapBytes();
  }

  @Override
  public void close() {
    slots.close();
  }
}
