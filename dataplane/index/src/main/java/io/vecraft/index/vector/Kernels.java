package io.vecraft.index.vector;

import io.vecraft.index.memory.AllMemory;
import io.vecraft.index.vector.NativeKernels.Kind;

/**
 * Distances of a query to rows outside the heap, by {@link NativeKernels} where there are some and
 * by {@link JavaKernels} otherwise. With the same number of lanes both compute the same bits.
 *
 * <p>Rows come as addresses, checked by {@link io.vecraft.index.memory.RowStore#addresses} once
 * each. Rows and queries are padded with zeros to {@link #padded} numbers, so there are no
 * remainders. With assertions on, each method checks its rows for the length of the array.
 */
final class Kernels {
  private static final boolean NATIVE = NativeLibrary.AVAILABLE;

  static {
    if (!NATIVE) {
      VectorModule.load();
    }
  }

  /**
   * Sums are kept in so many lanes, which decides the last bit of a result. The native kernel has
   * as many as the JVM's vectors on x86-64. With NEON it has eight, and the JVM has four.
   */
  static final int LANES = NATIVE ? (NativeLibrary.WIDE ? 16 : 8) : JavaKernels.LANES;

  /** Rows are padded to this many numbers: no vector unit that is supported has more lanes. */
  private static final int PADDING = 16;

  private Kernels() {}

  /** Numbers of a row of {@code dimension} numbers with its padding. */
  static int padded(int dimension) {
    return (dimension + PADDING - 1) & -PADDING;
  }

  /** The dot product of the numbers that both have. */
  static float dot(float[] a, float[] b) {
    int length = Math.min(a.length, b.length);
    int whole = length & -LANES;
    float result = NATIVE ? NativeKernels.dot(LANES, a, b, whole) : JavaKernels.dot(a, b, whole);
    for (int j = whole; j < length; j++) {
      result += a[j] * b[j];
    }
    return result;
  }

  /** The sum of padded numbers. */
  static float sum(float[] padded) {
    return NATIVE ? NativeKernels.sum(LANES, padded) : JavaKernels.sum(padded);
  }

  /** The dot products of {@code query} with float rows at the addresses. */
  static void dot(float[] query, long[] rows, int from, int to, float[] into) {
    AllMemory.checkRows(rows, from, to, query.length * Float.BYTES);
    if (NATIVE) {
      NativeKernels.rows(Kind.PRODUCT, LANES, query, rows, from, to, into);
    } else {
      JavaKernels.dot(query, rows, from, to, into);
    }
  }

  /** The squared Euclidean distances of {@code query} to float rows at the addresses. */
  static void squaredDistance(float[] query, long[] rows, int from, int to, float[] into) {
    AllMemory.checkRows(rows, from, to, query.length * Float.BYTES);
    if (NATIVE) {
      NativeKernels.rows(Kind.SQUARED_DISTANCE, LANES, query, rows, from, to, into);
    } else {
      JavaKernels.squaredDistance(query, rows, from, to, into);
    }
  }

  /** The sums of the absolute differences of {@code query} and float rows at the addresses. */
  static void absoluteDistance(float[] query, long[] rows, int from, int to, float[] into) {
    AllMemory.checkRows(rows, from, to, query.length * Float.BYTES);
    if (NATIVE) {
      NativeKernels.rows(Kind.ABSOLUTE_DISTANCE, LANES, query, rows, from, to, into);
    } else {
      for (int i = from; i < to; i++) {
        into[i] = JavaKernels.absoluteDistanceOne(query, rows[i]);
      }
    }
  }

  // One row alone, added in the same order: few instructions, beside which others can run.

  static float dotOne(float[] query, long row) {
    AllMemory.check(row, 0, query.length * Float.BYTES);
    return NATIVE
        ? NativeKernels.row(Kind.PRODUCT, LANES, query, row)
        : JavaKernels.dotOne(query, row);
  }

  static float squaredDistanceOne(float[] query, long row) {
    AllMemory.check(row, 0, query.length * Float.BYTES);
    return NATIVE
        ? NativeKernels.row(Kind.SQUARED_DISTANCE, LANES, query, row)
        : JavaKernels.squaredDistanceOne(query, row);
  }

  static float absoluteDistanceOne(float[] query, long row) {
    AllMemory.check(row, 0, query.length * Float.BYTES);
    return NATIVE
        ? NativeKernels.row(Kind.ABSOLUTE_DISTANCE, LANES, query, row)
        : JavaKernels.absoluteDistanceOne(query, row);
  }

  /** The numbers of one float row, each times {@code factor}. */
  static void scaleRow(long row, float factor, float[] into) {
    AllMemory.check(row, 0, into.length * Float.BYTES);
    if (NATIVE) {
      NativeKernels.copy(/* ofCodes= */ false, row, factor, into);
    } else {
      JavaKernels.scaleRow(row, factor, into);
    }
  }

  /** The codes of one row as floats. */
  static void widenRow(long row, float[] into) {
    AllMemory.check(row, 0, into.length);
    if (NATIVE) {
      NativeKernels.copy(/* ofCodes= */ true, row, 1, into);
    } else {
      JavaKernels.widenRow(row, into);
    }
  }
}
