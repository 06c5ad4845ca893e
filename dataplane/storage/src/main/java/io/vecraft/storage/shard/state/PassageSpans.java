package io.vecraft.storage.shard.state;

import io.vecraft.index.memory.ChunkEditor;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.text.Spans;
import io.vecraft.proto.journal.PassageVector;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * For each passage of a column, its part of the record's text and its vector. One thread writes, by
 * ascending ordinal; readers take no lock.
 */
final class PassageSpans implements RowOrdinals, AutoCloseable {
  static final int ROW_BYTES = 24;
  private static final RowFormat FORMAT = new RowFormat(ShardContents.SPANS, ROW_BYTES, true);
  private static final int HASH = 0;
  private static final int START = 8;
  private static final int END = 12;
  private static final int COUNT = 16;

  /** How far the ordinal of its vector is below its own. Without sharing that is 0. */
  private static final int BELOW = 20;

  private static final int STEP = 1024;
  private static final String CURRENT = "current";

  private final RowStore store;
  private final SlotTable slots;
  private volatile int size;
  private final AtomicLong current;

  private PassageSpans(RowStore store, SlotTable slots, int size, long current) {
    this.store = store;
    this.slots = slots;
    this.size = size;
    this.current = new AtomicLong(current);
  }

  static PassageSpans create(SlotTable slots) {
    return new PassageSpans(RowStore.create(FORMAT), slots, 0, 0);
  }

  static PassageSpans open(Part part, SlotTable slots, Path directory) throws IOException {
    int size = Math.toIntExact(part.number(ShardContents.COUNT));
    return new PassageSpans(
        RowStore.open(FORMAT, directory, part.files(), size), slots, size, part.number(CURRENT));
  }

  /** Appends the passages of one text, and returns the ordinal of the first. */
  int append(List<PassageVector> passages, int[] vectors) {
    int first = size;
    int end = first + passages.size();
    if (store.capacity() < end) {
      store.ensure((long) end + STEP);
    }
    for (int at = first; at < end; at++) {
      PassageVector passage = passages.get(at - first);
      store.setLong(at, HASH, passage.getHash());
      store.setInt(at, START, passage.getStart());
      store.setInt(at, END, passage.getEnd());
      store.setInt(at, COUNT, passages.size());
      store.setInt(at, BELOW, at - vectors[at - first]);
    }
    size = end;
    return first;
  }

  Spans of(int first) {
    return new Spans(
        count(first),
        i -> store.getInt((long) first + i, START),
        i -> store.getInt((long) first + i, END));
  }

  /** A passage without its vector. */
  PassageVector.Builder read(int ordinal) {
    return PassageVector.newBuilder()
        .setHash(store.getLong(ordinal, HASH))
        .setStart(store.getInt(ordinal, START))
        .setEnd(store.getInt(ordinal, END));
  }

  /** Notes that a record has one slot in place of another; each may be none. */
  void replaced(long before, long slot) {
    current.addAndGet((long) count((int) slot) - count((int) before));
  }

  /** The passages of the newest versions of all records. */
  long current() {
    return current.get();
  }

  int size() {
    return size;
  }

  @Override
  public int ordinal(int row) {
    return slots.ordinal(row);
  }

  @Override
  public int live(int row) {
    return slots.live(row);
  }

  @Override
  public int count(int first) {
    return first == VersionTable.NONE ? 0 : store.getInt(first, COUNT);
  }

  @Override
  public int vector(int first, int position) {
    return first + position - store.getInt((long) first + position, BELOW);
  }

  @Override
  public boolean has(int row, int vector, int rows) {
    int first = (int) slots.slotAt(row, rows);
    for (int i = first < 0 ? -1 : count(first) - 1; i >= 0; i--) {
      if (vector(first, i) == vector) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean waited(int row) {
    return slots.slotAt(row, row) == SlotTable.PENDING;
  }

  @Override
  public double perRecord() {
    return Math.max(1, (double) current() / Math.max(1, live(Integer.MAX_VALUE)));
  }

  @Override
  public int vectorsAtMost(int row) {
    return live(row) == 0 ? 0 : size;
  }

  NamedValues.Cut cut(String name, boolean shares) {
    long count = size;
    Map<String, Long> numbers = Map.of(ShardContents.COUNT, count, CURRENT, current());
    return (directory, generation) ->
        List.of(
            new Part(
                ShardContents.SPANS,
                name,
                shares ? ShardContents.SPANS_THAT_SHARE : 1,
                /* optional= */ false,
                numbers,
                store.write(directory, generation, count, ChunkEditor.NONE)));
  }

  long offHeapBytes() {
    return store.offHeapBytes();
  }

  @Override
  public void close() {
    store.close();
  }
}
