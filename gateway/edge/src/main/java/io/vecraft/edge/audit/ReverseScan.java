package io.vecraft.edge.audit;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.append.AuditPartition;
import io.vecraft.proto.journal.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the events that match a query, the newest first. The journal reads only forwards, so this
 * steps back by as many records as one read returns. For one thread.
 */
public final class ReverseScan implements EventPages {
  /** The offset of a record, and how many of its last lines are passed. */
  private static final Pattern CURSOR = Pattern.compile("([1-9][0-9]{0,17})-([0-9]{1,9})");

  private final AuditPartition partition;
  private final AuditQuery query;
  private long first = 1;
  private long offset;
  private int passed;
  private int step = 64;

  private ReverseScan(AuditPartition partition, AuditQuery query) {
    this.partition = partition;
    this.query = query;
  }

  /** A scan from the last event that is durable now, or from a cursor of this order. */
  public static ReverseScan open(
      AuditPartition partition, AuditQuery query, Optional<String> cursor, Deadline deadline) {
    var scan = new ReverseScan(partition, query);
    long last = partition.hasBegun() ? partition.lastOffset(deadline) : 0;
    scan.offset = last;
    if (cursor.isPresent()) {
      Matcher parts = CURSOR.matcher(cursor.get());
      if (!parts.matches() || Long.parseLong(parts.group(1)) > last) {
        throw AuditScan.foreignCursor();
      }
      scan.offset = Long.parseLong(parts.group(1));
      scan.passed = Integer.parseInt(parts.group(2));
    } else if (last > 0 && query.to().isPresent()) {
      scan.offset = AuditScan.skip(partition, last, r -> !query.isAfterRange(r), deadline) - 1;
    }
    if (last > 0) {
      scan.first = AuditScan.skip(partition, last, query::isBeforeRange, deadline);
    }
    return scan;
  }

  @Override
  public List<AuditScan.Event> next(int limit, Deadline deadline) {
    var events = new ArrayList<AuditScan.Event>();
    for (Record record : isDone() ? List.<Record>of() : records().reversed()) {
      List<String> lines = query.linesOf(record).reversed();
      while (passed < lines.size()) {
        if (events.size() == limit) {
          return events;
        }
        String line = lines.get(passed++);
        if (query.matches(line)) {
          events.add(new AuditScan.Event(line, position()));
        }
      }
      offset--;
      passed = 0;
    }
    return events;
  }

  /** The records that end at the offset; none if the read ended before it. */
  private List<Record> records() {
    int wanted = (int) Math.min(step, offset - first + 1);
    List<Record> records = partition.read(offset - wanted + 1, wanted).getRecordsList();
    if (records.size() == wanted) {
      step = Math.min(AuditScan.RECORDS_MAX, step + step / 4 + 1);
      return records;
    }
    if (records.isEmpty()) {
      LockSupport.parkNanos(AuditScan.POLL_NANOS);
    }
    step = Math.max(1, records.size() / 2);
    return List.of();
  }

  @Override
  public boolean isDone() {
    return offset < first;
  }

  @Override
  public Optional<String> cursor() {
    return isDone() ? Optional.empty() : Optional.of(position());
  }

  private String position() {
    return offset + "-" + passed;
  }
}
