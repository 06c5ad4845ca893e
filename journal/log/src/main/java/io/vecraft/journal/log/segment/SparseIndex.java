package io.vecraft.journal.log.segment;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Places in a segment, one every {@value #EVERY_BYTES} bytes or so: offset, stamp, position. Safe
 * for one writer and many readers.
 */
final class SparseIndex {
  static final int EVERY_BYTES = 16 << 10;
  private static final int WIDTH = 3;

  /** A node holds those of all its segments. All places would take 1.5 GiB of heap for 1 TiB. */
  static final int DECODED_MAX = 256;

  private long[] rows = new long[WIDTH * 16];
  private int size;

  /** Notes a record unless one near it is noted. */
  synchronized void offer(long offset, long stamp, long position) {
    if (size > 0 && position - rows[size * WIDTH - 1] < EVERY_BYTES) {
      return;
    }
    if (size * WIDTH == rows.length) {
      rows = Arrays.copyOf(rows, rows.length * 2);
    }
    rows[size * WIDTH] = offset;
    rows[size * WIDTH + 1] = stamp;
    rows[size * WIDTH + 2] = position;
    size++;
  }

  /** The last noted place at or before an offset. */
  synchronized Place byOffset(long offset) {
    return at(last(0, offset));
  }

  /** The last noted place whose stamp is at most the given, or the first. */
  synchronized Place byStamp(long stamp) {
    return at(last(1, stamp));
  }

  synchronized int size() {
    return size;
  }

  synchronized void encode(ByteBuffer target) {
    for (int i = 0; i < size * WIDTH; i++) {
      target.putLong(rows[i]);
    }
  }

  static int encodedBytes(int size) {
    return size * WIDTH * Long.BYTES;
  }

  /** Reads so many places, and keeps at most {@link #DECODED_MAX} at equal distances. */
  static SparseIndex decode(ByteBuffer source, int size) {
    int step = Math.max(1, Math.ceilDiv(size, DECODED_MAX));
    var index = new SparseIndex();
    index.size = Math.ceilDiv(size, step);
    index.rows = new long[Math.max(1, index.size) * WIDTH];
    for (int i = 0; i < size * WIDTH; i++) {
      long number = source.getLong();
      int place = i / WIDTH;
      if (place % step == 0) {
        index.rows[place / step * WIDTH + i % WIDTH] = number;
      }
    }
    return index;
  }

  private int last(int column, long value) {
    int low = 0;
    int high = size - 1;
    while (low < high) {
      int middle = low + high + 1 >>> 1;
      if (rows[middle * WIDTH + column] <= value) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private Place at(int i) {
    return new Place(rows[i * WIDTH], rows[i * WIDTH + 1], rows[i * WIDTH + 2]);
  }

  record Place(long offset, long stamp, long position) {}
}
