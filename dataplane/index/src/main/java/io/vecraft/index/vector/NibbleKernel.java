package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.vecraft.index.memory.AllMemory;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteOrder;
import java.util.Objects;

/**
 * Products of a query with rows of 4-bit codes, in whole numbers, so that the native function and
 * the one in Java agree. A code {@code c} stands for the level {@code 2c - 15}.
 *
 * <p>A row is words of 16 bits. Their lowest four bits hold the first quarter of the dimensions,
 * the next four the second, and so on: one shift unpacks neighbouring dimensions, at any vector
 * width. Scratch space of one thread at a time.
 */
final class NibbleKernel {

  static final int BITS = 4;
  static final int PER_WORD = Short.SIZE / BITS;
  static final ValueLayout.OfShort WORD =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  static final int MASK = (1 << BITS) - 1;

  private final boolean isNative = NativeLibrary.isUsed();
  private final short[] query;
  private final int words;
  private int sum;

  /** A constant, so that the compiler makes a direct call of it. */
  private static final class Function {
    static final MethodHandle PRODUCTS =
        NativeLibrary.link(
            "vecraft_nibbles",
            FunctionDescriptor.ofVoid(ADDRESS, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS));
  }

  /**
   * @param length numbers of a query, as of a {@link Rotation}
   */
  NibbleKernel(int length) {
    if (length != Rotation.length(length)) {
      throw new IllegalArgumentException("length: " + length + " is not padded");
    }
    this.query = new short[length];
    this.words = length / PER_WORD;
  }

  /** Rounds numbers to be the query; returns what 1 is of them then. */
  float query(float[] numbers) {
    float largest = 0;
    for (float number : numbers) {
      largest = Math.max(largest, Math.abs(number));
    }
    // No product with a row overflows.
    int range = Math.min(Short.MAX_VALUE, Integer.MAX_VALUE / (MASK * query.length));
    float factor = largest > 0 ? range / largest : 0;
    sum = 0;
    for (int i = 0; i < query.length; i++) {
      query[i] = (short) Math.round(numbers[i] * factor);
      sum += query[i];
    }
    return largest / range;
  }

  /** Makes the levels of a row the query. */
  void queryStored(long row) {
    int total = 0;
    for (int first = 0; first < words; first += Long.SIZE / Short.SIZE) {
      long four = AllMemory.getLong(row, (long) first * Short.BYTES);
      for (int word = first; word < first + Long.SIZE / Short.SIZE; word++) {
        for (int part = 0; part < PER_WORD; part++, four >>>= BITS) {
          int level = 2 * ((int) four & MASK) - MASK;
          query[part * words + word] = (short) level;
          total += level;
        }
      }
    }
    sum = total;
  }

  /** The products with the levels of the rows at the addresses, to the same places. */
  void products(long[] rows, int from, int to, int[] into) {
    Objects.checkFromToIndex(from, to, Math.min(rows.length, into.length));
    AllMemory.checkRows(rows, from, to, words * Short.BYTES);
    if (isNative) {
      try {
        Function.PRODUCTS.invokeExact(
            MemorySegment.ofArray(query),
            words,
            MemorySegment.ofArray(rows),
            from,
            to,
            MemorySegment.ofArray(into));
      } catch (Throwable e) {
        throw NativeKernels.failed(e);
      }
    }
    for (int i = from; i < to; i++) {
      // A step may overflow, the result does not.
      into[i] = 2 * (isNative ? into[i] : JavaKernels.dotNibbles(query, rows[i])) - MASK * sum;
    }
  }
}
