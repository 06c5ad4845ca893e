package io.vecraft.index.vector;

import java.util.Optional;

/** What one search or link needs and leaves behind for the next: one thread at a time. */
final class Scratch {
  final GraphAccess access;

  /** Whether it is borrowed; see {@link ScratchPool}. */
  volatile boolean inUse;

  private static final Marks NO_MARKS = new Marks();

  /** Compares by the metric, or as {@link #invert} says. */
  Scorer scorer;

  /** For distances between neighbours, while the other one keeps its query. */
  Scorer between;

  final Scorer exact;

  /** Knows the lengths of stored vectors; without the disk if the codes have them. */
  final Scorer measuring;

  final ReachWalk reachWalk;
  final CandidatePool pool = new CandidatePool();
  final int[] links;
  final float[] scores;
  final Selection selection;

  /** For searches with codes of neighbours, if the index has them. */
  final Optional<EdgeWalk> edges;

  final Optional<EdgeWriter> edgeWriter;

  private final Scorer plainScorer;
  private final Scorer plainBetween;
  private final Lengths.Reader lengths;

  /** Vectors compared. */
  long visited;

  /** Borrowed by the first walk, until {@link #finish}: a scan needs none. */
  private Marks marks = NO_MARKS;

  /**
   * Scratch space.
   *
   * @param access that it belongs to
   */
  Scratch(
      VectorEncoding encoding,
      VectorEncoding exact,
      Graph graph,
      Lengths lengths,
      Optional<EdgeCodes> codes,
      GraphAccess access) {
    this.access = access;
    this.reachWalk = new ReachWalk(graph, this, access.metric());
    this.scorer = encoding.scorer();
    this.between = encoding.scorer();
    this.plainScorer = scorer;
    this.plainBetween = between;
    this.lengths = lengths.new Reader();
    this.exact = exact.scorer();
    this.measuring = encoding instanceof Rq4Encoding ? encoding.scorer() : this.exact;
    this.edges = codes.map(c -> new EdgeWalk(graph, c, this));
    this.edgeWriter = codes.map(c -> new EdgeWriter(graph, c));
    int width = Math.max(graph.width(0), codes.map(EdgeCodes::slots).orElse(0));
    this.links = new int[width + 1];
    this.scores = new float[width + 1];
    this.selection = new Selection(() -> between, width);
  }

  /**
   * Scores with an {@link InvertedScorer} until {@link #restore}, if linking needs that.
   *
   * @param ordinal the node that is being linked, which is the query of the scorer
   */
  void invert(int ordinal) {
    if (access.metric() == Metric.DOT && lengths.areUneven(ordinal)) {
      scorer = new InvertedScorer(plainScorer, lengths);
      scorer.queryStored(ordinal);
      between = new InvertedScorer(plainBetween, lengths);
    }
  }

  boolean isInverted() {
    return scorer != plainScorer;
  }

  void restore() {
    scorer = plainScorer;
    between = plainBetween;
  }

  /** Ends a search or link. */
  void finish() {
    restore();
    if (marks != NO_MARKS) {
      marks.giveBack();
      marks = NO_MARKS;
    }
  }

  /** Forgets what was seen. */
  void newWalk(int size) {
    if (marks == NO_MARKS) {
      marks = Marks.borrow();
    }
    marks.newWalk(size);
  }

  /** As {@link Marks#see}. */
  int see(int ordinal) {
    assert marks != NO_MARKS : "no walk has begun";
    return marks.see(ordinal);
  }

  /** Whether a vector was seen in this walk. */
  boolean seen(int ordinal) {
    return marks.seen(ordinal);
  }

  Marks marks() {
    return marks;
  }
}
