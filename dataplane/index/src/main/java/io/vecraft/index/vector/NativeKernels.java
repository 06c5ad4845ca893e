package io.vecraft.index.vector;

import static java.lang.foreign.MemorySegment.ofArray;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.util.Objects;

/**
 * The functions of {@code row_kernel.c} in the {@link NativeLibrary}, for {@link Kernels}, which
 * checks the rows. The library checks nothing, so the bounds of arrays are checked here.
 */
final class NativeKernels {
  /** What is computed. */
  enum Kind {
    PRODUCT(0),
    SQUARED_DISTANCE(1),
    ABSOLUTE_DISTANCE(2);

    /** As in {@code rows.h}. */
    private final int code;

    Kind(int code) {
      this.code = code;
    }
  }

  // Linking takes milliseconds, so each function has a class that links it at its first call.

  private static final class Rows {
    static final MethodHandle CALL =
        NativeLibrary.link(
            "vecraft_rows",
            FunctionDescriptor.ofVoid(
                JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS));
  }

  private static final class Row {
    static final MethodHandle CALL =
        NativeLibrary.link(
            "vecraft_row",
            FunctionDescriptor.of(JAVA_FLOAT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_LONG));
  }

  private static final class Dot {
    static final MethodHandle CALL =
        NativeLibrary.link(
            "vecraft_dot", FunctionDescriptor.of(JAVA_FLOAT, JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));
  }

  private static final class Sum {
    static final MethodHandle CALL =
        NativeLibrary.link(
            "vecraft_sum", FunctionDescriptor.of(JAVA_FLOAT, JAVA_INT, ADDRESS, JAVA_INT));
  }

  private static final class Copy {
    static final MethodHandle CALL =
        NativeLibrary.link(
            "vecraft_copy",
            FunctionDescriptor.ofVoid(JAVA_INT, JAVA_LONG, JAVA_FLOAT, ADDRESS, JAVA_INT));
  }

  private NativeKernels() {}

  static void rows(
      Kind kind, int lanes, float[] query, long[] rows, int from, int to, float[] into) {
    Objects.checkFromToIndex(from, to, Math.min(rows.length, into.length));
    int length = paddedLength(query);
    try {
      Rows.CALL.invokeExact(
          kind.code, lanes, ofArray(query), length, ofArray(rows), from, to, ofArray(into));
    } catch (Throwable e) {
      throw failed(e);
    }
  }

  static float row(Kind kind, int lanes, float[] query, long row) {
    int length = paddedLength(query);
    try {
      return (float) Row.CALL.invokeExact(kind.code, lanes, ofArray(query), length, row);
    } catch (Throwable e) {
      throw failed(e);
    }
  }

  /** The product of the first numbers, which are a multiple of the lanes. */
  static float dot(int lanes, float[] a, float[] b, int length) {
    Objects.checkFromToIndex(0, length, Math.min(a.length, b.length) & -lanes);
    try {
      return (float) Dot.CALL.invokeExact(lanes, ofArray(a), ofArray(b), length);
    } catch (Throwable e) {
      throw failed(e);
    }
  }

  static float sum(int lanes, float[] numbers) {
    int length = paddedLength(numbers);
    try {
      return (float) Sum.CALL.invokeExact(lanes, ofArray(numbers), length);
    } catch (Throwable e) {
      throw failed(e);
    }
  }

  static void copy(boolean ofCodes, long row, float factor, float[] into) {
    int length = paddedLength(into);
    try {
      Copy.CALL.invokeExact(ofCodes ? 1 : 0, row, factor, ofArray(into), length);
    } catch (Throwable e) {
      throw failed(e);
    }
  }

  private static int paddedLength(float[] numbers) {
    if (Kernels.padded(numbers.length) != numbers.length) {
      throw new IllegalArgumentException("numbers: " + numbers.length + " are not padded");
    }
    return numbers.length;
  }

  static IllegalStateException failed(Throwable cause) {
    return new IllegalStateException("the native kernel failed", cause);
  }
}
