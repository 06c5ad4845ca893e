package io.vecraft.index.vector;

import java.util.Arrays;

/**
 * The squared lengths of stored vectors, computed when they are first needed. Threads may compute
 * one twice, or lose it when the array grows; they always get the same number.
 */
final class Lengths {
  /** Lengths are uneven if one in a sample is so many times another. */
  private static final float UNEVEN = 1.1f;

  private static final int SAMPLES = 8;

  private final FloatEncoding exact;

  /** By ordinal; 0 where it is not known. */
  private volatile float[] known = {};

  Lengths(FloatEncoding exact) {
    this.exact = exact;
  }

  /** Reads lengths for one thread at a time. */
  final class Reader {
    private final Scorer scorer = exact.scorer();

    /** Above 0, also for a vector of zeros. */
    float squared(int ordinal) {
      float[] all = known;
      if (ordinal >= all.length) {
        all = grow(ordinal);
      }
      if (all[ordinal] == 0) {
        all[ordinal] = compute(ordinal);
      }
      return all[ordinal];
    }

    /** Whether a vector and some of those before it differ much in length. */
    boolean areUneven(int ordinal) {
      float shortest = Float.MAX_VALUE;
      float longest = 0;
      for (int i = 1; i <= SAMPLES; i++) {
        float squared = compute((int) ((long) ordinal * i / SAMPLES));
        shortest = Math.min(shortest, squared);
        longest = Math.max(longest, squared);
      }
      return longest > UNEVEN * UNEVEN * shortest;
    }

    private float compute(int ordinal) {
      scorer.queryStored(ordinal);
      return Math.max(Float.MIN_NORMAL, -scorer.score(ordinal));
    }
  }

  private synchronized float[] grow(int ordinal) {
    if (ordinal >= known.length) {
      known = Arrays.copyOf(known, ordinal + ordinal / 2 + 1);
    }
    return known;
  }
}
