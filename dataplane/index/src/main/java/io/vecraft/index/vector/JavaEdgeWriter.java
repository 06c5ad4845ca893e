package io.vecraft.index.vector;

import static io.vecraft.index.vector.EdgeCodes.ADDS;
import static io.vecraft.index.vector.EdgeCodes.CODES;
import static io.vecraft.index.vector.EdgeCodes.SCALES;
import static io.vecraft.index.vector.EdgeCodes.SLOTS;

import io.vecraft.index.memory.AllMemory;
import java.lang.invoke.VarHandle;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorMask;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/** Writes a slot of {@link EdgeCodes} on every platform, with the Vector API. */
final class JavaEdgeWriter {
  private static final VectorSpecies<Float> FLOATS = FloatVector.SPECIES_PREFERRED;
  private static final int LANES = FLOATS.length();

  private JavaEdgeWriter() {}

  /** As {@link EdgeCodes#put}; returns whether the row has changed. */
  static boolean put(
      EdgeCodes codes, long row, int neighbour, float[] from, float[] to, int[] links, int count) {
    int slots = codes.slots();
    int free = 0;
    while (free < slots) {
      int present = codes.neighbour(row, free);
      if (present == neighbour) {
        return false;
      }
      if (present < 0) {
        break;
      }
      free++;
    }
    Edge edge = Edge.between(codes.metric(), from, to);
    int slot = free;
    if (free == slots) {
      slot = farthestOther(codes, row, links, count);
      if (slot < 0
          || !contains(links, count, neighbour)
              && Math.abs(edge.scale) >= Math.abs(scale(codes, row, slot))) {
        return false;
      }
    }
    write(codes, row, slot, neighbour, edge, from, to);
    return true;
  }

  /** The slot of the farthest neighbour that is not linked, or -1. */
  private static int farthestOther(EdgeCodes codes, long row, int[] links, int count) {
    int farthest = -1;
    float distance = -1;
    for (int slot = 0; slot < codes.slots(); slot++) {
      // It grows with the distance between the two.
      float scale = Math.abs(scale(codes, row, slot));
      if (scale > distance && !contains(links, count, codes.neighbour(row, slot))) {
        farthest = slot;
        distance = scale;
      }
    }
    return farthest;
  }

  private static boolean contains(int[] links, int count, int ordinal) {
    for (int i = 0; i < count; i++) {
      if (links[i] == ordinal) {
        return true;
      }
    }
    return false;
  }

  private static float scale(EdgeCodes codes, long row, int slot) {
    return AllMemory.getFloat(row, codes.offset(slot) + SCALES);
  }

  private static void write(
      EdgeCodes codes, long row, int slot, int neighbour, Edge edge, float[] from, float[] to) {
    long at = codes.offset(slot);
    // Infinitely far while the parts do not belong together.
    AllMemory.setFloat(row, at + ADDS, Float.POSITIVE_INFINITY);
    VarHandle.releaseFence();
    writeBits(codes.block(row, slot / SLOTS) + CODES, slot % SLOTS, from, to);
    AllMemory.setFloat(row, at + SCALES, edge.scale);
    AllMemory.setInt(row, at, neighbour + 1);
    VarHandle.releaseFence();
    AllMemory.setFloat(row, at + ADDS, edge.add);
  }

  private static void writeBits(long codes, int slot, float[] from, float[] to) {
    int shift = EdgeCodes.shiftOf(slot);
    int kept = 0xf0 >> shift;
    long at = EdgeCodes.byteOf(slot);
    for (int j = 0; j < from.length; j += LANES) {
      long bits = signs(from, to, j).toLong();
      for (int i = 0; i < LANES; i += 4) {
        int four = (int) (bits >> i) & 15;
        AllMemory.setByte(codes, at, (byte) (AllMemory.getByte(codes, at) & kept | four << shift));
        at += SLOTS / 2;
      }
    }
  }

  private static VectorMask<Float> signs(float[] from, float[] to, int j) {
    return FloatVector.fromArray(FLOATS, to, j)
        .compare(VectorOperators.GT, FloatVector.fromArray(FLOATS, from, j));
  }

  /**
   * The two numbers of a slot: with {@code x} the sum of the query's rotated numbers where the
   * neighbour's bits are set, less half the sum of all, the score of the neighbour is that of the
   * node plus {@code add + scale * x}.
   */
  private record Edge(float add, float scale) {
    static Edge between(Metric metric, float[] from, float[] to) {
      FloatVector sum = FloatVector.zero(FLOATS);
      FloatVector squared = sum;
      FloatVector signed = sum;
      FloatVector product = sum;
      for (int j = 0; j < from.length; j += LANES) {
        FloatVector c = FloatVector.fromArray(FLOATS, from, j);
        FloatVector r = FloatVector.fromArray(FLOATS, to, j).sub(c);
        sum = sum.add(r.abs());
        squared = r.fma(r, squared);
        product = r.fma(c, product);
        signed = signed.add(c.neg().blend(c, signs(from, to, j)));
      }
      double distance = squared.reduceLanes(VectorOperators.ADD);
      double size = sum.reduceLanes(VectorOperators.ADD);
      if (size == 0) {
        return new Edge(0, 0);
      }
      double factor = distance / size;
      double along = factor * signed.reduceLanes(VectorOperators.ADD);
      boolean l2 = metric == Metric.L2;
      float add =
          (float) (l2 ? distance + 2 * along : along - product.reduceLanes(VectorOperators.ADD));
      float scale = (float) (l2 ? -4 * factor : -2 * factor);
      // Of numbers that overflow nothing is known: such a neighbour is looked at.
      return Float.isFinite(add) && Float.isFinite(scale)
          ? new Edge(add, scale)
          : new Edge(Float.NEGATIVE_INFINITY, 0);
    }
  }
}
