package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vecraft.index.memory.AllMemory;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * For each four numbers of a rotated query the sums of all sixteen subsets, as bytes: one
 * instruction looks up the codes of sixteen neighbours in them. With {@code s} the sum of the
 * entries for a code, {@code s * unit + offset} is the sum of the numbers whose bits are set, less
 * half the sum of all. Scratch space of one thread at a time.
 */
final class QueryTable {
  /** The sum of four entries fits a byte. */
  private static final int ENTRY_MAX = 255 / 4;

  /** What the rounding of four numbers adds to an entry at most. */
  private static final int ROUNDING = 2;

  /** The sum of this and a small number has that number, rounded, in its last bits. */
  private static final float SHIFT = 0x1.8p23f;

  // Of eight entries, one in each byte: all, and those that contain a number.
  private static final long ALL = 0x0101010101010101L;
  private static final long FIRST = 0x0100010001000100L;
  private static final long SECOND = 0x0101000001010000L;
  private static final long THIRD = 0x0101010100000000L;

  private final MemorySegment entries;
  private final boolean isNative = NativeLibrary.isUsed();
  private float unit;
  private float offset;

  /** A table for {@code length} numbers, as {@link Rotation#length} returns it. */
  QueryTable(int length) {
    entries = AllMemory.allocate(Arena.ofAuto(), 1, length * 4);
  }

  /** Computes the entries; false if the numbers are too large or too small for that. */
  boolean set(float[] rotated) {
    if (rotated.length * 4 != bytes()) {
      throw new IllegalArgumentException("rotated: " + rotated.length + " numbers do not fit");
    }
    int widest = isNative ? Native.widest(rotated) : widest(rotated);
    unit = Float.intBitsToFloat(widest) / (ENTRY_MAX - ROUNDING);
    float inverse = unit > 0 ? 1 / unit : 0;
    if (!Float.isFinite(unit) || !Float.isFinite(inverse)) {
      return false;
    }
    int total = isNative ? Native.write(rotated, inverse, address()) : write(rotated, inverse);
    offset = -0.5f * total * unit;
    return Float.isFinite(offset);
  }

  /** The bits of the largest sum of four magnitudes. */
  private static int widest(float[] rotated) {
    // The bits of positive numbers have their order, with infinity and NaN last.
    int widest = 0;
    for (int i = 0; i < rotated.length; i += 4) {
      float range =
          (Math.abs(rotated[i]) + Math.abs(rotated[i + 1]))
              + (Math.abs(rotated[i + 2]) + Math.abs(rotated[i + 3]));
      widest = Math.max(widest, Float.floatToRawIntBits(range) & Integer.MAX_VALUE);
    }
    return widest;
  }

  /** Writes the entries, and returns the sum of their ranges. */
  private int write(float[] rotated, float inverse) {
    long at = address();
    int total = 0;
    for (int i = 0; i < rotated.length; i += 4) {
      int a = rounded(rotated[i] * inverse);
      int b = rounded(rotated[i + 1] * inverse);
      int c = rounded(rotated[i + 2] * inverse);
      int d = rounded(rotated[i + 3] * inverse);
      int lowest = (a & (a >> 31)) + (b & (b >> 31)) + (c & (c >> 31)) + (d & (d >> 31));
      int range = a + b + c + d - 2 * lowest;
      assert range <= ENTRY_MAX : range;
      long eight = a * FIRST + b * SECOND + c * THIRD - lowest * ALL;
      AllMemory.setLong(at, 4L * i, eight);
      AllMemory.setLong(at, 4L * i + Long.BYTES, eight + d * ALL);
      total += range;
    }
    return total;
  }

  private static int rounded(float small) {
    return Float.floatToRawIntBits(small + SHIFT) - Float.floatToRawIntBits(SHIFT);
  }

  /** Of the entries; valid while this is reachable. */
  long address() {
    return entries.address();
  }

  int bytes() {
    return (int) entries.byteSize();
  }

  float unit() {
    return unit;
  }

  float offset() {
    return offset;
  }

  /** The same passes in {@code query_table.c}. */
  private static final class Native {
    private static final MethodHandle WIDEST =
        NativeLibrary.link("vecraft_widest", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle ENTRIES =
        NativeLibrary.link(
            "vecraft_entries",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, JAVA_FLOAT, JAVA_LONG));

    static int widest(float[] rotated) {
      try {
        return (int) WIDEST.invokeExact(MemorySegment.ofArray(rotated), rotated.length);
      } catch (Throwable e) {
        throw NativeKernels.failed(e);
      }
    }

    static int write(float[] rotated, float inverse, long entries) {
      try {
        return (int)
            ENTRIES.invokeExact(MemorySegment.ofArray(rotated), rotated.length, inverse, entries);
      } catch (Throwable e) {
        throw NativeKernels.failed(e);
      }
    }
  }
}
