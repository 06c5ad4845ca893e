package io.vecraft.index.vector;

import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;

import io.vecraft.index.memory.AllMemory;
import java.nio.ByteOrder;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/**
 * The {@link Kernels} for every platform, with the Vector API, four rows at a time: their loads and
 * sums run beside each other, which hides most of the latency of memory. So does that few
 * instructions are between one group and the next: the processor looks ahead as far as some hundred
 * of them reach. That is why fewer than four rows at the end are four with one of them repeated.
 *
 * <p>The caller has checked the rows for the length of the array. That covers every load, because
 * the array's own bounds are checked at the same index.
 */
final class JavaKernels {
  private static final VectorSpecies<Float> FLOATS = FloatVector.SPECIES_PREFERRED;
  static final int LANES = FLOATS.length();
  private static final VectorSpecies<Integer> WHOLE = FLOATS.withLanes(int.class);

  /** Bytes that widen to one vector of floats, or to two where vectors are short. */
  private static final VectorSpecies<Byte> BYTES =
      VectorSpecies.of(byte.class, VectorShape.forBitSize(Math.max(64, LANES * Byte.SIZE)));

  private static final boolean ONE_PART = BYTES.length() == LANES;
  private static final ByteOrder LE = ByteOrder.LITTLE_ENDIAN;

  // Lanes that are added to those before them, by halves.
  private static final VectorShuffle<Float> BY_EIGHT = VectorShuffle.iota(FLOATS, 8, 1, true);
  private static final VectorShuffle<Float> BY_FOUR = VectorShuffle.iota(FLOATS, 4, 1, true);
  private static final VectorShuffle<Float> BY_TWO = VectorShuffle.iota(FLOATS, 2, 1, true);
  private static final VectorShuffle<Float> BY_ONE = VectorShuffle.iota(FLOATS, 1, 1, true);

  /** Rows of 4-bit codes are multiples of 256 bits. */
  private static final VectorShape OF_NIBBLES =
      VectorShape.forBitSize(Math.min(256, IntVector.SPECIES_PREFERRED.vectorBitSize()));

  private static final VectorSpecies<Integer> INTS = VectorSpecies.of(int.class, OF_NIBBLES);
  private static final VectorSpecies<Short> SHORTS = VectorSpecies.of(short.class, OF_NIBBLES);

  private JavaKernels() {}

  /** The product of the first numbers, which are a multiple of the lanes. */
  static float dot(float[] a, float[] b, int whole) {
    FloatVector sum = FloatVector.zero(FLOATS);
    for (int j = 0; j < whole; j += LANES) {
      sum = FloatVector.fromArray(FLOATS, a, j).fma(FloatVector.fromArray(FLOATS, b, j), sum);
    }
    return total(sum);
  }

  /**
   * The sum of the lanes, in an order of its own: {@code reduceLanes} adds in another order once it
   * is compiled, so that the same distance would differ in its last bit from one call to the next.
   */
  private static float total(FloatVector lanes) {
    FloatVector sum = lanes;
    if (LANES > 8) {
      sum = sum.add(sum.rearrange(BY_EIGHT));
    }
    if (LANES > 4) {
      sum = sum.add(sum.rearrange(BY_FOUR));
    }
    if (LANES > 2) {
      sum = sum.add(sum.rearrange(BY_TWO));
    }
    return sum.add(sum.rearrange(BY_ONE)).lane(0);
  }

  static float sum(float[] padded) {
    FloatVector sum = FloatVector.zero(FLOATS);
    for (int j = 0; j < padded.length; j += LANES) {
      sum = sum.add(FloatVector.fromArray(FLOATS, padded, j));
    }
    return total(sum);
  }

  static void dot(float[] query, long[] rows, int from, int to, float[] into) {
    if (to - from == 1) {
      into[from] = dotOne(query, rows[from]);
      return;
    }
    for (int i = from; i < to; i += 4) {
      int left = to - i;
      long p0 = rows[i];
      long p1 = left > 1 ? rows[i + 1] : p0;
      long p2 = left > 2 ? rows[i + 2] : p0;
      long p3 = left > 3 ? rows[i + 3] : p0;
      FloatVector a0 = FloatVector.zero(FLOATS);
      FloatVector a1 = a0;
      FloatVector a2 = a0;
      FloatVector a3 = a0;
      for (int j = 0; j < query.length; j += LANES) {
        FloatVector q = FloatVector.fromArray(FLOATS, query, j);
        a0 = numbers(p0, j).fma(q, a0);
        a1 = numbers(p1, j).fma(q, a1);
        a2 = numbers(p2, j).fma(q, a2);
        a3 = numbers(p3, j).fma(q, a3);
      }
      into[i] = total(a0);
      if (left > 1) {
        into[i + 1] = total(a1);
      }
      if (left > 2) {
        into[i + 2] = total(a2);
      }
      if (left > 3) {
        into[i + 3] = total(a3);
      }
    }
  }

