package io.vecraft.index.vector;

import org.jspecify.annotations.Nullable;

/**
 * The walk of a search without {@code ef}. It has no width: it expands the nearest node that it has
 * met until that is beyond its reach, which is the k-th result and a margin (after Al-Jazzazi et
 * al., "Distance Adaptive Beam Search", 2025). So it is short where the results stand out, and long
 * where many vectors are nearly as near.
 *
 * <p>Scratch space of one thread at a time.
 */
final class ReachWalk {
  /**
   * The walk is for at least so many results: fewer say too little about the distances around the
   * query.
   */
  private static final int RANK_MIN = 10;

  /** The reach covers so many nodes, however small the margin is. */
  private static final int NODES_MIN = 32;

  /**
   * The margin, as a share of the {@link #gap}, is a constant and a part that shrinks with the rank
   * of the last result: the more are wanted, the fewer of them lie at the rim.
   */
  private static final double MARGIN_BASE = 0.035;

  private static final double MARGIN_BY_RANK = 1.5;

  /** The constant without edge codes, where a node has about half as many neighbours. */
  private static final double MARGIN_BASE_OF_LINKS = 0.12;

  /** What estimates add to the margin, divided by the root of their length as their errors are. */
  private static final double MARGIN_OF_ERRORS = 0.5;

  /** After so many steps, and so many for each result, the margin shrinks slowly. */
  private static final int STEPS_FULL = 200;

  private static final int STEPS_FULL_PER_RESULT = 4;

  /** It shrinks with this power of the steps. */
  private static final double SHRINKING = 1.0 / 3;

  /** With half as many neighbours, queries unlike the data need nearly the whole margin. */
  private static final double SHRINKING_OF_LINKS = 0.1;

  /** After so many steps, and so many for each result, the walk ends with what it has. */
  private static final int STEPS_MAX = 4096;

  private static final int STEPS_MAX_PER_RESULT = 8;

  /** The margin is computed again after so many steps. */
  private static final int STEPS_PER_MARGIN = 16;

  /** A step with codes takes as long as so many comparisons of vectors. */
  private static final int COMPARISONS_PER_STEP = 4;

  /** While the reach is still infinite, neighbours beyond so many margins are postponed. */
  private static final float MARGINS_NEAR = 1.3f;

  private static final int POSTPONED_MAX = 2 * NODES_MIN;

  private final Graph graph;
  private final LevelWalk levels;
  private final Scratch scratch;
  private final Metric metric;
  private final Frontier frontier = new Frontier();

  private int effort;
  private int rank;
  private int steps;

  /** Nodes that the filter was asked about, and those that it accepted. */
  private int asked;

  private int accepted;
  private float margin;
  private int covered;
  private float reach;

  /**
   * Expanded nodes with their scores, whose neighbours from {@link #postponedFrom} on are not in
   * the frontier. Most walks end before those, and adding them takes long.
   */
  private final long[] postponed = new long[POSTPONED_MAX];

  private int postponedCount;
  private float postponedFrom;

  /** Infinite while nothing is to be postponed. */
  private float near;

  /** The result that {@link #gap} is of. */
  private long last;

  /** By how much its score is above the best that it or the first result could have by length. */
  private float gap;

  ReachWalk(Graph graph, Scratch scratch, Metric metric) {
    this.graph = graph;
    this.levels = new LevelWalk(graph);
    this.scratch = scratch;
    this.metric = metric;
  }

  /** Sets the level of {@link Effort} of the walks that follow. */
  void effort(int level) {
    effort = level;
  }

  /**
   * Collects in the pool what is nearest to the query of the scratch's scorer.
   *
   * @param query to estimate the scores of neighbours with; without it they are compared
   * @return false if it gave up: at the limit, or because the filter accepts too few
   */
  boolean nearest(
      @Nullable EdgeQuery query,
      int start,
      int size,
      int k,
      OrdinalFilter filter,
      WalkLimit limit) {
    begin(size, k);
    double base =
        query == null ? MARGIN_BASE_OF_LINKS : MARGIN_BASE + MARGIN_OF_ERRORS * query.error();
    int stepsMax = (int) ((STEPS_MAX + STEPS_MAX_PER_RESULT * rank) * Effort.longer(effort));
    if (query == null) {
      scratch.see(start);
      meet(start, LevelWalk.score(scratch, start), filter);
    } else {
      frontier.add(Float.NEGATIVE_INFINITY, start);
    }
    for (int node : scratch.starts) {
      if (query != null) {
        offer(node, LevelWalk.score(scratch, node));
      } else if (scratch.see(node) == 1) {
        meet(node, LevelWalk.score(scratch, node), filter);
      }
    }
    int expected = -1;
    for (; hasNodeInReach(query); steps++) {
      if (limit.isReached(scratch.visited + (query == null ? 0 : COMPARISONS_PER_STEP * steps))) {
        return false;
      }
      if (steps >= stepsMax) {
        return scratch.pool.size() >= k;
      }
      if (steps % STEPS_PER_MARGIN == 0) {
        setMargin(base, query == null ? SHRINKING_OF_LINKS : SHRINKING);
      }
      int node = Scores.ordinal(frontier.first());
      if (query == null) {
        compareLinks(node, filter);
      } else {
        expected = estimateNeighbours(query, node, expected, filter);
      }
    }
    return true;
  }

