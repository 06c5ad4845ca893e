package io.vecraft.storage.shard.state;

import io.vecraft.index.metadata.StoredJson;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Metadata that is stored as its differences from other metadata, the base.
 *
 * <p>A delta is the length of the metadata, and then its pieces. A piece is its length and its
 * offset in the base, or its length, -1 and its bytes. Numbers have four bytes, the lowest first.
 */
final class MetadataDelta implements StoredJson {
  private static final int OWN = -1;

  /** Runs are looked up by so many bytes. */
  private static final int KEY_BYTES = 2 * Long.BYTES;

  /** The base is indexed at every multiple of this, and a shorter run is not worth a piece. */
  private static final int RUN_BYTES_MIN = 64;

  private final StoredJson base;
  private final ByteBuffer delta;

  MetadataDelta(StoredJson base, byte[] delta) {
    this.base = base;
    this.delta = numbers(delta);
  }

  @Override
  public int length() {
    return delta.getInt(0);
  }

  @Override
  public void copy(int from, byte[] into, int offset, int length) {
    int at = Integer.BYTES;
    for (int start = 0; start < from + length; ) {
      int size = delta.getInt(at);
      int source = delta.getInt(at + Integer.BYTES);
      at += 2 * Integer.BYTES;
      int first = Math.max(from, start);
      int count = Math.min(from + length, start + size) - first;
      if (count > 0 && source == OWN) {
        delta.get(at + first - start, into, offset + first - from, count);
      } else if (count > 0) {
        base.copy(source + first - start, into, offset + first - from, count);
      }
      at += source == OWN ? size : 0;
      start += size;
    }
  }

  /** The delta of {@code next}. It takes linear time, and need not be the shortest. */
  static byte[] between(byte[] base, byte[] next) {
    var delta = new ByteArrayOutputStream();
    write(delta, next.length);
    ByteBuffer keys = numbers(next);
    int[] offsets = offsetsByKey(base);
    int written = 0;
    for (int at = 0; at + KEY_BYTES <= next.length; at++) {
      int found = offsets[slot(keys, at, offsets.length)];
      int after = Arrays.mismatch(base, found, base.length, next, at, next.length);
      after = after < 0 ? next.length - at : after;
      if (after < KEY_BYTES) {
        continue;
      }
      int before = 0;
      while (before < Math.min(found, at - written)
          && base[found - before - 1] == next[at - before - 1]) {
        before++;
      }
      if (before + after >= RUN_BYTES_MIN) {
        writeOwn(delta, next, written, at - before);
        write(delta, before + after);
        write(delta, found - before);
        written = at + after;
        at = written - 1;
      }
    }
    writeOwn(delta, next, written, next.length);
    return delta.toByteArray();
  }

  /** The first offset of each slot wins, because in repetitive text it has the longest run. */
  private static int[] offsetsByKey(byte[] base) {
    ByteBuffer keys = numbers(base);
    int[] offsets = new int[4 * Integer.highestOneBit(base.length / RUN_BYTES_MIN + 1)];
    for (int at = base.length / RUN_BYTES_MIN * RUN_BYTES_MIN; at >= 0; at -= RUN_BYTES_MIN) {
      if (at + KEY_BYTES <= base.length) {
        offsets[slot(keys, at, offsets.length)] = at;
      }
    }
    return offsets;
  }

  private static int slot(ByteBuffer keys, int at, int slots) {
    long golden = 0x9E3779B97F4A7C15L;
    long mixed = (keys.getLong(at) * golden + keys.getLong(at + Long.BYTES)) * golden;
    return (int) (mixed >>> Long.numberOfLeadingZeros(slots - 1L));
  }

  private static void writeOwn(ByteArrayOutputStream delta, byte[] next, int from, int to) {
    if (from < to) {
      write(delta, to - from);
      write(delta, OWN);
      delta.write(next, from, to - from);
    }
  }

  private static void write(ByteArrayOutputStream delta, int number) {
    delta.writeBytes(numbers(new byte[Integer.BYTES]).putInt(number).array());
  }

  private static ByteBuffer numbers(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
