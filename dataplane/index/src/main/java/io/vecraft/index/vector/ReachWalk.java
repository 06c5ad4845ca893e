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

  /** Whether the margin has begun to shrink. */
  private boolean isLong;

  private int covered;
  private float reach;

  /** The node whose vector has been prefetched, because it is likely to be compared next. */
  private int expected;

  /** The node whose edge codes are being fetched, or -1. It is expanded one step later. */
  private int loading;

  private float loadingScore;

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
        visit(query, node, filter);
      }
    }
    return true;
  }

  private boolean hasNodeInReach(@Nullable EdgeQuery query) {
    if (query != null && loading >= 0 && !frontier.hasWithin(reach)) {
      expandLoading(query);
      loading = -1;
    }
    return frontier.hasWithin(reach);
  }

  private void begin(int size, int k) {
    rank = Math.max(k, RANK_MIN);
    steps = 0;
    asked = 0;
    accepted = 0;
    covered = Math.max(rank, NODES_MIN);
    reach = Float.POSITIVE_INFINITY;
    last = 0;
    expected = -1;
    loading = -1;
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

  /**
   * Compares the nearest node of the frontier. Its edge codes are several times as large as its
   * vector's codes, so they are read only if its score is in reach as its estimate was. A long walk
   * reads them anyway: its margin is too small to do without the nodes just beyond it.
   */
  private void visit(EdgeQuery query, int node, OrdinalFilter filter) {
    Scorer scorer = scratch.scorer;
    if (node != expected) {
      scorer.prefetch(node, query.kernel);
    }
    // All this while the node's memory arrives.
    boolean isNew = scratch.see(node) == 1;
    do {
      frontier.removeFirst();
    } while (!frontier.isEmpty() && scratch.seen(Scores.ordinal(frontier.first())));
    expected = frontier.isEmpty() ? node : Scores.ordinal(frontier.first());
    scorer.prefetch(expected, query.kernel);
    if (!isNew) {
      // A second entry of the node was behind one that the frontier has dropped.
      return;
    }
    boolean accepts = filter.accepts(node);
    float score = LevelWalk.score(scratch, node);
    record(node, score, accepts);
    if (score > reach && !isLong) {
      return;
    }
    query.prefetchFirstHalf(node);
    if (loading >= 0) {
      expandLoading(query);
    }
    query.prefetchSecondHalf(node);
    loading = node;
    loadingScore = score;
  }

  private void expandLoading(EdgeQuery query) {
    long row = query.codes.row(loading);
    int firstUncoded = 0;
    if (EdgeCodes.isComplete(row)) {
      for (int block = 0; block < query.codes.blocks(); block++) {
        int slots = query.estimate(row, block, loadingScore, reach);
        frontier.addUnseen(query.codes.block(row, block), slots, query.estimates, scratch.marks());
      }
      EdgeCodes.acquireNeighbours();
      firstUncoded = scratch.access.firstUncodedLink();
    }
    int count = firstUncoded == GraphAccess.ALL_CODED ? 0 : graph.links(0, loading, scratch.links);
    for (int i = 0; i < count; i++) {
      int link = scratch.links[i];
      if (link >= firstUncoded && !scratch.seen(link)) {
        frontier.add(LevelWalk.score(scratch, link), link);
      }
    }
  }

  private void offer(int node, float estimate) {
    if (!scratch.seen(node)) {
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
    isLong = steps > full;
    double shrunk = isLong ? Math.pow(full / steps, shrinking) : 1;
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
    frontier.limit(reach);
  }
}
