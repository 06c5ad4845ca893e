package io.vecraft.storage.read;

import io.vecraft.index.vector.Metric;

/**
 * Nearness without the scaling of scores, for rules that add or subtract several: the cosine, the
 * dot product, or the negated distance, which is squared for {@code l2}. Larger is nearer.
 */
public final class Similarity {
  private Similarity() {}

  public static double of(Metric metric, double distance) {
    if (metric == Metric.COSINE) {
      return 1 - distance;
    }
    return metric == Metric.L2 ? -distance * distance : -distance;
  }
}
