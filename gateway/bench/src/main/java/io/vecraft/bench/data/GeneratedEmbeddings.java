package io.vecraft.bench.data;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Unit vectors that resemble sentence embeddings, generated from their numbers. Each is one of many
 * centres plus noise. The centres form a tree of topics, and the variance falls from each dimension
 * to the next. The constants imitate the first 128 principal components of MiniLM's embeddings.
 * Thread-safe.
 */
public final class GeneratedEmbeddings {
  private static final int CENTRES_MAX = 60_000;

  /** Long vectors get fewer centres, so that these stay small in the heap. */
  private static final int CENTRE_NUMBERS_MAX = 32 << 20;

  private static final int ROOTS = 16;
  private static final int CHILDREN = 12;
  private static final double LIKENESS_MIN = 0.65;
  private static final double LIKENESS_MAX = 0.95;
  private static final double NOISE = 0.55;

  /** The noise of a vector is the sum of two runs of a table, which is far cheaper than drawing. */
  private static final int RUNS = 1 << 20;

  private final float[][] centres;
  private final float[] deviations;
  private final float[] noise;
  private final long first;

  public GeneratedEmbeddings(int dimension, long seed) {
    var random = new SplittableRandom(seed);
    deviations = new float[dimension];
    for (int d = 0; d < dimension; d++) {
      deviations[d] = (float) Math.pow(d + 6, -0.45);
    }
    centres = new float[Math.clamp(CENTRE_NUMBERS_MAX / dimension, 1, CENTRES_MAX)][dimension];
    for (int c = 0; c < centres.length; c++) {
      double likeness = c < ROOTS ? 0 : random.nextDouble(LIKENESS_MIN, LIKENESS_MAX);
      double rest = Math.sqrt(1 - likeness * likeness);
      float[] parent = centres[Math.max(0, c - ROOTS) / CHILDREN];
      for (int d = 0; d < dimension; d++) {
        centres[c][d] = (float) (likeness * parent[d] + rest * random.nextGaussian());
      }
    }
    noise = new float[RUNS + dimension];
    for (int i = 0; i < noise.length; i++) {
      noise[i] = (float) (random.nextGaussian() * NOISE / Math.sqrt(2));
    }
    first = random.nextLong();
  }

  public int dimension() {
    return deviations.length;
  }

  /** The same number always gives the same vector. Queries have negative numbers. */
  public float[] vector(long number) {
    var random = new SplittableRandom(first + number);
    float[] vector = Arrays.copyOf(centres[random.nextInt(centres.length)], dimension());
    int one = random.nextInt(RUNS);
    int other = random.nextInt(RUNS);
    float squares = 0;
    for (int d = 0; d < vector.length; d++) {
      vector[d] = (vector[d] + noise[one + d] + noise[other + d]) * deviations[d];
      squares += vector[d] * vector[d];
    }
    float scale = (float) (1 / Math.sqrt(squares));
    for (int d = 0; d < vector.length; d++) {
      vector[d] *= scale;
    }
    return vector;
  }
}
