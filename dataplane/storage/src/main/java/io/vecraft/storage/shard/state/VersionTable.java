package io.vecraft.storage.shard.state;

import io.vecraft.index.memory.ChunkEditor;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.storage.shard.format.RowKind;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.roaringbitmap.RoaringBitmap;

/**
 * The rows of a shard, one for each operation, by ascending stamp. All of a row is fixed when it is
 * appended, but for its end, which is set once: when the next version of its record comes.
 *
 * <p>One thread appends and sets ends; readers of rows below {@link #size()} take no lock.
 */
public final class VersionTable implements RowOrdinals, AutoCloseable {
  /** No row, no ordinal. */
  public static final int NONE = -1;

  /**
   * In place of the row before: a compaction has removed the version, the row is kept for the
   * outcome of its operation. It is in no chain and never visible.
   */
  static final int OUTCOME_ONLY = -2;

  /** End of a version that is current. */
  public static final long CURRENT = Long.MAX_VALUE;

  private static final RowFormat ROWS = new RowFormat("rows", 32, true);
  private static final RowFormat ENDS = new RowFormat("ends", 8, false);
  private static final int BEGIN = 0;
  private static final int PAYLOAD = 8;
  private static final int PREVIOUS = 16;
  private static final int ORDINAL = 20;
  private static final int OPERATION_AND_KIND = 24;
  private static final int LIVE = 28;
  private static final int KIND_BITS = 3;
  private static final int KIND_MASK = (1 << KIND_BITS) - 1;
  private static final int STEP = 1024;

  private final RowStore rows;
  private final RowStore ends;
  private final VisibleVersions visible = new VisibleVersions(this);
  private volatile int size;

  private final OrdinalRuns runs = new OrdinalRuns(this);

  /** Versions that an erasure covers. It is replaced, never changed. */
  private volatile RoaringBitmap hidden = new RoaringBitmap();

  private VersionTable(RowStore rows, RowStore ends, int size) {
    this.rows = rows;
    this.ends = ends;
    this.size = size;
  }

  static VersionTable create() {
    return new VersionTable(RowStore.create(ROWS), RowStore.create(ENDS), 0);
  }

  static VersionTable open(
      Path directory, List<StoredFile> rowFiles, List<StoredFile> endFiles, int size)
      throws IOException {
    RowStore rows = RowStore.open(ROWS, directory, rowFiles, size);
    try {
      return new VersionTable(rows, RowStore.open(ENDS, directory, endFiles, size), size);
    } catch (IOException | RuntimeException e) {
      rows.close();
      throw e;
    }
  }

  /** Rows so far. */
  public int size() {
    return size;
  }

  int append(long begin, long payload, int previous, int ordinal, int operation, RowKind kind) {
    int change = kind == RowKind.CREATED ? 1 : kind == RowKind.DELETED ? -1 : 0;
    return append(begin, payload, previous, ordinal, operation, kind, change);
  }

  /**
   * Appends a row whose part in the number of records does not follow from its kind.
   *
   * @param change records that there are more after it
   */
  int append(
      long begin,
      long payload,
      int previous,
      int ordinal,
      int operation,
      RowKind kind,
      int change) {
    int row = size;
    assert row == 0 || begin >= begin(row - 1)
        : "row " + row + " begins at " + begin + ", the one before at " + begin(row - 1);
    assert previous < row && previous >= OUTCOME_ONLY
        : "row " + row + " names row " + previous + " as the one before";
    assert (row == 0 ? 0 : live(row - 1)) + change >= 0 : "fewer than no records at row " + row;
    if (row == Integer.MAX_VALUE - STEP) {
      throw new IllegalStateException("a shard holds at most " + row + " operations");
    }
    if (row % STEP == 0 || rows.capacity() <= row || ends.capacity() <= row) {
      rows.ensure(row + (long) STEP);
      ends.ensure(row + (long) STEP);
    }
    rows.setLong(row, BEGIN, begin);
    rows.setLong(row, PAYLOAD, payload);
    rows.setInt(row, PREVIOUS, previous);
    rows.setInt(row, ORDINAL, ordinal);
    rows.setInt(row, OPERATION_AND_KIND, operation << KIND_BITS | kind.code());
    rows.setInt(row, LIVE, (row == 0 ? 0 : live(row - 1)) + change);
    size = row + 1;
    return row;
  }

  public long begin(int row) {
    return rows.getLong(row, BEGIN);
  }

  /** From where no read sees the version: its {@link #storedEnd}, or 0 if it is hidden. */
  public long end(int row) {
    return isHidden(row) ? 0 : storedEnd(row);
  }

  /** Where the version ends by the log, {@link #CURRENT} if it has not. */
  public long storedEnd(int row) {
    long end = ends.getLong(row, 0);
    return end == 0 ? CURRENT : end;
  }