  /** Postponed neighbours are added before their turn, so the order of the walk is the same. */
  private boolean hasNodeInReach(@Nullable EdgeQuery query) {
    if (query != null
        && postponedCount > 0
        && postponedFrom <= reach
        && (frontier.isEmpty() || postponedFrom <= Scores.score(frontier.first()))) {
      for (int i = 0; i < postponedCount; i++) {
        long row = query.codes.row(Scores.ordinal(postponed[i]));
        offerNeighbours(query, row, row, Scores.score(postponed[i]), Float.POSITIVE_INFINITY);
      }
      postponedCount = 0;
      postponedFrom = Float.NEGATIVE_INFINITY;
    }
    return !frontier.isEmpty() && Scores.score(frontier.first()) <= reach;
  }

  private void begin(int size, int k) {
    rank = Math.max(k, RANK_MIN);
    steps = 0;
    asked = 0;
    accepted = 0;
    covered = Math.max(rank, NODES_MIN);
    reach = Float.POSITIVE_INFINITY;
    near = Float.POSITIVE_INFINITY;
    postponedCount = 0;
    postponedFrom = Float.POSITIVE_INFINITY;
    last = 0;
    int kept = GraphHits.nodesMax(rank, effort);
    scratch.pool.reset(kept, kept, 0);
    scratch.newWalk(size);
    frontier.clear();
  }

  private void compareLinks(int node, OrdinalFilter filter) {
    frontier.removeFirst();
    int count = levels.scoreUnseen(scratch, 0, node);
    for (int i = 0; i < count; i++) {
      if (scratch.scores[i] <= reach) {
        meet(scratch.links[i], scratch.scores[i], filter);
      }
    }
  }

  private void meet(int node, float score, OrdinalFilter filter) {
    frontier.add(score, node);
    record(node, score, filter.accepts(node));
  }

  /** Returns the node that is likely to follow, whose memory it has prefetched. */
  private int estimateNeighbours(EdgeQuery query, int node, int expected, OrdinalFilter filter) {
    EdgeCodes codes = query.codes;
    Scorer scorer = scratch.scorer;
    long row = codes.row(node);
    if (node != expected) {
      scorer.prefetch(node, query.kernel);
      query.kernel.prefetch(row, codes.rowBytes());
    }
    // All this while the node's memory arrives.
    scratch.see(node);
    do {
      frontier.removeFirst();
    } while (!frontier.isEmpty() && scratch.seen(Scores.ordinal(frontier.first())));
    int next = frontier.isEmpty() ? node : Scores.ordinal(frontier.first());
    boolean accepts = filter.accepts(node);
    float score = LevelWalk.score(scratch, node);
    record(node, score, accepts);
    if (!EdgeCodes.isComplete(row)) {
      int count = graph.links(0, node, scratch.links);
      for (int i = 0; i < count; i++) {
        offer(scratch.links[i], LevelWalk.score(scratch, scratch.links[i]));
      }
      return -1;
    }
    scorer.prefetch(next, query.kernel);
    offerNeighbours(query, row, codes.row(next), score, postpones(node, score) ? near : reach);
    return next;
  }

  /** Not after postponed neighbours were needed: this walk goes far. */
  private boolean postpones(int node, float score) {
    boolean postpones =
        reach == Float.POSITIVE_INFINITY
            && near < reach
            && postponedFrom != Float.NEGATIVE_INFINITY
            && postponedCount < POSTPONED_MAX;
    if (postpones) {
      postponed[postponedCount++] = Scores.pack(score, node, 0);
      postponedFrom = Math.min(postponedFrom, near);
    }
    return postpones;
  }

  private void offerNeighbours(EdgeQuery query, long row, long nextRow, float score, float below) {
    EdgeCodes codes = query.codes;
    for (int block = 0; block < codes.blocks(); block++) {
      int slots = query.estimate(row, nextRow, block, score, below);
      for (; slots != 0; slots &= slots - 1) {
        int slot = Integer.numberOfTrailingZeros(slots);
        offer(EdgeCodes.neighbourIn(codes.block(row, block), slot), query.estimates[slot]);
      }
    }
  }

  private void offer(int node, float estimate) {
    if (node >= 0 && !scratch.seen(node)) {
      frontier.add(estimate, node);
    }
  }

  private void record(int node, float score, boolean accepts) {
    asked++;
    if (accepts) {
      accepted++;
      scratch.pool.addResult(score, node);
      setReach();
    }
  }

  private void setMargin(double base, double shrinking) {
    // Refused nodes lead to the results as well, so these have a higher rank among all nodes.
    double share = (accepted + 1.0) / (asked + 1.0);
    double amongAll = rank / share;
    double full = (STEPS_FULL + STEPS_FULL_PER_RESULT * amongAll) * Effort.longer(effort);
    double shrunk = steps > full ? Math.pow(full / steps, shrinking) : 1;
    margin = (float) ((base + MARGIN_BY_RANK / amongAll) * shrunk * Effort.wider(effort));
    covered = Math.max(rank, (int) (NODES_MIN * share));
    setReach();
  }

  private float length(long result) {
    scratch.between.queryStored(Scores.ordinal(result));
    return scratch.between.queryLength();
  }

  private void setReach() {
    CandidatePool pool = scratch.pool;
    if (pool.size() < covered) {
      // With a dot product the gap takes two more reads of vectors.
      if (pool.size() >= rank && metric != Metric.DOT) {
        near = Scores.score(pool.get(rank - 1)) * (1 + MARGINS_NEAR * margin);
      }
      return;
    }
    if (pool.get(rank - 1) != last) {
      last = pool.get(rank - 1);
      gap = Scores.score(last);
      if (metric == Metric.DOT) {
        gap += Math.max(length(last), length(pool.get(0))) * scratch.scorer.queryLength();
      }
    }
    float beyond = Scores.ordered(Scores.score(last) + margin * gap);
    reach = Math.max(beyond, Scores.score(pool.get(covered - 1)));
  }
}
