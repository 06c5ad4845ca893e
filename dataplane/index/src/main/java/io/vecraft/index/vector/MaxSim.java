package io.vecraft.index.vector;

/**
 * Compares a query of several rows with multivectors: it finds the nearest row for each row of the
 * query. Immutable.
 */
public final class MaxSim {
  private final Metric metric;
  private final float[][] query;
  private final double[] queryNorms;

  /** All rows, here and in {@link #distances}, have one length. */
  public MaxSim(Metric metric, float[][] query) {
    this.metric = metric;
    this.query = query;
    this.queryNorms = norms(query);
  }

  /**
   * For each row of the query, the distance to the nearest of one or more rows.
   *
   * @param progress is run for each row of the query, and throws to end the work
   */
  public float[] distances(float[][] rows, Runnable progress) {
    double[] norms = norms(rows);
    float[] nearest = new float[query.length];
    for (int q = 0; q < query.length; q++) {
      progress.run();
      double least = Double.POSITIVE_INFINITY;
      for (int r = 0; r < rows.length; r++) {
        double distance = distance(query[q], rows[r], queryNorms[q] * norms[r]);
        least = distance < least ? distance : least;
      }
      nearest[q] = (float) least;
    }
    return nearest;
  }

  private double distance(float[] a, float[] b, double norms) {
    return switch (metric) {
      case COSINE -> norms == 0 ? 1 : 1 - Kernels.dot(a, b) / norms;
      case DOT -> -Kernels.dot(a, b);
      case L2 -> {
        // From the norms and the dot product, the distance of near rows would be lost in rounding.
        float squared = 0;
        for (int i = 0; i < a.length; i++) {
          squared += (a[i] - b[i]) * (a[i] - b[i]);
        }
        yield Math.sqrt(squared);
      }
      case L1 -> {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
          sum += Math.abs(a[i] - b[i]);
        }
        yield sum;
      }
    };
  }

  private static double[] norms(float[][] rows) {
    double[] norms = new double[rows.length];
    for (int i = 0; i < rows.length; i++) {
      norms[i] = Math.sqrt(Kernels.dot(rows[i], rows[i]));
    }
    return norms;
  }
}