  /** Ends a version that is current. */
  void setEnd(int row, long end) {
    assert storedEnd(row) == CURRENT
        : "row " + row + " has ended at " + storedEnd(row) + " already";
    assert end >= begin(row) : "row " + row + " begins at " + begin(row) + " and ends at " + end;
    ends.setLong(row, 0, end);
  }

  public long payload(int row) {
    return rows.getLong(row, PAYLOAD);
  }

  public int previous(int row) {
    return rows.getInt(row, PREVIOUS);
  }

  /** Whether only the outcome of the operation is left. */
  public boolean isOutcomeOnly(int row) {
    return previous(row) == OUTCOME_ONLY;
  }

  @Override
  public int ordinal(int row) {
    return rows.getInt(row, ORDINAL);
  }

  @Override
  public void ordinals(int[] ofRows, int count, int[] into) {
    runs.ordinals(ofRows, count, into);
  }

  public int operation(int row) {
    return rows.getInt(row, OPERATION_AND_KIND) >>> KIND_BITS;
  }

  public RowKind kind(int row) {
    return RowKind.of(rows.getInt(row, OPERATION_AND_KIND) & KIND_MASK);
  }

  /** Records of the database that existed after this row. */
  @Override
  public int live(int row) {
    return rows.getInt(row, LIVE);
  }

  /**
   * Whether each row below {@code end} has created a record, so that none has ended another, and
   * none is hidden.
   */
  public boolean noneEnded(int end) {
    return end == 0 || (live(end - 1) == end && hidden.isEmpty());
  }

  /** Whether the row is a version of its record that is visible at {@code stamp}. */
  public boolean visible(int row, long stamp) {
    return exists(row, stamp) && !isHidden(row);
  }

  /** The same, hidden or not. Conditions depend on such a version, so a copy must keep it. */
  public boolean exists(int row, long stamp) {
    if (begin(row) > stamp || storedEnd(row) <= stamp) {
      return false;
    }
    RowKind kind = kind(row);
    return kind.effective() && kind != RowKind.DELETED;
  }

  /** Whether the row has the contents of a record. */
  boolean isVersion(int row) {
    RowKind kind = kind(row);
    return kind.effective() && kind != RowKind.DELETED && !isOutcomeOnly(row);
  }

  /** All rows that are {@link #visible} at a timestamp. Not to be changed. */
  public RoaringBitmap at(long stamp) {
    RoaringBitmap existing = visible.below(firstAbove(stamp));
    RoaringBitmap erased = hidden;
    return erased.isEmpty() ? existing : RoaringBitmap.andNot(existing, erased);
  }

  /** Hides versions from the reads of every timestamp. One call at a time. */
  void hide(RoaringBitmap versions) {
    if (!hidden.contains(versions)) {
      hidden = RoaringBitmap.or(hidden, versions);
    }
  }

  /** The hidden versions: the same object until there are more. Not to be changed. */
  public RoaringBitmap hidden() {
    return hidden;
  }

  public boolean isHidden(int row) {
    RoaringBitmap now = hidden;
    return !now.isEmpty() && now.contains(row);
  }

  /** The hidden versions that {@link #live} counts at a timestamp. */
  public IntStream hiddenAt(long stamp) {
    return hidden.stream().filter(row -> exists(row, stamp));
  }

  /** The first row that begins above {@code stamp}; {@link #size()} if there is none. */
  public int firstAbove(long stamp) {
    int low = 0;
    int high = size;
    if (high == 0 || begin(high - 1) <= stamp) {
      // Most reads are of the present.
      return high;
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (begin(middle) > stamp) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  List<StoredFile> writeRows(Path directory, long generation, int count) throws IOException {
    VarHandle.acquireFence();
    return rows.write(directory, generation, count, ChunkEditor.NONE);
  }

  /** Stores the ends of the first {@code count} rows as they were at {@code stamp}. */
  List<StoredFile> writeEnds(Path directory, long generation, int count, long stamp)
      throws IOException {
    var layout = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    ChunkEditor asOf =
        (copy, first, n) -> {
          boolean differs = false;
          for (long i = 0; i < n; i++) {
            // Read again: a copy made while an end is set may hold half of it.
            long end = ends.getLong(first + i, 0);
            boolean later = end > stamp;
            copy.set(layout, i * Long.BYTES, later ? 0 : end);
            differs |= later;
          }
          return differs;
        };
    return ends.write(directory, generation, count, asOf);
  }

  void verifyAll() {
    ends.verifyAll();
    rows.verifyAll();
  }

  long offHeapBytes() {
    return rows.offHeapBytes() + ends.offHeapBytes();
  }

  @Override
  public void close() {
    rows.close();
    ends.close();
  }
}
