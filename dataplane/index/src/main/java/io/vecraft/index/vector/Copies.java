package io.vecraft.index.vector;

import io.vecraft.index.memory.ChunkEditor;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.vector.IndexHeader.CopiesKnown;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Vectors that are equal for the graph share one of its nodes: the first is the node, the others
 * are its copies, in a list that belongs to the node. Without that a vector that many records have
 * would fill the links around it with itself, and nothing else could be reached from there.
 *
 * <p>Invariants: a copy has no links and is linked to by no node; its node is in the graph before
 * the copy counts as linked; a list is ascending. Two nodes may have equal vectors all the same
 * (see {@link VectorEncoding#key}): that costs a little of the quality of the graph only.
 *
 * <p>A vector is looked up by the key of its exact values, whatever the quantization, and then by
 * that of its codes if it has some: vectors with equal codes would fill each other's links too.
 *
 * <p>For every linked vector one number is kept and stored: the key of a node, or the node of a
 * copy. Lists and the table that finds nodes are made from them. Lists take memory once there are
 * copies, the table once a vector is linked.
 *
 * <p>After a start the table is filled in steps. Invariant: nothing is looked up in it, and so no
 * vector is linked, until it has all stored nodes.
 *
 * <p>Lists are read without a lock; all else holds the lock of this object.
 */
final class Copies implements AutoCloseable {
  private static final RowFormat NODES = new RowFormat("nodes", Integer.BYTES, false);

  /**
   * The next and the previous of a list, as ordinals plus one. It is a ring: the node stands before
   * its first copy and after its last.
   */
  private static final RowFormat RING = new RowFormat("ring", 2 * Integer.BYTES, false);

  private static final int NEXT = 0;
  private static final int PREVIOUS = Integer.BYTES;

  /** The vectors that one step enters into the table after a start. */
  static final int RESTORED_PER_STEP = 4096;

  private final Graph graph;
  private final FloatEncoding exact;
  private final RowStore nodes;
  private final RowStore rings = RowStore.create(RING);

  /** Made when a vector is linked; guarded by this. */
  private Optional<NodeTable> table = Optional.empty();

  /** Vectors that the index was opened with. */
  private int restored;

  /** The last of those that the table still lacks; written under the lock of this object. */
  private volatile int unrestored;

  private volatile boolean any;

  /** Whether some nodes were linked by a version that did not know of copies. */
  private volatile boolean unchecked;

  private Copies(Graph graph, FloatEncoding exact, RowStore nodes, boolean unchecked) {
    this.graph = graph;
    this.exact = exact;
    this.nodes = nodes;
    this.unchecked = unchecked;
  }

  static Copies create(Graph graph, FloatEncoding exact) {
    return new Copies(graph, exact, RowStore.create(NODES), false);
  }

  /** Opens those of the first {@code count} vectors, whose graph is open. */
  static Copies open(
      Graph graph, FloatEncoding exact, IndexFiles files, int count, CopiesKnown known)
      throws IOException {
    RowStore nodes = known == CopiesKnown.NONE ? RowStore.create(NODES) : files.open(NODES, count);
    Copies copies = new Copies(graph, exact, nodes, known != CopiesKnown.ALL && count > 0);
    try {
      nodes.ensure(count);
      copies.restoreLists(count);
      return copies;
    } catch (RuntimeException e) {
      copies.close();
      throw e;
    }
  }

  private synchronized void restoreLists(int count) {
    restored = count;
    unrestored = count;
    for (int copy = graph.nextCopy(0, count);
        copy < count;
        copy = graph.nextCopy(copy + 1, count)) {
      int node = nodes.getInt(copy, 0);
      if (node >= 0 && node < count && graph.isNode(node)) {
        insert(node, copy);
      } else {
        // The node is above the cut of the checkpoint, or was linked while that was written.
        graph.unlinked(copy);
      }
    }
  }

  /** Makes room for the next ordinal; one thread at a time. */
  void add(int ordinal) {
    nodes.ensure(ordinal + 1L);
  }

  /** Whether there are copies. */
  boolean any() {
    return any;
  }

  /**
   * The node for a vector that is being linked: one in the graph whose vector is equal, else the
   * vector itself, which the caller is to put into the graph. Waits while another thread links the
   * node.
   *
   * @param encoding that the graph is walked with, and that decides what is equal
   */
  int nodeFor(int ordinal, VectorEncoding encoding) {
    int key = key(ordinal, encoding);
    while (true) {
      int node = takenNodeFor(key, ordinal, encoding);
      if (node == ordinal || graph.isNode(node)) {
        return node;
      }
      // Not "linked": it may have become a node since, whose number is its key.
      if (graph.isCopy(node)) {
        return nodes.getInt(node, 0);
      }
      Thread.yield();
    }
  }

  /** Whether {@link #nodeFor} would return the vector itself. It does not wait for an equal one. */
  boolean becomesNode(int ordinal, VectorEncoding encoding) {
    return takenNodeFor(key(ordinal, encoding), ordinal, encoding) == ordinal;
  }

  /** An equal vector that is linked or being linked, or else the vector itself. */
  private synchronized int takenNodeFor(int key, int ordinal, VectorEncoding encoding) {
    NodeTable present = table();
    int node = present.find(key, ordinal, encoding);
    if (node == NodeTable.NONE || node == ordinal || !graph.isTaken(node)) {
      nodes.setInt(ordinal, 0, key);
      if (node == NodeTable.NONE) {
        present.add(ordinal);
      } else {
        // It could not be linked: this one takes its place.
        present.replace(key, node, ordinal);
      }
      return ordinal;
    }
    int stored = nodes.getInt(ordinal, 0);
    // What is no ordinal is a key too: one of another quantization. A vector with a key was
    // becoming a node during the checkpoint, so others may link to it.
    return stored == key || stored < 0 || stored >= nodes.capacity() ? ordinal : node;
  }

  private int key(int ordinal, VectorEncoding encoding) {
    restoreAll();
    int key = exact.key(ordinal);
    if (encoding == exact) {
      return key;
    }
    int ofCodes = encoding.key(ordinal);
    synchronized (this) {
      return table().find(key, ordinal, encoding) == NodeTable.NONE ? ofCodes : key;
    }
  }

  private NodeTable table() {
    if (table.isEmpty()) {
      table = Optional.of(new NodeTable(nodes, restored));
    }
    return table.get();
  }

  /** Whether the table has the nodes that the index was opened with. */
  boolean isRestored() {
    return unrestored == 0;
  }

  /** Enters the next of those nodes into the table. */
  synchronized void restoreNext() {
    int node = restored - unrestored;
    int end = node + Math.min(unrestored, RESTORED_PER_STEP);
    try {
      for (; node < end; node++) {
        if (graph.isNode(node) && nodes.getInt(node, 0) != 0) {
          table().add(node);
        }
      }
    } finally {
      // A damaged block ends the loop, and no node may be entered twice.
      unrestored = restored - node;
    }
  }

  private void restoreAll() {
    while (!isRestored()) {
      restoreNext();
    }
  }

  /** Makes a vector a copy of a node in the graph. */
  synchronized void add(int node, int copy) {
    nodes.setInt(copy, 0, node);
    insert(node, copy);
  }

  private void insert(int node, int copy) {
    rings.ensure(Math.max(node, copy) + 1L);
    // Vectors are linked in their order, nearly: the place is at the end or close to it.
    int before = ring(node, PREVIOUS, node);
    while (before != node && before > copy) {
      before = ring(before, PREVIOUS, node);
    }
    int after = ring(before, NEXT, node);
    rings.setInt(copy, NEXT, after + 1);
    rings.setInt(copy, PREVIOUS, before + 1);
    VarHandle.releaseFence();
    rings.setInt(before, NEXT, copy + 1);
    rings.setInt(after, PREVIOUS, copy + 1);
    any = true;
  }

  private int ring(int ordinal, int direction, int node) {
    int linked = ordinal < rings.capacity() ? rings.getInt(ordinal, direction) : 0;
    // A thread that sees a copy in a list must see the copy's own row, or the list would end there.
    VarHandle.acquireFence();
    return linked == 0 ? node : linked - 1;
  }

  /** The node of a copy. */
  synchronized int nodeOf(int copy) {
    return nodes.getInt(copy, 0);
  }

  /** Whether a node has copies. */
  boolean any(int node) {
    return ring(node, NEXT, node) != node;
  }

  /** Whether a filter accepts a node's vector or one of its copies. */
  boolean accepts(OrdinalFilter filter, int node) {
    if (filter.accepts(node)) {
      return true;
    }
    // The newest first: where the older ones were deleted it is the one to be found.
    for (int copy = ring(node, PREVIOUS, node); copy != node; copy = ring(copy, PREVIOUS, node)) {
      if (filter.accepts(copy)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Collects what a filter accepts of a node's vector and its copies, the smallest ordinals first.
   *
   * @param score of the node, which all get
   * @param max that many at most
   * @return how many were collected
   */
  int collect(OrdinalFilter filter, int node, float score, int max, NearestBuffer into) {
    int collected = 0;
    boolean nodeDue = true;
    int copy = ring(node, NEXT, node);
    while (collected < max && (nodeDue || copy != node)) {
      int next = copy;
      if (nodeDue && (copy == node || copy > node)) {
        next = node;
        nodeDue = false;
      } else {
        copy = ring(copy, NEXT, node);
      }
      if (filter.accepts(next)) {
        into.add(score, next);
        collected++;
      }
    }
    return collected;
  }

  /** Whether equal vectors may each have a node, as before there were copies. */
  boolean unchecked() {
    return unchecked;
  }

  /**
   * Looks for equal vectors among the nodes of a graph of an older version. If there are none, the
   * graph is as good as a new one.
   *
   * @return whether all nodes were compared and no two are equal
   */
  boolean check(int size, BooleanSupplier stop) {
    for (int node = 0; node < size && unchecked; node++) {
      if (stop.getAsBoolean()) {
        return false;
      }
      if (!graph.isNode(node) || nodes.getInt(node, 0) != 0) {
        continue;
      }
      restoreAll();
      int key = exact.key(node);
      synchronized (this) {
        if (table().find(key, node, exact) != NodeTable.NONE) {
          return false;
        }
        nodes.setInt(node, 0, key);
        table().add(node);
      }
    }
    unchecked = false;
    return true;
  }

  /** What a checkpoint says of them. */
  CopiesKnown known() {
    return unchecked ? CopiesKnown.SOME : CopiesKnown.ALL;
  }

  List<StoredFile> checkpoint(Path directory, long generation, int count) throws IOException {
    return nodes.write(directory, generation, count, ChunkEditor.NONE);
  }

  void verifyAll() {
    nodes.verifyAll();
  }

  synchronized long offHeapBytes() {
    long bytes = nodes.offHeapBytes() + rings.offHeapBytes();
    return bytes + table.map(NodeTable::offHeapBytes).orElse(0L);
  }

  @Override
  public synchronized void close() {
    nodes.close();
    rings.close();
    table.ifPresent(NodeTable::close);
  }
}
