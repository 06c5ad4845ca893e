package io.vecraft.index.vector;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/** The rounds of a {@link Rotation} for every platform, with the Vector API. */
final class JavaRotation {
  private static final VectorSpecies<Float> FLOATS = FloatVector.SPECIES_PREFERRED;
  private static final int LANES = FLOATS.length();

  // Lanes and their partners in each step of the transform within one vector.
  private static final VectorShuffle<Float> SWAP_1 = partners(1);
  private static final VectorShuffle<Float> SWAP_2 = partners(2);
  private static final VectorShuffle<Float> SWAP_4 = partners(4);
  private static final VectorShuffle<Float> SWAP_8 = partners(8);
  private static final float[] SIGNS_1 = signsOf(1);
  private static final float[] SIGNS_2 = signsOf(2);
  private static final float[] SIGNS_4 = signsOf(4);
  private static final float[] SIGNS_8 = signsOf(8);

  private JavaRotation() {}

  private static VectorShuffle<Float> partners(int distance) {
    return VectorShuffle.fromOp(FLOATS, i -> (i ^ distance) & (LANES - 1));
  }

  private static float[] signsOf(int distance) {
    float[] signs = new float[LANES];
    for (int i = 0; i < LANES; i++) {
      signs[i] = (i & distance) == 0 ? 1 : -1;
    }
    return signs;
  }

  /** Multiplies all numbers by their signs, and transforms so many from {@code first} on. */
  static void round(float[] vector, float[] sign, int first, int transformed) {
    int end = first + transformed;
    multiply(vector, sign, first == 0 ? end : 0, first == 0 ? sign.length : first);
    transformLanes(vector, sign, first, end);
    int half = LANES;
    for (; 2 * half < transformed; half *= 4) {
      transformFours(vector, first, end, half);
    }
    if (half < transformed) {
      transformPairs(vector, first, end, half);
    }
  }

  private static void multiply(float[] vector, float[] sign, int first, int end) {
    for (int i = first; i < end; i += LANES) {
      FloatVector.fromArray(FLOATS, vector, i)
          .mul(FloatVector.fromArray(FLOATS, sign, i))
          .intoArray(vector, i);
    }
  }

  private static void transformLanes(float[] vector, float[] sign, int first, int end) {
    for (int i = first; i < end; i += LANES) {
      FloatVector x =
          FloatVector.fromArray(FLOATS, vector, i).mul(FloatVector.fromArray(FLOATS, sign, i));
      x = x.fma(FloatVector.fromArray(FLOATS, SIGNS_1, 0), x.rearrange(SWAP_1));
      x = x.fma(FloatVector.fromArray(FLOATS, SIGNS_2, 0), x.rearrange(SWAP_2));
      if (LANES > 4) {
        x = x.fma(FloatVector.fromArray(FLOATS, SIGNS_4, 0), x.rearrange(SWAP_4));
      }
      if (LANES > 8) {
        x = x.fma(FloatVector.fromArray(FLOATS, SIGNS_8, 0), x.rearrange(SWAP_8));
      }
      x.intoArray(vector, i);
    }
  }

  /** Two steps of {@link #transformPairs} with one pass over the memory. */
  private static void transformFours(float[] vector, int first, int end, int half) {
    for (int four = 0; four < (end - first) / 4; four += LANES) {
      int i = first + four + 3 * (four & -half);
      FloatVector a = FloatVector.fromArray(FLOATS, vector, i);
      FloatVector b = FloatVector.fromArray(FLOATS, vector, i + half);
      FloatVector c = FloatVector.fromArray(FLOATS, vector, i + 2 * half);
      FloatVector d = FloatVector.fromArray(FLOATS, vector, i + 3 * half);
      FloatVector lowSum = a.add(b);
      FloatVector lowDifference = a.sub(b);
      FloatVector highSum = c.add(d);
      FloatVector highDifference = c.sub(d);
      lowSum.add(highSum).intoArray(vector, i);
      lowDifference.add(highDifference).intoArray(vector, i + half);
      lowSum.sub(highSum).intoArray(vector, i + 2 * half);
      lowDifference.sub(highDifference).intoArray(vector, i + 3 * half);
    }
  }

  private static void transformPairs(float[] vector, int first, int end, int half) {
    // One loop: the compiler prepares each for many turns, and inner ones would have few.
    for (int pair = 0; pair < (end - first) / 2; pair += LANES) {
      int i = first + pair + (pair & -half);
      FloatVector a = FloatVector.fromArray(FLOATS, vector, i);
      FloatVector b = FloatVector.fromArray(FLOATS, vector, i + half);
      a.add(b).intoArray(vector, i);
      a.sub(b).intoArray(vector, i + half);
    }
  }
}
