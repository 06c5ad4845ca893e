package io.vecraft.journal.archive.format;

import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.Record;
import java.util.ArrayList;
import java.util.List;

/**
 * Records without operations. They only keep offsets dense, so a sparse log object leaves them out
 * and its readers make them again.
 */
public final class EmptyRecords {
  /** Between two neighbouring stamps of one partition. */
  private static final long STEP = Stamp.MAX_SLOT + 1L;

  private EmptyRecords() {}

  /** An empty record in the place of another. */
  public static Record of(long offset, long stamp) {
    return Record.newBuilder().setOffset(offset).setStamp(stamp).setClosed(stamp).build();
  }

  /** Whether the record has nothing but an offset and a stamp. */
  public static boolean isEmpty(Record record) {
    return record.getOperationsCount() == 0
        && record.equals(of(record.getOffset(), record.getStamp()));
  }

  /**
   * The empty records before another one.
   *
   * <p>They get the highest stamps of the partition that are possible. None is below the stamp of
   * the record that was in its place, because those were different stamps of the partition, too. So
   * a moment before one of those records is also before the empty one. A journal that is read up to
   * a moment may end before empty records that were below it.
   *
   * @param first offset
   */
  static List<Record> between(long first, Record next) {
    var records = new ArrayList<Record>();
    for (long offset = first; offset < next.getOffset(); offset++) {
      records.add(before(next, offset));
    }
    return records;
  }

  /** The empty record at an offset, if all records from there up to another one are empty. */
  public static Record before(Record next, long offset) {
    return of(offset, next.getStamp() - (next.getOffset() - offset) * STEP);
  }
}
