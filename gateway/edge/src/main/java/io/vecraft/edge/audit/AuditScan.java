package io.vecraft.edge.audit;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.append.AuditPartition;
import io.vecraft.proto.journal.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the events that match a query, in the order of the partition. About a megabyte of the log
 * is in memory at a time. For one thread.
 */
public final class AuditScan implements EventPages {
  /** The offset of a record, the next line in it, and the last offset; 0 if there is no end. */
  private static final Pattern CURSOR =
      Pattern.compile("([1-9][0-9]{0,17})-([0-9]{1,9})-([0-9]{1,18})");

  /** How far the clock of a gateway may be ahead of the journal's. */
  static final long SKEW_MS = TimeUnit.MINUTES.toMillis(10);

  static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  static final int RECORDS_MAX = 4_096;
  private static final long ENDLESS = Long.MAX_VALUE - 1;

  private final AuditPartition partition;
  private final AuditQuery query;
  private long offset = 1;
  private int line;
  private long end;
  private boolean isFromBeginning = true;

  /** The timestamp of the record at the offset, or a lower one after the record before it. */
  private long stamp = -1;

  /**
   * An event.
   *
   * @param line one JSON object, as it is stored
   * @param cursor continues after it
   */
  public record Event(String line, String cursor) {}

  private AuditScan(AuditPartition partition, AuditQuery query) {
    this.partition = partition;
    this.query = query;
  }

  /**
   * A scan up to the last event that is durable now. Later pages end there too, because each of
   * them adds an event of its own.
   *
   * @param follow whether it has no end instead
   * @throws VecraftException {@code invalid_argument} for a cursor of another log
   */
  public static AuditScan open(
      AuditPartition partition,
      AuditQuery query,
      Optional<String> cursor,
      boolean follow,
      Deadline deadline) {
    var scan = new AuditScan(partition, query);
    long last = partition.hasBegun() ? partition.lastOffset(deadline) : 0;
    scan.end = last;
    if (cursor.isPresent()) {
      scan.resume(cursor.get(), last);
    } else if (last > 0) {
      scan.seek(last, deadline);
    }
    if (follow && partition.hasBegun()) {
      scan.end = ENDLESS;
    }
    return scan;
  }

  private void resume(String cursor, long last) {
    Matcher parts = CURSOR.matcher(cursor);
    if (!parts.matches()
        || Long.parseLong(parts.group(1)) > last + 1
        || Long.parseLong(parts.group(3)) > last) {
      throw foreignCursor();
    }
    offset = Long.parseLong(parts.group(1));
    line = Integer.parseInt(parts.group(2));
    end = parts.group(3).equals("0") ? last : Long.parseLong(parts.group(3));
    isFromBeginning = false;
  }

  static VecraftException foreignCursor() {
    return new VecraftException(
        ErrorCode.INVALID_ARGUMENT, "the cursor is not one of this audit log", "cursor");
  }

  /** Skips what is too early, and the empty records that a restore has for expired events. */
  private void seek(long last, Deadline deadline) {
    offset = skip(partition, last, query::isBeforeRange, deadline);
    stamp = query.from().isPresent() ? -1 : 0;
    isFromBeginning = offset == 1 && query.from().isEmpty();
  }

  /** The offset after the records at the beginning of the log for which a test holds. */
  static long skip(AuditPartition partition, long last, Predicate<Record> test, Deadline deadline) {
    long low = partition.read(last, 1).getFirstOffset();
    long high = test.test(at(partition, low, deadline)) ? last + 1 : low;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (test.test(at(partition, middle, deadline))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static Record at(AuditPartition partition, long wanted, Deadline deadline) {
    while (true) {
      List<Record> records = partition.read(wanted, 1).getRecordsList();
      if (!records.isEmpty()) {
        return records.getFirst();
      }
      deadline.check("reading the audit log");
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public List<Event> next(int limit, Deadline deadline) {
    var events = new ArrayList<Event>();
    if (isDone()) {
      return events;
    }
    for (Record record : records(deadline)) {
      if (record.getOffset() < offset) {
        continue;
      }
      if (record.getOffset() > end || query.isAfterRange(record)) {
        finish();
        break;
      }
      line = record.getOffset() == offset ? line : 0;
      offset = record.getOffset();
      stamp = record.getStamp();
      if (!collect(record, limit, events)) {
        break;
      }
      offset++;
      stamp++;
      line = 0;
    }
    return events;
  }

  private List<Record> records(Deadline deadline) {
    if (query.requestId().isPresent() && end != ENDLESS) {
      stamp = stamp < 0 ? at(partition, offset, deadline).getStamp() : stamp;
      List<Record> found = partition.find(query.requestId().get(), stamp, deadline);
      if (found.isEmpty()) {
        finish();
      } else if (found.getLast().getOffset() < offset) {
        stamp = found.getLast().getStamp() + 1;
      }
      return found;
    }
    List<Record> records = partition.read(offset, RECORDS_MAX).getRecordsList();
    if (records.isEmpty()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    return records;
  }

  private void finish() {
    end = Math.min(end, offset - 1);
  }

  /** Returns false if the limit has ended it before the record's last line. */
  private boolean collect(Record record, int limit, List<Event> events) {
    List<String> lines = query.linesOf(record);
    while (line < lines.size()) {
      if (events.size() == limit) {
        return false;
      }
      String next = lines.get(line++);
      if (query.matches(next)) {
        events.add(new Event(next, offset + "-" + line + "-0"));
      }
    }
    return true;
  }

  @Override
  public boolean isDone() {
    return offset > end;
  }

  @Override
  public Optional<String> cursor() {
    return isDone() ? Optional.empty() : Optional.of(offset + "-" + line + "-" + end);
  }

  /** Whether the first event of every gateway is within the scan. */
  boolean isFromBeginning() {
    return isFromBeginning;
  }

  AuditQuery query() {
    return query;
  }
}