  static void squaredDistance(float[] query, long[] rows, int from, int to, float[] into) {
    if (to - from == 1) {
      into[from] = squaredDistanceOne(query, rows[from]);
      return;
    }
    for (int i = from; i < to; i += 4) {
      int left = to - i;
      long p0 = rows[i];
      long p1 = left > 1 ? rows[i + 1] : p0;
      long p2 = left > 2 ? rows[i + 2] : p0;
      long p3 = left > 3 ? rows[i + 3] : p0;
      FloatVector a0 = FloatVector.zero(FLOATS);
      FloatVector a1 = a0;
      FloatVector a2 = a0;
      FloatVector a3 = a0;
      for (int j = 0; j < query.length; j += LANES) {
        FloatVector q = FloatVector.fromArray(FLOATS, query, j);
        FloatVector d0 = numbers(p0, j).sub(q);
        a0 = d0.fma(d0, a0);
        FloatVector d1 = numbers(p1, j).sub(q);
        a1 = d1.fma(d1, a1);
        FloatVector d2 = numbers(p2, j).sub(q);
        a2 = d2.fma(d2, a2);
        FloatVector d3 = numbers(p3, j).sub(q);
        a3 = d3.fma(d3, a3);
      }
      into[i] = total(a0);
      if (left > 1) {
        into[i + 1] = total(a1);
      }
      if (left > 2) {
        into[i + 2] = total(a2);
      }
      if (left > 3) {
        into[i + 3] = total(a3);
      }
    }
  }

  static float dotOne(float[] query, long row) {
    FloatVector sum = FloatVector.zero(FLOATS);
    for (int j = 0; j < query.length; j += LANES) {
      sum = numbers(row, j).fma(FloatVector.fromArray(FLOATS, query, j), sum);
    }
    return total(sum);
  }

  static float squaredDistanceOne(float[] query, long row) {
    FloatVector sum = FloatVector.zero(FLOATS);
    for (int j = 0; j < query.length; j += LANES) {
      FloatVector difference = numbers(row, j).sub(FloatVector.fromArray(FLOATS, query, j));
      sum = difference.fma(difference, sum);
    }
    return total(sum);
  }

  static float absoluteDistanceOne(float[] query, long row) {
    FloatVector sum = FloatVector.zero(FLOATS);
    for (int j = 0; j < query.length; j += LANES) {
      sum = sum.add(numbers(row, j).sub(FloatVector.fromArray(FLOATS, query, j)).abs());
    }
    return total(sum);
  }

  /** The product of a {@link CodeKernel}. */
  static float dotCodes(int[] query, long row) {
    float total = 0;
    for (int at = 0; at < query.length; at += CodeKernel.PIECE) {
      IntVector sum = IntVector.zero(WHOLE);
      int end = Math.min(query.length, at + CodeKernel.PIECE);
      for (int j = at; j < end; j += BYTES.length()) {
        ByteVector codes = ByteVector.fromMemorySegment(BYTES, AllMemory.UNCHECKED, row + j, LE);
        sum = sum.add(IntVector.fromArray(WHOLE, query, j).mul(codes.castShape(WHOLE, 0)));
        if (!ONE_PART) {
          sum =
              sum.add(IntVector.fromArray(WHOLE, query, j + LANES).mul(codes.castShape(WHOLE, 1)));
        }
      }
      total += (float) sum.reduceLanes(VectorOperators.ADD);
    }
    return total;
  }

  private static FloatVector numbers(long row, int j) {
    return FloatVector.fromMemorySegment(FLOATS, AllMemory.UNCHECKED, row + ((long) j << 2), LE);
  }

  static void scaleRow(long row, float factor, float[] into) {
    for (int j = 0; j < into.length; j += LANES) {
      numbers(row, j).mul(factor).intoArray(into, j);
    }
  }

  static void widenRow(long row, float[] into) {
    for (int j = 0; j < into.length; j += LANES) {
      codes(row, j).intoArray(into, j);
    }
  }

  private static FloatVector codes(long row, int j) {
    if (ONE_PART) {
      return (FloatVector)
          ByteVector.fromMemorySegment(BYTES, AllMemory.UNCHECKED, row + j, LE)
              .castShape(FLOATS, 0);
    }
    int base = j / BYTES.length() * BYTES.length();
    return (FloatVector)
        ByteVector.fromMemorySegment(BYTES, AllMemory.UNCHECKED, row + base, LE)
            .castShape(FLOATS, (j - base) / LANES);
  }

  /** The product with the codes of a {@link NibbleKernel}. Each lane has two words of the row. */
  static int dotNibbles(short[] query, long row) {
    int words = query.length / NibbleKernel.PER_WORD;
    IntVector total = IntVector.zero(INTS);
    for (int word = 0; word < words; word += SHORTS.length()) {
      IntVector codes =
          IntVector.fromMemorySegment(
              INTS, AllMemory.UNCHECKED, row + (long) word * Short.BYTES, LE);
      for (int part = 0; part < NibbleKernel.PER_WORD; part++) {
        IntVector pairs =
            ShortVector.fromArray(SHORTS, query, part * words + word).reinterpretAsInts();
        IntVector first = pairs.lanewise(LSHL, Short.SIZE).lanewise(ASHR, Short.SIZE);
        IntVector second = pairs.lanewise(ASHR, Short.SIZE);
        total =
            total.add(
                first.mul(codes.lanewise(LSHR, NibbleKernel.BITS * part).and(NibbleKernel.MASK)));
        total =
            total.add(
                second.mul(
                    codes
                        .lanewise(LSHR, Short.SIZE + NibbleKernel.BITS * part)
                        .and(NibbleKernel.MASK)));
      }
    }
    return total.reduceLanes(VectorOperators.ADD);
  }
}
