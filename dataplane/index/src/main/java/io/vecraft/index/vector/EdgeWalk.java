package io.vecraft.index.vector;

import java.util.Arrays;

/**
 * Searches with {@link EdgeCodes} (after Gou et al., "SymphonyQG", SIGMOD 2025).
 *
 * <ol>
 *   <li>Nodes wait in a {@link Beam} in the order of their estimates.
 *   <li>A step compares one vector, that of the nearest, and adds it to the results if the filter
 *       accepts it. Unless it is far beyond the results, its edge codes are fetched, and its
 *       neighbours are offered to the beam during the next step.
 *   <li>The walk ends early when the nearest estimate is beyond the k-th result by a margin that
 *       grows with {@code ef}.
 *   <li>If the beam runs out and the filter has refused too much of it, it is widened, and the
 *       neighbours of all visited nodes are offered again.
 * </ol>
 *
 * Scratch space of one thread at a time.
 */
final class EdgeWalk {
  /**
   * Estimates are kept for more nodes than are wanted, so that as much is found as by a walk that
   * compares every neighbour: for this many times more, divided by the root of the dimension as
   * their errors are, and a few.
   */
  private static final double WIDTH_FACTOR = 8;

  private static final int WIDTH_EXTRA = 6;

  /** A beam is not widened by less than this factor. */
  private static final double GROWTH_MIN = 1.15;

  /**
   * The margin, as a share of a result's {@link EdgeQuery#gap}: this for each candidate of the
   * search, and a few errors of an estimate, which shrink with the root of the dimension.
   */
  private static final double MARGIN_PER_CANDIDATE = 0.0015;

  private static final double MARGIN_OF_ERRORS = 2;

  /** A node whose score is beyond the margin by this further share is not expanded. */
  private static final float MARGIN_OF_EXPANSION = 0.05f;

  private final Graph graph;
  private final EdgeCodes codes;
  private final Scratch scratch;
  private final EdgeQuery query;
  private final Beam beam = new Beam();

  /** The error of estimates is in proportion to this. */
  private final double error;

  /** The nodes that this walk has compared, as entries of {@link Scores}. */
  private long[] visited = new long[128];

  private int steps;
  private int accepted;

  /** The node whose vector has been prefetched, because it is likely to be compared next. */
  private int expected;

  /** Estimates beyond it are of no use to the search; infinite until that has its results. */
  private float reach;

  EdgeWalk(Graph graph, EdgeCodes codes, Scratch scratch) {
    this.graph = graph;
    this.codes = codes;
    this.scratch = scratch;
    this.query = new EdgeQuery(codes);
    this.error = query.error();
  }

  /**
   * Collects in the pool what is nearest to the query, as {@link GraphWalk#nearest} does.
   *
   * @return false if that has to do it: for queries that estimates do not suit, where the beam
   *     would be too wide, and where fewer than {@code k} are found; also at the limit
   */
  boolean nearest(
      float[] vector, int start, int size, int k, int ef, OrdinalFilter filter, WalkLimit limit) {
    scratch.newWalk(size);
    if (!query.set(vector) || !begin(start, width(ef))) {
      return false;
    }
    offerScored(scratch.starts);
    clearResults(k);
    float margin = (float) (MARGIN_OF_ERRORS * error + MARGIN_PER_CANDIDATE * ef);
    // Some steps beyond the first results lead out of a cluster that is not the nearest.
    int stepsMin = (k + ef) / 2;
    while (true) {
      spread(filter, k, stepsMin, margin);
      double share = (accepted + 0.5) / (steps + 0.5);
      // As the pool does: where most is refused, the walk is long enough with fewer accepted.
      double wanted = Math.max(width(k), width(ef) * Math.min(1, 2 * share)) / share;
      if (beam.peek() >= 0 || beam.bound() >= reach || wanted < GROWTH_MIN * beam.width()) {
        return isReliable(k);
      }
      if (wanted > Beam.WIDTH_MAX || limit.isReached(scratch.visited)) {
        return false;
      }
      widen((int) wanted);
    }
  }

  /** Runs a {@link ReachWalk}, with estimates if they suit the query. */
  boolean nearestInReach(
      float[] vector, int start, int size, int k, OrdinalFilter filter, WalkLimit limit) {
    if (query.set(vector) && query.tellsApart(start, scratch.scorer.score(start))) {
      boolean ended = scratch.reachWalk.nearest(query, start, size, k, filter, limit);
      if (!ended || isReliable(k)) {
        return ended;
      }
    }
    return scratch.reachWalk.nearest(null, start, size, k, filter, limit);
  }

  /**
   * Collects in the empty pool the candidates for the neighbours of a node, whose vector is the
   * query of the scorer.
   *
   * @param others further nodes to start from
   * @param links that the node is to get
   * @return false if a walk without codes has to do it
   */
  boolean candidates(int ordinal, int start, int[] others, int size, int links, int ef) {
    scratch.newWalk(size);
    scratch.see(ordinal);
    if (start == ordinal || !query.setStored(ordinal) || !begin(start, ef)) {
      return false;
    }
    offerScored(others);
    spread(OrdinalFilter.ALL, links, Integer.MAX_VALUE, Float.POSITIVE_INFINITY);
    return isReliable(links);
  }

  EdgeKernel kernel() {
    return query.kernel;
  }

  /** The nearest node that the last successful walk compared, accepted or not. */
  int nearestVisited() {
    long nearest = visited[0];
    for (int i = 1; i < steps; i++) {
      nearest = Math.min(nearest, visited[i]);
    }
    return Scores.ordinal(nearest);
  }

