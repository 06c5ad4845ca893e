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

  /** Is stored for a version that was written before its value was made. */
  static final long PENDING = -2;

  static final int ROW_BYTES = Long.BYTES + Integer.BYTES;
  private static final RowFormat FORMAT = new RowFormat("slots", ROW_BYTES, true);
  private static final int LIVE = Long.BYTES;
  private static final int STEP = 1024;

  private final RowStore store;
  private final Carriers carriers = new Carriers();
  private final PendingRows pending = new PendingRows();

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
    return own >= 0 ? own : ownSlot(carriers.of(row));
  }

  /** What a row had when there were so many rows: a slot, none, or {@link #PENDING}. */
  long slotAt(int row, int rows) {
    long own = ownSlot(row);
    int carrier = own >= 0 ? VersionTable.NONE : carriers.of(row);
    return carrier != VersionTable.NONE && carrier < rows ? ownSlot(carrier) : own;
  }

  /** Whether a version has got its value from this row or a later one. */
  public boolean hasAttachedFrom(int row) {
    return carriers.last() >= row;
  }

  PendingRows pending() {
    return pending;
  }

  Carriers carriers() {
    return carriers;
  }

  /** Finds the {@link #carriers} and the {@link #pending} rows of a table that was opened. */
  void findLateValues(VersionTable rows) {
    for (int row = first; row < end; row++) {
      boolean carries = rows.kind(row) == RowKind.EMBEDDED && ownSlot(row) != NONE;
      int version = rows.previous(row);
      if ((carries || rows.kind(row).effective()) && slotAt(version, row) == PENDING) {
        pending.end(version, row);
      }
      if (carries) {
        carriers.set(version, row);
      } else if (ownSlot(row) == PENDING) {
        pending.add(row);
      }
    }
  }

  /** Whether {@link #findLateValues} would find any. */
  boolean hasLateValues() {
    return !carriers.isEmpty() || pending.wasUsed();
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
