package io.vecraft.index.vector;

import static java.lang.foreign.MemorySegment.ofArray;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vecraft.index.memory.AllMemory;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.util.Objects;

/**
 * Products of a query with rows of signed bytes. The query is rounded to 16 bits, which errs far
 * less than the bytes do and takes half the instructions of floats. {@code code_kernel.c} and Java
 * compute the same bits. Scratch space of one thread at a time.
 */
final class CodeKernel {
  /** So many products have a sum that fits an int. Those sums are added as floats, in order. */
  static final int PIECE = 512;

  /** Smaller numbers would need a factor that overflows. */
  private static final float LARGEST_MIN = 0x1p-110f;

  private final boolean isNative = NativeLibrary.isUsed();
  private final short[] query;

  /** The Vector API has no product of shorts that widens. */
  private final int[] queryInJava;

  /** Constants, so that the compiler makes direct calls of them. */
  private static final class Functions {
    static final MethodHandle ROUND =
        NativeLibrary.link(
            "vecraft_round", FunctionDescriptor.of(JAVA_FLOAT, ADDRESS, JAVA_INT, ADDRESS));
    static final MethodHandle PRODUCT =
        NativeLibrary.link(
            "vecraft_code_product",
            FunctionDescriptor.of(JAVA_FLOAT, ADDRESS, JAVA_INT, JAVA_LONG));
    static final MethodHandle PRODUCTS =
        NativeLibrary.link(
            "vecraft_code_products",
            FunctionDescriptor.ofVoid(ADDRESS, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS));
  }

  /** A kernel for rows of so many numbers and their padding. */
  CodeKernel(int dimension) {
    this.query = new short[Kernels.padded(dimension)];
    this.queryInJava = new int[isNative ? 0 : query.length];
  }

  /**
   * Rounds padded numbers to be the query.
   *
   * @return the unit of the query and of its products; NaN if a number is not finite
   */
  float query(float[] numbers) {
    Objects.checkFromIndexSize(0, query.length, numbers.length);
    if (!isNative) {
      return round(numbers);
    }
    try {
      return (float) Functions.ROUND.invokeExact(ofArray(numbers), query.length, ofArray(query));
    } catch (Throwable e) {
      throw NativeKernels.failed(e);
    }
  }

  private float round(float[] numbers) {
    // The bits of magnitudes have their order, with infinity and NaN last.
    int most = Float.floatToRawIntBits(LARGEST_MIN);
    for (int i = 0; i < query.length; i++) {
      most = Math.max(most, Float.floatToRawIntBits(numbers[i]) & Integer.MAX_VALUE);
    }
    float largest = Float.intBitsToFloat(most);
    if (!Float.isFinite(largest)) {
      return Float.NaN;
    }
    float factor = Short.MAX_VALUE / largest;
    for (int i = 0; i < query.length; i++) {
      // This sum has the rounded number in its last bits.
      queryInJava[i] = (short) Float.floatToRawIntBits(numbers[i] * factor + 0x1.8p23f);
    }
    return largest / Short.MAX_VALUE;
  }

  /** The product with the row at an address. */
  float product(long row) {
    AllMemory.check(row, 0, query.length);
    if (!isNative) {
      return JavaKernels.dotCodes(queryInJava, row);
    }
    try {
      return (float) Functions.PRODUCT.invokeExact(ofArray(query), query.length, row);
    } catch (Throwable e) {
      throw NativeKernels.failed(e);
    }
  }

  /** The products with the rows at the addresses, to the same places. */
  void products(long[] rows, int from, int to, float[] into) {
    Objects.checkFromToIndex(from, to, Math.min(rows.length, into.length));
    AllMemory.checkRows(rows, from, to, query.length);
    if (!isNative) {
      for (int i = from; i < to; i++) {
        into[i] = JavaKernels.dotCodes(queryInJava, rows[i]);
      }
      return;
    }
    try {
      Functions.PRODUCTS.invokeExact(
          ofArray(query), query.length, ofArray(rows), from, to, ofArray(into));
    } catch (Throwable e) {
      throw NativeKernels.failed(e);
    }
  }
}
