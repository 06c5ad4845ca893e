package io.vecraft.index.vector;

/**
 * One probe of an {@link Effort}: a node as the query, and its true nearest vectors. They are found
 * by a scan in slices, so that no step takes longer in a larger index. One thread at a time.
 *
 * <p>Invariant: {@link #nearest} are the nearest of the vectors below {@link #scanned}, apart from
 * the few that were linked or have ended since their slice.
 */
final class Probe {
  /** The vectors that one step scans. */
  static final int SLICE = 1 << 14;

  private final IndexParts parts;
  private final int node;
  private final int k;
  private final float[] query;
  private final OrdinalFilter others;
  private SearchResult nearest = new SearchResult(new int[0], new float[0], 0, 0);
  private int scanned;

  /**
   * @param current accepts the vectors that searches of the present may find
   */
  Probe(IndexParts parts, int dimension, int node, int k, OrdinalFilter current) {
    this.parts = parts;
    this.node = node;
    this.k = k;
    this.query = new float[dimension];
    this.others =
        ordinal -> ordinal != node && parts.graph().isLinked(ordinal) && current.accepts(ordinal);
    parts.exact().read(node, query);
  }

  /** Scans the next slice; returns whether that was the last of so many vectors. */
  boolean scanNext(Scratch scratch, int size) {
    int end = Math.clamp(size, scanned, scanned + SLICE);
    // The nearest so far come first, so that few others are compared exactly.
    IntIterator ordinals = IntIterator.of(nearest.ordinals()).then(IntIterator.range(scanned, end));
    nearest = search(scratch, end).scanFilteringLate(ordinals, parts.graph()::isLinked);
    scanned = end;
    return end >= size;
  }

  /** What the last step has found, and how many vectors it has compared. */
  SearchResult nearest() {
    return nearest;
  }

  /** How many of the nearest vectors a walk misses on a level, while the node is hidden. */
  int missed(Scratch scratch, int level) {
    float[] distances = nearest.distances();
    int lacking = distances.length;
    scratch.hide(node);
    IndexSearch search = search(scratch, scanned);
    for (float distance :
        search.search(k, VectorIndex.EF_AUTO, level, WalkLimit.NONE, true).distances()) {
      lacking -= lacking > 0 && distance <= distances[distances.length - 1] ? 1 : 0;
    }
    return lacking;
  }

  private IndexSearch search(Scratch scratch, int size) {
    return new IndexSearch(scratch, parts.exact(), parts.copies(), size, query, k, others);
  }
}
