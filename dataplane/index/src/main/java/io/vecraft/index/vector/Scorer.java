package io.vecraft.index.vector;

/**
 * Scores stored vectors against one query. A score orders as the metric does, smaller is nearer; it
 * is never NaN. Holds scratch space: one thread at a time.
 */
interface Scorer {
  /** Sets the query; the array is not kept. */
  void query(float[] vector);

  /** Makes a stored vector the query. */
  void queryStored(int ordinal);

  /** The Euclidean length of the query, if the metric is {@link Metric#DOT}. */
  float queryLength();

  /** Writes the scores of the ordinals at {@code from} to {@code to - 1} to the same places. */
  void score(int[] ordinals, int from, int to, float[] into);

  /** The score of one ordinal, the same to the last bit. */
  float score(int ordinal);

  /** The standard deviation of an ordinal's score from its exact one. */
  default float error(int ordinal, float score) {
    return 0;
  }

  /** A bound of that difference, rounding included; see {@link Rq4Encoding} for its own. */
  default float errorMax(int ordinal, float score) {
    return 0;
  }

  /** Starts to load what the score of an ordinal reads. */
  void prefetch(int ordinal, EdgeKernel kernel);

  /** Starts to read from the disk what the scores of a few scattered ordinals need. */
  default void readAhead(int[] ordinals) {}
}
