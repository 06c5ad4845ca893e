package io.vecraft.index.vector;

/** Writes the {@link EdgeCodes} of linked nodes. Scratch space of one thread at a time. */
final class EdgeWriter {
  private final Graph graph;
  private final EdgeCodes codes;
  private final EdgeKernel kernel;
  private final float[] own;
  private final float[] other;
  private final int[] links;

  EdgeWriter(Graph graph, EdgeCodes codes, EdgeKernel kernel) {
    this.kernel = kernel;
    this.graph = graph;
    this.codes = codes;
    this.own = new float[codes.length()];
    this.other = new float[codes.length()];
    this.links = new int[graph.width(0)];
  }

  /** Neighbours that a node can have codes of. */
  int slots() {
    return codes.slots();
  }

  /**
   * Writes codes for a node that is linked, and codes of it for its neighbours.
   *
   * @param near its links, then others, nearest first
   */
  void join(int ordinal, int[] near) {
    codes.rotated(ordinal, own);
    for (int i = 0; i < near.length; i++) {
      int neighbour = near[i];
      codes.read(neighbour, other);
      // These arrive during the rotation, and the next vector while the codes are written.
      graph.prefetchLinks(neighbour, kernel);
      kernel.prefetch(codes.row(neighbour), EdgeCodes.HEAD_BYTES + EdgeCodes.CODES);
      codes.rotation().rotate(other);
      if (i + 1 < near.length) {
        codes.prefetchVector(near[i + 1], kernel);
      }
      put(ordinal, neighbour, own, other);
      put(neighbour, ordinal, other, own);
    }
    codes.complete(ordinal, own);
  }

  /**
   * Writes the codes that a node lacks of its links. Those need not link back, so their own {@link
   * #join} may leave the node out.
   *
   * @param buffer for the links
   */
  void addLinks(int node, int[] buffer) {
    int count;
    synchronized (graph.lock(node)) {
      count = graph.links(0, node, buffer);
    }
    add(node, buffer, count);
  }

  /** Writes the codes that a node lacks of the first {@code count} neighbours, if it has room. */
  void add(int node, int[] neighbours, int count) {
    boolean rotated = false;
    for (int i = 0; i < count; i++) {
      if (!codes.has(node, neighbours[i])) {
        if (!rotated) {
          codes.rotated(node, own);
          rotated = true;
        }
        codes.rotated(neighbours[i], other);
        put(node, neighbours[i], own, other);
      }
    }
  }

  private void put(int node, int neighbour, float[] from, float[] to) {
    synchronized (graph.lock(node)) {
      codes.put(node, neighbour, from, to, links, graph.links(0, node, links));
    }
  }
}
