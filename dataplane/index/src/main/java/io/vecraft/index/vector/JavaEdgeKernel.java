package io.vecraft.index.vector;

import io.vecraft.index.memory.AllMemory;
import java.nio.ByteOrder;
import java.util.Arrays;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/** The kernel for every platform, with the Vector API. */
final class JavaEdgeKernel implements EdgeKernel {
  private static final ByteOrder LE = ByteOrder.LITTLE_ENDIAN;
  private static final VectorSpecies<Byte> BYTES = ByteVector.SPECIES_128;
  private static final VectorSpecies<Short> SHORTS = ShortVector.SPECIES_128;

  /** As many lanes as there are shorts, or half as many where vectors are short. */
  private static final VectorSpecies<Float> FLOATS =
      VectorSpecies.of(
          float.class,
          VectorShape.forBitSize(Math.min(256, FloatVector.SPECIES_PREFERRED.vectorBitSize())));

  private static final int LANES = FLOATS.length();

  /** Bytes of codes that are added before they are widened; the sums of their entries fit bytes. */
  private static final int TURN = 64;

  /** Bytes of codes whose entries sum to less than 2^15. */
  private static final int PIECE = 8192;

  private static final int LINE_BYTES = 64;

  private final QueryTable table;
  private final float[] estimates;
  private final short[] sums = new short[EdgeCodes.SLOTS];

  /** What has been read ahead; kept so that the reads are not left out. */
  @SuppressWarnings("unused")
  private int ahead;

  JavaEdgeKernel(QueryTable table, float[] estimates) {
    this.table = table;
    this.estimates = estimates;
  }

  /** Reads a byte of each cache line: so the processor fetches all of them at once. */
  @Override
  public void prefetch(long address, int bytes) {
    int read = 0;
    for (int i = 0; i < bytes; i += LINE_BYTES) {
      read |= AllMemory.getByte(address, i);
    }
    ahead = read;
  }

  @Override
  public int estimate(long block, float share, float score, float below) {
    int bytes = table.bytes();
    Arrays.fill(estimates, 0);
    for (int at = 0; at < bytes; at += PIECE) {
      addEntries(
          table.address() + at, block + EdgeCodes.CODES + at, Math.min(PIECE, bytes - at), sums);
      addSums();
    }
    return scale(block, share, score, below);
  }

  @Override
  public void offer(long block, int slots, Marks marks, Beam beam) {
    for (int left = slots; left != 0; left &= left - 1) {
      int slot = Integer.numberOfTrailingZeros(left);
      int node = EdgeCodes.neighbourIn(block, slot);
      if (node >= 0 && node < marks.room() && !marks.seen(node)) {
        beam.offer(estimates[slot], node);
      }
    }
  }

  private void addSums() {
    for (int slot = 0; slot < EdgeCodes.SLOTS; slot += SHORTS.length()) {
      ShortVector eight = ShortVector.fromArray(SHORTS, sums, slot);
      for (int part = 0; part < SHORTS.length() / LANES; part++) {
        int from = slot + part * LANES;
        FloatVector.fromArray(FLOATS, estimates, from)
            .add(eight.castShape(FLOATS, part))
            .intoArray(estimates, from);
      }
    }
  }

  /** Makes estimates of the sums. */
  private int scale(long block, float share, float score, float below) {
    int found = 0;
    for (int slot = 0; slot < EdgeCodes.SLOTS; slot += LANES) {
      FloatVector estimate =
          FloatVector.fromArray(FLOATS, estimates, slot)
              .fma(table.unit(), table.offset())
              .fma(
                  numbers(block + EdgeCodes.SCALES, slot),
                  numbers(block + EdgeCodes.ADDS, slot).fma(share, score));
      estimate.intoArray(estimates, slot);
      found |= (int) estimate.compare(VectorOperators.LT, below).toLong() << slot;
    }
    return found;
  }

  private static FloatVector numbers(long block, int slot) {
    long at = (long) slot << 2;
    return FloatVector.fromMemorySegment(
        FLOATS, AllMemory.checked(block, at, LANES * Float.BYTES), block + at, LE);
  }

  /**
   * Adds the table's entries for each neighbour. Bytes are added in pairs as one short each; what
   * the upper ones have added to the sums of the lower ones is subtracted at the end.
   */
  private static void addEntries(long table, long codes, int bytes, short[] sums) {
    ShortVector s0 = ShortVector.zero(SHORTS);
    ShortVector s1 = s0;
    ShortVector s2 = s0;
    ShortVector s3 = s0;
    for (int j = 0; j < bytes; j += TURN) {
      ByteVector a = sixteen(codes, j);
      ByteVector b = sixteen(codes, j + 16);
      ByteVector c = sixteen(codes, j + 32);
      ByteVector d = sixteen(codes, j + 48);
      ByteVector ofA = sixteen(table, j);
      ByteVector ofB = sixteen(table, j + 16);
      ByteVector ofC = sixteen(table, j + 32);
      ByteVector ofD = sixteen(table, j + 48);
      ShortVector low =
          a.selectFrom(ofA)
              .add(b.selectFrom(ofB))
              .add(c.selectFrom(ofC).add(d.selectFrom(ofD)))
              .reinterpretAsShorts();
      ShortVector high =
          upper(a)
              .selectFrom(ofA)
              .add(upper(b).selectFrom(ofB))
              .add(upper(c).selectFrom(ofC).add(upper(d).selectFrom(ofD)))
              .reinterpretAsShorts();
      s0 = s0.add(low);
      s1 = s1.add(low.lanewise(VectorOperators.LSHR, 8));
      s2 = s2.add(high);
      s3 = s3.add(high.lanewise(VectorOperators.LSHR, 8));
    }
    s0.sub(s1.lanewise(VectorOperators.LSHL, 8)).intoArray(sums, 0);
    s1.intoArray(sums, 8);
    s2.sub(s3.lanewise(VectorOperators.LSHL, 8)).intoArray(sums, 16);
    s3.intoArray(sums, 24);
  }

  private static ByteVector sixteen(long address, int j) {
    return ByteVector.fromMemorySegment(BYTES, AllMemory.checked(address, j, 16), address + j, LE);
  }

  /** The upper four bits of each byte; those above them do not count in a look-up. */
  private static ByteVector upper(ByteVector codes) {
    return codes.reinterpretAsShorts().lanewise(VectorOperators.LSHR, 4).reinterpretAsBytes();
  }
}
