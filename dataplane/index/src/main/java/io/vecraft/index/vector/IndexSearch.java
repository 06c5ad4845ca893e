package io.vecraft.index.vector;

/** One search of a {@link VectorIndex}, on scratch space that the caller has borrowed. */
final class IndexSearch {
  private final Scratch scratch;
  private final FloatEncoding exact;
  private final Copies copies;
  private final int size;
  private final float[] query;
  private final int k;
  private final OrdinalFilter filter;

  IndexSearch(
      Scratch scratch,
      FloatEncoding exact,
      Copies copies,
      int size,
      float[] query,
      int k,
      OrdinalFilter filter) {
    this.scratch = scratch;
    this.exact = exact;
    this.copies = copies;
    this.size = size;
    this.query = query;
    this.k = k;
    this.filter = filter;
  }

  /** Walks the graph; {@code wasQuantized} says whether it was ever walked with codes. */
  SearchResult search(int needed, int ef, int effort, WalkLimit limit, boolean wasQuantized) {
    if (!walk(needed, ef, effort, limit)) {
      return result(new long[0], scratch.visited);
    }
    // Vectors that share a node because of their codes have scores of their own.
    boolean rescore = scratch.access.encoding().approximate() || (copies.any() && wasQuantized);
    int rescoredMax = rescore ? GraphHits.nodesMax(k, ef == VectorIndex.EF_AUTO ? effort : 0) : 0;
    return result(GraphHits.of(scratch, query, k, rescoredMax, copies, filter), scratch.visited);
  }

  /** Walks the graph without reading exact values. */
  Estimate estimate(int ef, int effort, WalkLimit limit) {
    long[] hits =
        walk(k, ef, effort, limit)
            ? GraphHits.of(scratch, query, k, /* rescoredMax= */ 0, copies, filter)
            : new long[0];
    float error = 0;
    for (long hit : hits) {
      float score = Scores.score(hit);
      float worst = score + GraphHits.doubt(scratch, hit);
      error = Math.max(error, exact.distance(worst) - exact.distance(score));
    }
    return new Estimate(result(hits, scratch.visited), error);
  }

  SearchResult scan(IntIterator ordinals, boolean byCodes) {
    return scan(ordinals, byCodes, filter, OrdinalFilter.ALL);
  }

  /**
   * A scan of codes for a filter that costs more than a comparison.
   *
   * @param early a cheap test, which the filter implies
   */
  SearchResult scanFilteringLate(IntIterator ordinals, OrdinalFilter early) {
    return scan(ordinals, /* byCodes= */ true, early, filter);
  }

  private SearchResult scan(
      IntIterator ordinals, boolean byCodes, OrdinalFilter early, OrdinalFilter late) {
    boolean coded = byCodes && scratch.access.encoding().approximate();
    var scan = new Scan(coded ? scratch.scorer : scratch.exact, scratch.exact, k, late);
    long[] nearest = scan.run(query, ordinals, early, size);
    return result(nearest, scan.visited());
  }

  /**
   * Collects the nearest nodes in the scratch's pool; false if it gave up.
   *
   * @param needed the results that decide how far a search without {@code ef} goes
   * @param effort its level, for a search without {@code ef}
   */
  private boolean walk(int needed, int ef, int effort, WalkLimit limit) {
    int candidates = Math.max(k, ef);
    boolean refusing = filter != OrdinalFilter.ALL && copies.any();
    OrdinalFilter ofNodes = refusing ? node -> copies.accepts(filter, node) : filter;
    scratch.visited = 0;
    scratch.scorer.query(query);
    long visitMax = SearchCost.visitMax(scratch.access.config().m(), candidates);
    WalkLimit both =
        filter == OrdinalFilter.ALL
            ? WalkLimit.NONE
            : visited -> visited > visitMax || limit.isReached(visited);
    return ef == VectorIndex.EF_AUTO
        ? scratch.access.nearest(scratch, query, size, needed, ofNodes, limit, effort)
        : scratch.access.nearest(scratch, query, size, k, candidates, ofNodes, both);
  }

  private SearchResult result(long[] hits, long visited) {
    int[] ordinals = new int[hits.length];
    float[] distances = new float[hits.length];
    for (int i = 0; i < hits.length; i++) {
      ordinals[i] = Scores.ordinal(hits[i]);
      distances[i] = exact.distance(Scores.score(hits[i]));
    }
    return new SearchResult(ordinals, distances, hits.length, visited);
  }
}
