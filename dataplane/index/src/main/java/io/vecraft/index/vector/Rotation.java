package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * A rotation that spreads what a vector has in few directions over all: four times random signs,
 * then the Walsh-Hadamard transform of as many numbers as fit, in turns from the first and to the
 * last. It is the same for all indexes of a dimension. Safe for concurrent use.
 */
final class Rotation {
  private static final int ROUNDS = 4;
  private static final int PADDING = 64;
  private static final long SEED = 0x9E3779B97F4A7C15L;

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
      for (int round = 0; round < ROUNDS; round++) {
        JavaRotation.round(vector, signs[round], first(round), transformed);
      }
      return;
    }
    Objects.checkFromIndexSize(0, length, vector.length);
    try {
      Function.ROTATE.invokeExact(MemorySegment.ofArray(vector), allSigns, length);
    } catch (Throwable e) {
      throw new IllegalStateException("the native kernel failed", e);
    }
  }
}
