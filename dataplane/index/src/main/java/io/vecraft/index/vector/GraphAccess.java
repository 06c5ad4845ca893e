package io.vecraft.index.vector;

import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;

/**
 * What searches and links of a graph use with one {@link Layout} and one {@link Quantization}.
 * Another one replaces it as a whole, while the graph stays. Thread-safe.
 */
final class GraphAccess implements AutoCloseable {
  /** A search with codes begins at the best node above this level. */
  private static final int FIRST_LEVEL = 1;

  static final int ALL_CODED = Integer.MAX_VALUE;

  private final VectorIndexConfig config;
  private final Graph graph;
  private final FloatEncoding exact;
  private final VectorEncoding encoding;
  private final Optional<EdgeCodes> codes;
  private final Optional<StoredEdgeCodes> stored;
  private final Descent descent;
  private final GraphWalk walk;
  private final Longest longest;
  private final ScratchPool scratches;

  /** Nodes below may lack codes. */
  private final int uncoded;

  private final AtomicInteger nextUncoded;

  /** Of the nodes below {@link #uncoded} those that are not encoded yet. */
  private final AtomicInteger withoutCodes;

  /** Whether the access that replaced this one has taken over the codes of the neighbours. */
  private volatile boolean handedOver;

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
    this(config, graph, exact, encoding, Edges.of(config, graph, exact, size, checkpoint));
    ensure(size);
  }

  private GraphAccess(
      VectorIndexConfig config,
      Graph graph,
      FloatEncoding exact,
      VectorEncoding encoding,
      Edges edges) {
    this.config = config;
    this.graph = graph;
    this.exact = exact;
    this.encoding = encoding;
    this.codes = edges.codes();
    this.stored = edges.stored();
    this.uncoded = edges.uncoded();
    this.nextUncoded = edges.nextUncoded();
    this.withoutCodes = edges.withoutCodes();
    var levels = new LevelWalk(graph);
    this.descent = new Descent(graph, levels, config.metric());
    this.walk = new GraphWalk(graph, levels, descent, config.m(), config.efConstruction());
    this.longest = new Longest(graph, graph.entry() == Graph.NO_NODE);
    var lengths = new Lengths(exact, config.dimension());
    this.scratches =
        new ScratchPool(() -> new Scratch(encoding, exact, graph, lengths, codes, this));
  }

  /** The codes of the neighbours and how far they are. They do not depend on the quantization. */
  private record Edges(
      Optional<EdgeCodes> codes,
      Optional<StoredEdgeCodes> stored,
      int uncoded,
      AtomicInteger nextUncoded,
      AtomicInteger withoutCodes) {
    static Edges of(
        VectorIndexConfig config,
        Graph graph,
        FloatEncoding exact,
        int size,
        Optional<IndexFiles> checkpoint) {
      Optional<EdgeCodes> codes =
          config.layout() == Layout.FAST && EdgeCodes.fit(config)
              ? Optional.of(openCodes(config, exact, checkpoint))
              : Optional.empty();
      int uncoded = codes.isPresent() && codes.get().opened() < size ? size : 0;
      return new Edges(
          codes,
          codes.map(c -> new StoredEdgeCodes(graph, c, checkpoint, size)),
          uncoded,
          new AtomicInteger(),
          new AtomicInteger(uncoded));
    }
  }

  /**
   * The access that replaces this one; called once.
   *
   * @param nextEncoding has the rows of all vectors
   */
  GraphAccess replace(VectorIndexConfig next, VectorEncoding nextEncoding, int size) {
    if (next.layout() != config.layout()) {
      return new GraphAccess(next, graph, exact, nextEncoding, size, Optional.empty());
    }
    handedOver = true;
    var edges = new Edges(codes, stored, uncoded, nextUncoded, withoutCodes);
    return new GraphAccess(next, graph, exact, nextEncoding, edges);
  }

  VectorIndexConfig config() {
    return config;
  }

  /** What walks compare. It belongs to the index, and outlives this access. */
  VectorEncoding encoding() {
    return encoding;
  }

  /** Nodes whose codes are not known to be complete. */
  int withoutCodes() {
    return withoutCodes.get();
  }

  private static EdgeCodes openCodes(
      VectorIndexConfig config, FloatEncoding exact, Optional<IndexFiles> checkpoint) {
    try {
      return checkpoint.isPresent()
          ? EdgeCodes.open(config, exact, checkpoint.get())
          : new EdgeCodes(config, exact);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Metric metric() {
    return descent.metric();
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
    scratch.finish();
    scratches.giveBack(scratch);
  }

  /** Links a node that no other thread is linking. */
  void insert(Scratch scratch, int ordinal, int size) {
    walk.insert(scratch, ordinal, size);
    noteLength(scratch, ordinal);
  }

  GraphWalk walk() {
    return walk;
  }

  Optional<EdgeCodes> edgeCodes() {
    return codes;
  }

  /** As {@link EdgeCodes#copy}; true as well if this layout has no codes. */
  boolean copyCodes(GraphAccess other, int from, int node, IntUnaryOperator ordinals) {
    return codes.isEmpty()
        || (other.codes.isPresent() && codes.get().copy(other.codes.get(), from, node, ordinals));
  }

  void noteLength(Scratch scratch, int node) {
    if (metric() == Metric.DOT) {
      scratch.lengths.sample(node);
      longest.offer(scratch.lengths, node);
    }
  }

  /**
   * Among vectors of different lengths, a descent by products ends at long ones wherever the query
   * points. So a search also starts in the direction of its query, and at the {@link Longest}.
   *
   * @param thorough whether that direction is looked for with several candidates at once
   */
  private void setStarts(Scratch scratch, int size, boolean thorough) {
    int entry = graph.entry();
    boolean products = metric() == Metric.DOT && entry != Graph.NO_NODE;
    scratch.starts = products ? longest.nodes(scratch, size) : Longest.NONE;
    if (scratch.starts.length > 0) {
      int[] starts = Arrays.copyOf(scratch.starts, scratch.starts.length + 1);
      scratch.compareAngles();
      starts[starts.length - 1] =
          thorough
              ? descent.wide(scratch, size, entry, 0, 1)
              : descent.start(scratch, size, entry, 0, 1);
      scratch.restore();
      scratch.starts = starts;
    }
  }

  /**
   * As {@link GraphWalk#review}, if the vector is a node; also writes codes that it lacks of its
   * links.
   *
   * @param older whether an earlier release may have linked it
   */
  void review(Scratch scratch, int ordinal, int size, boolean older) {
    if (graph.isNode(ordinal)) {
      if (older) {
        walk.relinkIfInverted(scratch, ordinal, size);
      }
      walk.review(scratch, ordinal, size);
      noteLength(scratch, ordinal);
      scratch.edgeWriter.ifPresent(writer -> writer.addLinks(ordinal, scratch.links));
    }
  }

  /** As {@link StoredEdgeCodes#outdate}. */
  void outdateStoredCodes() {
    stored.ifPresent(StoredEdgeCodes::outdate);
  }

  /**
   * Collects in the pool what is nearest to the query, by codes once most nodes have them.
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
    setStarts(scratch, size, /* thorough= */ false);
    if (isCoded(scratch) && nearestByCodes(scratch, query, size, k, ef, filter, limit)) {
      return true;
    }
    return !limit.isReached(scratch.visited) && walk.nearest(scratch, size, k, ef, filter, limit);
  }

  /** The same without a number of candidates, by a {@link ReachWalk} on a level of effort. */
  boolean nearest(
      Scratch scratch,
      float[] query,
      int size,
      int k,
      OrdinalFilter filter,
      WalkLimit limit,
      int effort) {
    int entry = graph.entry();
    if (entry == Graph.NO_NODE) {
      scratch.pool.reset(k, k, 0);
      return true;
    }
    setStarts(scratch, size, /* thorough= */ true);
    int start = descent.start(scratch, size, entry, 0, k);
    scratch.reachWalk.effort(effort);
    return isCoded(scratch)
        ? scratch.edges.orElseThrow().nearestInReach(query, start, size, k, filter, limit)
        : scratch.reachWalk.nearest(null, start, size, k, filter, limit);
  }

  /** After a start, the stored codes serve at once if most nodes have some. */
  private boolean isCoded(Scratch scratch) {
    return scratch.edges.isPresent()
        && firstUncodedLink() > uncoded / 2
        && graph.entry() != Graph.NO_NODE;
  }

  /**
   * The first node whose code a complete row may lack although it links to it, or {@link
   * #ALL_CODED}. The rows of a checkpoint have no codes of later nodes until {@link #encodeNext}
   * has added them.
   */
  int firstUncodedLink() {
    return withoutCodes.get() == 0 ? ALL_CODED : codes.orElseThrow().opened();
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
    edges.restoreResults(k);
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
    if (ordinal >= opened && !EdgeCodes.isComplete(codes.get().row(ordinal))) {
      // What is linked from now on gets its codes then.
      encode(scratch, ordinal, size);
    } else if (graph.isNode(ordinal)) {
      scratch.edgeWriter.orElseThrow().addLinks(ordinal, scratch.links);
    }
    withoutCodes.decrementAndGet();
    return true;
  }

  /** Nodes whose codes a checkpoint would add; not concurrently with one. */
  int unstored(int size) {
    return withoutCodes.get() == 0 ? stored.map(s -> s.due(size)).orElse(0) : 0;
  }

  /**
   * The files of codes for a checkpoint of {@code count} vectors; one call at a time.
   *
   * @param isGrowing whether new files would soon be outdated
   */
  List<StoredFile> checkpoint(Path directory, long generation, int count, boolean isGrowing)
      throws IOException {
    if (stored.isEmpty()) {
      return List.of();
    }
    return withoutCodes.get() == 0 && !isGrowing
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
    if (!handedOver) {
      codes.ifPresent(EdgeCodes::close);
    }
  }
}
