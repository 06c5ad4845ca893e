package io.vecraft.journal.archive;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.proto.journal.Operation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A stamp for each record of the database, while a log is read.
 *
 * <p>It takes a limited number of records. When there are more, it gives up half of them, which
 * another pass over the log has to take: see {@link #rest}.
 *
 * <p>Not thread-safe.
 */
final class RecordStamps {
  static final long NONE = 0;

  private static final int SLOTS_MIN = 16;

  private final int recordsMax;
  private final List<Part> rest = new ArrayList<>();
  private Part part;
  private int count;

  // A slot is free if the higher half of its hash is 0.
  private long[] high = new long[SLOTS_MIN];
  private long[] low = new long[SLOTS_MIN];
  private long[] stamps = new long[SLOTS_MIN];
  private long[] deletions = new long[SLOTS_MIN];

  /** The records whose hashes end with these bits. */
  record Part(int bits, long value) {
    static final Part ALL = new Part(0, 0);

    boolean has(Key key) {
      return (key.low & ((1L << bits) - 1)) == value;
    }

    private Part half(long bit) {
      return new Part(bits + 1, value | bit << bits);
    }
  }

  /**
   * An empty one.
   *
   * @param recordsMax it takes about 100 bytes for each
   * @param part it ignores all others
   */
  RecordStamps(int recordsMax, Part part) {
    this.recordsMax = Math.max(SLOTS_MIN / 2, recordsMax);
    this.part = part;
  }

  /** The parts that it has given up; together with what is left they are what it began with. */
  List<Part> rest() {
    return List.copyOf(rest);
  }

  /** Whether it takes the record. */
  boolean takes(Key key) {
    return part.has(key);
  }

  /**
   * Half a SHA-256 of a record's id: two ids with equal keys cannot be found, and one of them would
   * be lost.
   */
  record Key(long high, long low) {
    /** The key of the record that an operation writes. */
    static Key of(Operation operation) {
      Hasher hasher = Hashing.sha256().newHasher().putLong(operation.getCollectionId());
      hasher.putBytes(OperationEffect.idBytes(operation).toByteArray());
      ByteBuffer hash = ByteBuffer.wrap(hasher.hash().asBytes());
      return new Key(hash.getLong() | 1, hash.getLong());
    }
  }

  private int slot(long highHash, long lowHash) {
    int mask = high.length - 1;
    int slot = (int) (highHash >>> 32) & mask;
    while (high[slot] != 0 && (high[slot] != highHash || low[slot] != lowHash)) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  /** The record's stamp; {@link #NONE} if it has none. */
  long stamp(Key key) {
    return stamps[slot(key.high, key.low)];
  }

  /**
   * Gives a record a stamp.
   *
   * @param deletion a number that is returned by {@link #deletions} as long as the record has this
   *     stamp, or 0
   */
  void put(Key key, long stamp, long deletion) {
    assert takes(key) : "a record of another part";
    int slot = slot(key.high, key.low);
    if (high[slot] == 0) {
      high[slot] = key.high;
      low[slot] = key.low;
      count++;
    }
    stamps[slot] = stamp;
    deletions[slot] = deletion;
    if (count > recordsMax) {
      rest.add(part.half(1));
      part = part.half(0);
    }
    if (count > recordsMax || count > high.length / 2) {
      rebuild();
    }
  }

  /** Takes a record's stamp away. */
  void remove(Key key) {
    int slot = slot(key.high, key.low);
    stamps[slot] = NONE;
    deletions[slot] = 0;
  }

  /** Takes away the number that a record's stamp came with. */
  void clearDeletion(Key key) {
    deletions[slot(key.high, key.low)] = 0;
  }

  /** The numbers that stamps came with. */
  long[] deletions() {
    return Arrays.stream(deletions).filter(d -> d != 0).toArray();
  }

  private void rebuild() {
    long[] oldHigh = high;
    long[] oldLow = low;
    long[] oldStamps = stamps;
    long[] oldDeletions = deletions;
    int live = 0;
    for (int i = 0; i < oldHigh.length; i++) {
      if (oldStamps[i] != NONE && takes(new Key(oldHigh[i], oldLow[i]))) {
        live++;
      }
    }
    int slots = Math.max(SLOTS_MIN, Integer.highestOneBit(live) * 4);
    high = new long[slots];
    low = new long[slots];
    stamps = new long[slots];
    deletions = new long[slots];
    count = live;
    for (int i = 0; i < oldHigh.length; i++) {
      if (oldStamps[i] != NONE && takes(new Key(oldHigh[i], oldLow[i]))) {
        int slot = slot(oldHigh[i], oldLow[i]);
        high[slot] = oldHigh[i];
        low[slot] = oldLow[i];
        stamps[slot] = oldStamps[i];
        deletions[slot] = oldDeletions[i];
      }
    }
  }
}
