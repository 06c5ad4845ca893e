package io.vecraft.index.sparse;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A sparse vector.
 *
 * @param indices unsigned
 * @param values one for each index
 */
public record SparseEntries(int[] indices, float[] values) {
  /** What {@link #toBytes} has written. */
  public static SparseEntries of(byte[] bytes) {
    int size = bytes.length / (Integer.BYTES + Float.BYTES);
    var entries = new SparseEntries(new int[size], new float[size]);
    ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    buffer.asIntBuffer().get(entries.indices);
    buffer.position(size * Integer.BYTES).asFloatBuffer().get(entries.values);
    return entries;
  }

  /** The indices, then the values, little-endian. */
  public byte[] toBytes() {
    ByteBuffer buffer =
        ByteBuffer.allocate(indices.length * (Integer.BYTES + Float.BYTES))
            .order(ByteOrder.LITTLE_ENDIAN);
    buffer.asIntBuffer().put(indices);
    buffer.position(indices.length * Integer.BYTES).asFloatBuffer().put(values);
    return buffer.array();
  }

  /** Whether the indices ascend and each has a finite value, as everything else here requires. */
  public boolean isValid() {
    if (indices.length != values.length) {
      return false;
    }
    for (int i = 0; i < indices.length; i++) {
      boolean ascends = i == 0 || Integer.compareUnsigned(indices[i - 1], indices[i]) < 0;
      if (!ascends || !Float.isFinite(values[i])) {
        return false;
      }
    }
    return true;
  }

  /** Whether it has one of some ascending indices. */
  public boolean overlaps(int[] queried) {
    int q = 0;
    for (int index : indices) {
      while (q < queried.length && Integer.compareUnsigned(queried[q], index) < 0) {
        q++;
      }
      if (q < queried.length && queried[q] == index) {
        return true;
      }
    }
    return false;
  }

  /**
   * The dot product with a query, bit by bit as {@link SparsePostings#score} computes it.
   *
   * @param queried ascending
   * @param weights one for each queried index
   */
  public double dot(int[] queried, double[] weights) {
    double sum = 0;
    int q = 0;
    int i = 0;
    while (q < queried.length && i < indices.length) {
      int order = Integer.compareUnsigned(queried[q], indices[i]);
      if (order == 0) {
        sum += weights[q] * values[i];
      }
      q += order <= 0 ? 1 : 0;
      i += order >= 0 ? 1 : 0;
    }
    return sum;
  }
}
