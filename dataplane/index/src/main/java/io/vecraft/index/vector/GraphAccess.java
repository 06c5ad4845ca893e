package io.vecraft.index.vector;

import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What searches and links of a graph use with one {@link Layout}. Another layout replaces it as a
 * whole, while the graph stays. Thread-safe.
 */
final class GraphAccess implements AutoCloseable {
  /** A search with codes begins at the best node above this level. */
  private static final int FIRST_LEVEL = 1;

  private final Graph graph;
  private final Optional<EdgeCodes> codes;
  private final Optional<StoredEdgeCodes> stored;
  private final Descent descent;
  private final GraphWalk walk;
  private final ScratchPool scratches;

  /** Nodes below may lack codes. */
  private final int uncoded;

  private final AtomicInteger nextUncoded = new AtomicInteger();

  /** Of the nodes below {@link #uncoded} those that are not encoded yet. */
  private final AtomicInteger withoutCodes;

  /**
   * Access to a graph.
   *
   * @param size vectors that exist
   * @param checkpoint that the graph was opened from; it may have codes
   * @throws UncheckedIOException if those cannot be opened
   */
  GraphAccess(
      VectorIndexConfig config,
      Graph graph,
      FloatEncoding exact,
      VectorEncoding encoding,
      int size,
      Optional<IndexFiles> checkpoint) {
    this.graph = graph;
    this.codes =
        config.layout() == Layout.FAST && EdgeCodes.fit(config)
            ? Optional.of(codes(config, exact, checkpoint))
            : Optional.empty();
    this.stored = codes.map(c -> new StoredEdgeCodes(graph, c, checkpoint));
    var levels = new LevelWalk(graph);
    this.descent = new Descent(graph, levels, config.metric());
    this.walk = new GraphWalk(graph, levels, descent, config.m(), config.efConstruction());
    this.scratches = new ScratchPool(() -> new Scratch(encoding, exact, graph, codes, this));
    ensure(size);
    this.uncoded = codes.isPresent() && codes.get().opened() < size ? size : 0;
    this.withoutCodes = new AtomicInteger(uncoded);
  }

  private static EdgeCodes codes(
      VectorIndexConfig config, FloatEncoding exact, Optional<IndexFiles> checkpoint) {
    try {
      return checkpoint.isPresent()
          ? EdgeCodes.open(config, exact, checkpoint.get())
          : new EdgeCodes(config, exact);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes room for nodes below {@code size}. */
  void ensure(int size) {
    codes.ifPresent(c -> c.ensure(size));
  }

  /**
   * Scratch space, which belongs to this access.
   *
   * @throws IllegalStateException once it is closed
   */
  Scratch borrow() {
    return scratches.borrow();
  }

  void giveBack(Scratch scratch) {
    scratches.giveBack(scratch);
  }

  /** Links a node that no other thread is linking. */
  void insert(Scratch scratch, int ordinal, int size) {
    walk.insert(scratch, ordinal, size);
  }

  /**
   * Collects in the pool what is nearest to the query, by codes once all nodes have them.
   *
   * @return whether it came to its end
   */
  boolean nearest(
      Scratch scratch,
      float[] query,
      int size,
      int k,
      int ef,
      OrdinalFilter filter,
      WalkLimit limit) {
    boolean coded =
        scratch.edges.isPresent() && withoutCodes.get() == 0 && graph.entry() != Graph.NO_NODE;
    if (coded && nearestByCodes(scratch, query, size, k, ef, filter, limit)) {
      return true;
    }
    return !limit.isReached(scratch.visited) && walk.nearest(scratch, size, k, ef, filter, limit);
  }

  /** False if it gave up, or a walk without codes has to do it. */
  private boolean nearestByCodes(
      Scratch scratch,
      float[] query,
      int size,
      int k,
      int ef,
      OrdinalFilter filter,
      WalkLimit limit) {
    EdgeWalk edges = scratch.edges.orElseThrow();
    int entry = graph.entry();
    int start = descent.greedy(scratch, size, entry, FIRST_LEVEL);
    if (!edges.nearest(query, start, size, k, ef, filter, limit)) {
      return false;
    }
    int reached = edges.nearestVisited();
    if (!descent.hasMissed(scratch, size, reached, 0)) {
      return true;
    }
    int other = descent.wide(scratch, size, entry, 0, ef);
    if (scratch.scorer.score(other) < scratch.scorer.score(reached)) {
      return edges.nearest(query, other, size, k, ef, filter, limit);
    }
    edges.restoreResults(k, ef);
    return true;
  }

  /** Writes the codes of a vector, if it is a node and the layout has codes. */
  void encode(Scratch scratch, int ordinal, int size) {
    if (codes.isPresent() && graph.isNode(ordinal)) {
      walk.encode(scratch, ordinal, size);
    }
  }

  /** Writes the codes that the next node lacks; false if none is left. */
  boolean encodeNext(Scratch scratch, int size) {
    int ordinal = nextUncoded.get();
    if (ordinal >= uncoded || !nextUncoded.compareAndSet(ordinal, ordinal + 1)) {
      return ordinal < uncoded;
    }
    int opened = codes.orElseThrow().opened();
    if (ordinal >= opened) {
      // What is linked from now on gets its codes then.
      encode(scratch, ordinal, size);
    } else if (graph.isNode(ordinal)) {
      scratch.edgeWriter.orElseThrow().addLinksFrom(opened, ordinal, scratch.links);
    }
    withoutCodes.decrementAndGet();
    return true;
  }

  /** Nodes whose codes a checkpoint would add; not concurrently with one. */
  int unstored(int size) {
    return withoutCodes.get() == 0 ? stored.map(s -> s.due(size)).orElse(0) : 0;
  }

  /** The files of codes for a checkpoint of {@code count} vectors; one call at a time. */
  List<StoredFile> checkpoint(Path directory, long generation, int count) throws IOException {
    if (stored.isEmpty()) {
      return List.of();
    }
    return withoutCodes.get() == 0
        ? stored.get().write(directory, generation, count)
        : stored.get().existing(directory, count);
  }

  void verifyAll() {
    codes.ifPresent(EdgeCodes::verifyAll);
  }

  long offHeapBytes() {
    return codes.map(EdgeCodes::offHeapBytes).orElse(0L);
  }

  /** Waits until it is no longer in use, and frees its memory. */
  @Override
  public void close() {
    scratches.close();
    codes.ifPresent(EdgeCodes::close);
  }
}
