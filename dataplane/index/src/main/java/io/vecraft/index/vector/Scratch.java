package io.vecraft.index.vector;

import java.util.Arrays;
import java.util.Optional;

/** What one search or link needs and leaves behind for the next: one thread at a time. */
final class Scratch {
  final GraphAccess access;

  /** Whether it is borrowed; see {@link ScratchPool}. */
  volatile boolean inUse;

  private static final int MARKS_MIN = 1 << 10;

  /** Compares by the metric, or as {@link #invert} says. */
  Scorer scorer;

  /** For distances between neighbours, while the other one keeps its query. */
  Scorer between;

  final Scorer exact;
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

  /** A vector was seen in this walk if its mark is the epoch. */
  private byte[] marks = new byte[MARKS_MIN];

  private byte epoch;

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

  /** Forgets what was seen. */
  void newWalk(int size) {
    if (marks.length < size) {
      marks = new byte[roomFor(size)];
      epoch = 0;
    }
    epoch++;
    if (epoch == 0) {
      Arrays.fill(marks, (byte) 0);
      epoch = 1;
    }
  }

  /** Marks a vector as seen: 1 if that is for the first time in this walk, else 0. */
  int see(int ordinal) {
    if (ordinal >= marks.length) {
      // Appended since the walk began.
      marks = Arrays.copyOf(marks, roomFor(ordinal + 1));
    }
    // Nobody can guess which have been seen: arithmetic instead of a branch.
    int difference = marks[ordinal] ^ epoch;
    marks[ordinal] = epoch;
    return (difference | -difference) >>> (Integer.SIZE - 1);
  }

  /** Whether a vector was seen in this walk. */
  boolean seen(int ordinal) {
    return ordinal < marks.length && marks[ordinal] == epoch;
  }

  /** By ordinal; those of the vectors that were seen are the {@link #epoch}. */
  byte[] marks() {
    return marks;
  }

  byte epoch() {
    return epoch;
  }

  private static int roomFor(int size) {
    return size + Math.max(MARKS_MIN, size >>> 3);
  }
}
