package io.vecraft.bench.data;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Generated vectors: a mixture of Gaussian clusters, each with a covariance of low rank. That is
 * nearer to embeddings than independent coordinates are, which have no structure that a graph could
 * use. The same arguments give the same vectors.
 *
 * @param base vectors to index
 * @param queries vectors to search for, of the same distribution
 */
public record Mixture(float[][] base, float[][] queries) {
  private static final int CLUSTERS = 200;
  private static final int RANK = 12;
  private static final double NOISE = 0.05;

  public static Mixture of(int dimension, int vectors, int queries, long seed) {
    var random = new SplittableRandom(seed);
    Function<SplittableRandom, float[]> distribution = distribution(random, dimension);
    var mixture = new Mixture(new float[vectors][], new float[queries][]);
    Arrays.setAll(mixture.base, _ -> distribution.apply(random));
    Arrays.setAll(mixture.queries, _ -> distribution.apply(random));
    return mixture;
  }

  /** Vectors that are generated from their numbers, for sets beyond memory. Thread-safe. */
  public static IntFunction<float[]> rows(int dimension, long seed) {
    var random = new SplittableRandom(seed);
    Function<SplittableRandom, float[]> distribution = distribution(random, dimension);
    long first = random.nextLong();
    return row -> distribution.apply(new SplittableRandom(first + row));
  }

  private static Function<SplittableRandom, float[]> distribution(
      SplittableRandom random, int dimension) {
    int rank = Math.min(RANK, dimension);
    float[][] centres = new float[CLUSTERS][];
    float[][][] axes = new float[CLUSTERS][rank][];
    for (int c = 0; c < CLUSTERS; c++) {
      centres[c] = gaussian(random, dimension, 1.0);
      Arrays.setAll(axes[c], _ -> gaussian(random, dimension, 1.0 / Math.sqrt(rank)));
    }
    return source -> draw(source, centres, axes, dimension);
  }

  private static float[] draw(
      SplittableRandom random, float[][] centres, float[][][] axes, int dimension) {
    int c = random.nextInt(centres.length);
    float[] v = gaussian(random, dimension, NOISE);
    for (int d = 0; d < dimension; d++) {
      v[d] += centres[c][d];
    }
    for (float[] axis : axes[c]) {
      float weight = (float) random.nextGaussian();
      for (int d = 0; d < dimension; d++) {
        v[d] += weight * axis[d];
      }
    }
    return v;
  }

  private static float[] gaussian(SplittableRandom random, int dimension, double scale) {
    float[] v = new float[dimension];
    for (int d = 0; d < dimension; d++) {
      v[d] = (float) (random.nextGaussian() * scale);
    }
    return v;
  }
}
