package io.vecraft.index.sparse;

import io.vecraft.index.memory.BlobFile;
import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The newest postings, on the heap in the order of their rows; a query scans them. One thread adds;
 * any number read the entries below {@link #size}, which never change.
 */
final class PostingsTail {
  private static final int ENTRY_BYTES = 12;

  /** Bits of the filter that spares most entries a binary search of the query, as a power of 2. */
  private static final int FILTER_BITS = 14;

  final int[] keys;
  final int[] rows;
  final float[] values;
  private volatile int size;

  PostingsTail(int capacity) {
    this.keys = new int[capacity];
    this.rows = new int[capacity];
    this.values = new float[capacity];
  }

  /** An index in the form whose signed order is the unsigned order of indices. */
  static int key(int index) {
    return index ^ Integer.MIN_VALUE;
  }

  int size() {
    return size;
  }

  /** This tail if it has room for more entries, otherwise a larger copy. */
  PostingsTail withRoomFor(int more) {
    int present = size;
    if (present + more <= keys.length) {
      return this;
    }
    var larger = new PostingsTail(Integer.highestOneBit(2 * (present + more) - 1));
    System.arraycopy(keys, 0, larger.keys, 0, present);
    System.arraycopy(rows, 0, larger.rows, 0, present);
    System.arraycopy(values, 0, larger.values, 0, present);
    larger.size = present;
    return larger;
  }

  void add(int row, SparseEntries vector) {
    int at = size;
    for (int i = 0; i < vector.indices().length; i++, at++) {
      keys[at] = key(vector.indices()[i]);
      rows[at] = row;
      values[at] = vector.values()[i];
    }
    size = at;
  }

  /** Receives an entry that has one of the queried keys. */
  @FunctionalInterface
  interface Match {
    void accept(int queried, int row, float value);
  }

  /** Visits the matching entries of the rows below {@code end}, by row and then by key. */
  void scan(int[] queried, int end, Match match) {
    long[] filter = new long[(1 << FILTER_BITS) / Long.SIZE];
    for (int key : queried) {
      filter[bit(key) / Long.SIZE] |= 1L << bit(key);
    }
    int present = size;
    for (int i = 0; i < present && rows[i] < end; i++) {
      int bit = bit(keys[i]);
      if ((filter[bit / Long.SIZE] & (1L << bit)) != 0) {
        int position = Arrays.binarySearch(queried, keys[i]);
        if (position >= 0) {
          match.accept(position, rows[i], values[i]);
        }
      }
    }
  }

  private static int bit(int key) {
    return (key * 0x9E3779B1) >>> (Integer.SIZE - FILTER_BITS);
  }

  /** Stores the first {@code count} entries, at least one. */
  StoredFile write(Path directory, String name, int count) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(count * ENTRY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < count; i++) {
      bytes.putInt(keys[i]).putInt(rows[i]).putFloat(values[i]);
    }
    return BlobFile.write(directory, name, MemorySegment.ofArray(bytes.array()));
  }

  static PostingsTail read(Path directory, StoredFile file) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      BlobFile blob = BlobFile.open(directory, file, arena);
      blob.verify(0, blob.data().byteSize());
      ByteBuffer bytes =
          ByteBuffer.wrap(blob.data().toArray(ValueLayout.JAVA_BYTE))
              .order(ByteOrder.LITTLE_ENDIAN);
      var tail = new PostingsTail(bytes.remaining() / ENTRY_BYTES);
      for (int i = 0; i < tail.keys.length; i++) {
        tail.keys[i] = bytes.getInt();
        tail.rows[i] = bytes.getInt();
        tail.values[i] = bytes.getFloat();
      }
      tail.size = tail.keys.length;
      return tail;
    }
  }
}
