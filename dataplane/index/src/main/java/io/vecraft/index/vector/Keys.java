package io.vecraft.index.vector;

import io.vecraft.index.memory.AllMemory;

/**
 * Hashes and comparisons of rows at addresses, to find equal vectors; see {@link
 * VectorEncoding#key}.
 */
final class Keys {
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  /**
   * Numbers of a direction are hashed as multiples of this part of the largest: coarse, so that
   * rounding moves hardly any of them to another multiple.
   */
  private static final int STEPS = 127;

  /** Relative: the rounding of a multiple, of two lengths and of two products. */
  private static final float TOLERANCE = 0x1p-21f;

  /** Absolute, of a vector of length 1: for numbers so small that they have lost digits. */
  private static final float TOLERANCE_OF_SMALL = 0x1p-30f;

  private Keys() {}

  static long mix(long hash, long value) {
    long mixed = (hash + value) * MULTIPLIER;
    return mixed ^ (mixed >>> 32);
  }

  /** The key of a hash. */
  static int key(long hash) {
    int key = (int) (hash * MULTIPLIER >>> 32);
    return key == 0 ? 1 : key;
  }

  static int ofNumbers(long row, int dimension) {
    long hash = 0;
    for (int i = 0; i < dimension; i++) {
      // Zero has two forms; the sum has one.
      hash = mix(hash, Float.floatToRawIntBits(number(row, i) + 0f));
    }
    return key(hash);
  }

  static boolean sameNumbers(long a, long b, int dimension) {
    for (int i = 0; i < dimension; i++) {
      if (number(a, i) != number(b, i)) {
        return false;
      }
    }
    return true;
  }

  /** The same for a vector and its positive multiples. */
  static int ofDirection(long row, int dimension) {
    float largest = 0;
    for (int i = 0; i < dimension; i++) {
      largest = Math.max(largest, Math.abs(number(row, i)));
    }
    long hash = 0;
    for (int i = 0; i < dimension && largest > 0; i++) {
      hash = mix(hash, (int) (number(row, i) / largest * STEPS + (STEPS + 0.5f)));
    }
    return key(hash);
  }

  /** Whether one vector is a positive multiple of the other, by the inverses of their lengths. */
  static boolean sameDirection(long a, float inverseA, long b, float inverseB, int dimension) {
    for (int i = 0; i < dimension; i++) {
      float x = number(a, i) * inverseA;
      float y = number(b, i) * inverseB;
      if (Math.abs(x - y) > TOLERANCE * Math.abs(x) + TOLERANCE_OF_SMALL) {
        return false;
      }
    }
    return true;
  }

  private static float number(long row, int i) {
    return AllMemory.getFloat(row, (long) i << 2);
  }

  /** A hash of codes, whose number is a multiple of eight. */
  static long ofCodes(long row, int count) {
    long hash = 0;
    for (int i = 0; i < count; i += Long.BYTES) {
      hash = mix(hash, AllMemory.getLong(row, i));
    }
    return hash;
  }

  static boolean sameCodes(long a, long b, int count) {
    for (int i = 0; i < count; i += Long.BYTES) {
      if (AllMemory.getLong(a, i) != AllMemory.getLong(b, i)) {
        return false;
      }
    }
    return true;
  }
}
