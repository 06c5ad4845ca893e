package io.vecraft.storage.shard.state;

import io.vecraft.index.memory.ChunkEditor;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.storage.shard.format.RowKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * For each row, where its value of one named vector is (its slot), and how many records have one
 * after it. Only the rows from the first to the last that begins or ends a value take memory.
 *
 * <p>One thread sets, by ascending row; readers take no lock.
 */
public final class SlotTable implements RowOrdinals, AutoCloseable {
  public static final long NONE = VersionTable.NONE;

  static final int ROW_BYTES = Long.BYTES + Integer.BYTES;
  private static final RowFormat FORMAT = new RowFormat("slots", ROW_BYTES, true);
  private static final int LIVE = Long.BYTES;
  private static final int STEP = 1024;

  private final RowStore store;
  private final Carriers carriers = new Carriers();

  /** Written once, before {@link #end} leaves 0. */
  private int first;

  private volatile int end;

  private SlotTable(RowStore store, int first, int end) {
    this.store = store;
    this.first = first;
    this.end = end;
  }

  static SlotTable create() {
    return new SlotTable(RowStore.create(FORMAT), 0, 0);
  }

  static SlotTable open(Path directory, List<StoredFile> files, int first, int end)
      throws IOException {
    return new SlotTable(RowStore.open(FORMAT, directory, files, (long) end - first), first, end);
  }

  int first() {
    return first;
  }

  /** The row after the last one that was set; 0 while no record has had a value. */
  int end() {
    return end;
  }

  /** The slot of a row, which may be {@link VersionTable#NONE}. */
  public long slot(int row) {
    long own = ownSlot(row);
    return own != NONE ? own : ownSlot(carriers.of(row));
  }

  Carriers carriers() {
    return carriers;
  }

  /** Finds the {@link #carriers} of a table that was opened. */
  void findCarriers(VersionTable rows) {
    for (int row = first; row < end; row++) {
      if (rows.kind(row) == RowKind.EMBEDDED && ownSlot(row) != NONE) {
        carriers.set(rows.previous(row), row);
      }
    }
  }

  private long ownSlot(int row) {
    return row >= end || row < first ? NONE : store.getLong((long) row - first, 0);
  }

  @Override
  public int ordinal(int row) {
    return (int) slot(row);
  }

  @Override
  public int live(int row) {
    int last = Math.min(row, end - 1);
    return last < first ? 0 : store.getInt((long) last - first, LIVE);
  }

  /**
   * Sets a row; those that were skipped have no value.
   *
   * @param change records with a value that there are more after it
   */
  void set(int row, long slot, int change) {
    int live = live(row);
    if (end == 0) {
      first = row;
    }
    if (store.capacity() <= row - first) {
      store.ensure((long) row - first + STEP);
    }
    for (int at = Math.max(end, first); at <= row; at++) {
      store.setLong((long) at - first, 0, at == row ? slot : NONE);
      store.setInt((long) at - first, LIVE, at == row ? live + change : live);
    }
    end = row + 1;
  }

  /** Stores the rows up to an earlier {@link #end}. */
  List<StoredFile> write(Path directory, long generation, int upTo) throws IOException {
    return store.write(directory, generation, (long) upTo - first, ChunkEditor.NONE);
  }

  /** Bytes in use. */
  long bytes() {
    int last = end;
    return last == 0 ? 0 : (long) (last - first) * ROW_BYTES;
  }

  long offHeapBytes() {
    return store.offHeapBytes() + carriers.offHeapBytes();
  }

  @Override
  public void close() {
    carriers.close();
    store.close();
  }
}