  /** Fills the pool again as the last successful search left it. */
  void restoreResults(int k) {
    clearResults(k);
    for (int i = 0; i < steps; i++) {
      if ((visited[i] & Scores.ACCEPTED) != 0) {
        scratch.pool.addResult(Scores.score(visited[i]), Scores.ordinal(visited[i]));
      }
    }
  }

  private void clearResults(int k) {
    boolean coarse = scratch.access.encoding() instanceof Rq4Encoding;
    int kept = coarse ? GraphHits.nodesMax(k, 0) : GraphHits.nodesFor(k);
    scratch.pool.reset(kept, kept, 0);
  }

  private void offerScored(int[] nodes) {
    for (int node : nodes) {
      beam.offer(LevelWalk.score(scratch, node), node);
    }
  }

  private int width(int candidates) {
    return (int) ((1 + WIDTH_FACTOR * error) * candidates + WIDTH_EXTRA);
  }

  private boolean begin(int start, int width) {
    if (width > Beam.WIDTH_MAX || !query.tellsApart(start, scratch.scorer.score(start))) {
      return false;
    }
    steps = 0;
    accepted = 0;
    reach = Float.POSITIVE_INFINITY;
    beam.reset(width);
    beam.offer(Float.MAX_VALUE, start);
    return true;
  }

  /** Whether there are so many results, and estimates are fine enough at their distance. */
  private boolean isReliable(int results) {
    CandidatePool pool = scratch.pool;
    if (pool.size() < results) {
      return false;
    }
    // Not the first, which may be the query itself.
    long entry = pool.get(Math.min(pool.size() - 1, results));
    return query.tellsApart(pool.ordinal(entry), Scores.score(entry));
  }

  /** Visits nodes until the beam has none left, or none within reach of the k-th result. */
  private void spread(OrdinalFilter filter, int k, int stepsMin, float margin) {
    expected = -1;
    // The node whose edge codes are being fetched. Its neighbours are offered one step later.
    int loading = -1;
    float loadingScore = 0;
    while (loading >= 0 || hasNext(stepsMin)) {
      int node = hasNext(stepsMin) ? beam.peek() : -1;
      float score = node < 0 ? 0 : visit(node, filter);
      if (node >= 0 && scratch.pool.size() >= k && margin < Float.POSITIVE_INFINITY) {
        long last = scratch.pool.get(k - 1);
        reach = reach(last, margin);
        if (steps > stepsMin && score > reach(last, margin + MARGIN_OF_EXPANSION)) {
          continue;
        }
      }
      query.prefetchFirstHalf(node);
      if (loading >= 0) {
        offerNeighbours(loading, loadingScore);
      }
      query.prefetchSecondHalf(node);
      loading = node;
      loadingScore = score;
    }
  }

  private boolean hasNext(int stepsMin) {
    return beam.peek() >= 0 && !(steps >= stepsMin && beam.peekEstimate() > reach);
  }

  /** Takes the nearest node from the beam, compares it, and returns its score. */
  private float visit(int node, OrdinalFilter filter) {
    Scorer scorer = scratch.scorer;
    if (node != expected) {
      scorer.prefetch(node, query.kernel);
    }
    beam.expand();
    scratch.see(node);
    expected = beam.peek();
    if (expected >= 0) {
      scorer.prefetch(expected, query.kernel);
    }
    // While the node's memory arrives.
    boolean accepts = filter.accepts(node);
    float score = scorer.score(node);
    record(node, score, accepts);
    return score;
  }

  private float reach(long result, float margin) {
    float score = Scores.score(result);
    return Scores.ordered(score + margin * query.gap(scratch.pool.ordinal(result), score));
  }

  private void record(int node, float score, boolean accepts) {
    if (steps == visited.length) {
      visited = Arrays.copyOf(visited, 2 * steps);
    }
    visited[steps++] = Scores.pack(score, node, accepts ? Scores.ACCEPTED : 0);
    scratch.visited++;
    if (accepts) {
      accepted++;
      scratch.pool.addResult(score, node);
    }
  }

  private void widen(int width) {
    beam.widen(width);
    // The last ones are near the query: the beam is soon too good for most others.
    for (int i = steps - 1; i >= 0; i--) {
      offerNeighbours(Scores.ordinal(visited[i]), Scores.score(visited[i]));
    }
  }

  private void offerNeighbours(int node, float score) {
    long row = codes.row(node);
    if (!EdgeCodes.isComplete(row)) {
      offerLinks(node, 0);
      return;
    }
    for (int block = 0; block < codes.blocks(); block++) {
      int slots = query.estimate(row, block, score, Math.min(reach, beam.bound()));
      query.kernel.offer(codes.block(row, block), slots, scratch.marks(), beam);
    }
    EdgeCodes.acquireNeighbours();
    int firstUncoded = scratch.access.firstUncodedLink();
    if (firstUncoded != GraphAccess.ALL_CODED) {
      offerLinks(node, firstUncoded);
    }
  }

  /** Offers the links of a node from an ordinal on, which lack codes, with their scores. */
  private void offerLinks(int node, int first) {
    int count = graph.links(0, node, scratch.links);
    for (int i = 0; i < count; i++) {
      int link = scratch.links[i];
      if (link >= first && !scratch.seen(link)) {
        scratch.visited++;
        beam.offer(scratch.scorer.score(link), link);
      }
    }
  }
}
