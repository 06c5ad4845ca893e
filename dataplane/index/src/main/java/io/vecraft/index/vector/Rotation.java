package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/**
 * A rotation that spreads what a vector has in few directions over all: four times random signs,
 * then the Walsh-Hadamard transform of as many numbers as fit, in turns from the first and to the
 * last. It is the same for all indexes of a dimension. Safe for concurrent use.
 */
final class Rotation {
  private static final int ROUNDS = 4;
  private static final int PADDING = 64;
  private static final long SEED = 0x9E3779B97F4A7C15L;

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

  private final int length;
  private final int transformed;
  private final float[][] signs;
  private final boolean isNative = NativeLibrary.isUsed();

  /** The signs of one round after the other, for the native function. */
  private final MemorySegment allSigns;

  /** A constant, so that the compiler makes a direct call of it. */
  private static final class Function {
    static final MethodHandle ROTATE =
        NativeLibrary.link("vecraft_rotate", FunctionDescriptor.ofVoid(ADDRESS, ADDRESS, JAVA_INT));
  }

  Rotation(int dimension) {
    this.length = length(dimension);
    this.transformed = Integer.highestOneBit(length);
    SplittableRandom random = new SplittableRandom(SEED);
    // With the factor that keeps the length of what is transformed.
    float factor = (float) (1 / Math.sqrt(transformed));
    this.signs = new float[ROUNDS][length];
    float[] all = new float[ROUNDS * length];
    for (int round = 0; round < ROUNDS; round++) {
      int first = first(round);
      for (int i = 0; i < length; i++) {
        float size = i >= first && i < first + transformed ? factor : 1;
        signs[round][i] = random.nextInt(2) == 0 ? size : -size;
      }
      System.arraycopy(signs[round], 0, all, round * length, length);
    }
    this.allSigns = MemorySegment.ofArray(all);
  }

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

  /** Numbers of a rotated vector of {@code dimension} numbers. */
  static int length(int dimension) {
    return (dimension + PADDING - 1) / PADDING * PADDING;
  }

  /** Identifies the signs, which another version of the JDK might draw differently. */
  int fingerprint() {
    return Arrays.deepHashCode(signs);
  }

  private int first(int round) {
    return round % 2 == 0 ? 0 : length - transformed;
  }

  /** Rotates {@link #length} numbers, of which those beyond the dimension are 0. */
  void rotate(float[] vector) {
    if (!isNative) {
      rotateInJava(vector);
      return;
    }
    Objects.checkFromIndexSize(0, length, vector.length);
    try {
      Function.ROTATE.invokeExact(MemorySegment.ofArray(vector), allSigns, length);
    } catch (Throwable e) {
      throw new IllegalStateException("the native kernel failed", e);
    }
  }

  private void rotateInJava(float[] vector) {
    for (int round = 0; round < ROUNDS; round++) {
      float[] sign = signs[round];
      int first = first(round);
      int end = first + transformed;
      multiply(vector, sign, first == 0 ? end : 0, first == 0 ? length : first);
      transformLanes(vector, sign, first, end);
      int half = LANES;
      for (; 2 * half < transformed; half *= 4) {
        transformFours(vector, first, end, half);
      }
      if (half < transformed) {
        transformPairs(vector, first, end, half);
      }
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
