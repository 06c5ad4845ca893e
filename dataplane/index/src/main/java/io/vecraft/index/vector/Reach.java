package io.vecraft.index.vector;

import io.vecraft.index.memory.Ordinals;
import java.util.BitSet;

/**
 * Makes level 0 of a graph lead from its entry to nodes. Nodes that link to each other may together
 * lack a link from the others. One thread uses it, while no other links.
 */
final class Reach implements AutoCloseable {
  private final Graph graph;
  private final int size;
  private final BitSet reached = new BitSet();
  private final Ordinals waiting;
  private final int[] links;

  /**
   * @param size no link leads to an ordinal from here on
   */
  Reach(Graph graph, int size) {
    this.graph = graph;
    this.size = size;
    this.waiting = new Ordinals(size);
    this.links = new int[graph.width(0)];
  }

  void ensure(Scratch scratch, int node) {
    spreadFrom(graph.entry());
    if (!reached.get(node)) {
      scratch.access.walk().lead(scratch, graph.entry(), node, size);
      spreadFrom(node);
    }
  }

  private void spreadFrom(int start) {
    int count = 0;
    if (!reached.get(start)) {
      reached.set(start);
      waiting.set(count++, start);
    }
    while (count > 0) {
      for (int i = graph.links(0, waiting.get(--count), links) - 1; i >= 0; i--) {
        if (!reached.get(links[i])) {
          reached.set(links[i]);
          waiting.set(count++, links[i]);
        }
      }
    }
  }

  @Override
  public void close() {
    waiting.close();
  }
}
