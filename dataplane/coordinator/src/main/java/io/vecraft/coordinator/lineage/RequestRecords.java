package io.vecraft.coordinator.lineage;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.write.CollectionRouter;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.api.RequestParts;
import io.vecraft.proto.journal.TraceRequest;
import io.vecraft.proto.journal.TracedRecord;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the records of a request from the journal: those under its id, then those of the collection
 * that it created in passing, then its numbered parts. For one thread.
 */
public final class RequestRecords {
  private static final int TRACE_LIMIT = 100;
  private static final Pattern CURSOR = Pattern.compile("([0-9]{1,9})-([0-9]{1,19})");

  /** Stands for the request's own id where the number of a part is expected. */
  private static final int OWN = CollectionRouter.MAKING - 1;

  private final JournalApi journal;
  private final String requestId;
  private final Deque<TracedRecord> read = new ArrayDeque<>();
  private int part = OWN;
  private long from;
  private boolean partEnded;
  private long last;

  /**
   * Begins at the first record, or at a {@link #cursor}.
   *
   * @throws VecraftException {@code invalid_argument} if the cursor is none
   */
  public RequestRecords(JournalApi journal, String requestId, Optional<String> cursor) {
    this.journal = journal;
    this.requestId = requestId;
    if (cursor.isPresent()) {
      Matcher parts = CURSOR.matcher(cursor.get());
      // Nineteen digits fit into 64 bits; those that overflow the sign are no timestamp.
      if (!parts.matches() || Long.parseUnsignedLong(parts.group(2)) <= 0) {
        throw new VecraftException(
            ErrorCode.INVALID_ARGUMENT, "the cursor is not one of this server's", "cursor");
      }
      part = Integer.parseInt(parts.group(1)) + OWN;
      from = Long.parseLong(parts.group(2));
    }
  }

  /** The next record; empty after the last one. */
  public Optional<TracedRecord> next() {
    while (read.isEmpty()) {
      if (partEnded) {
        if (from == 0 && part > CollectionRouter.MAKING) {
          return Optional.empty();
        }
        part++;
        from = 0;
      }
      read.addAll(
          journal
              .trace(
                  TraceRequest.newBuilder()
                      .setRequestId(part == OWN ? requestId : RequestParts.id(requestId, part))
                      .setFromStamp(from)
                      .setLimit(TRACE_LIMIT)
                      .build())
              .getRecordsList());
      partEnded = read.size() < TRACE_LIMIT;
      if (!read.isEmpty()) {
        from = read.getLast().getRecord().getStamp() + 1;
      }
    }
    TracedRecord record = read.removeFirst();
    last = record.getRecord().getStamp();
    return Optional.of(record);
  }

  /** Where a reader begins with the record that {@link #next} has returned last. */
  String cursor() {
    return (part - OWN) + "-" + last;
  }
}
