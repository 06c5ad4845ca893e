package io.vecraft.edge.audit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The events of a gateway that are not durable yet, oldest first, within a limit of bytes. An event
 * that does not fit is counted, and a gap stands in its place. Safe for concurrent use.
 *
 * <p>Until the audit log is {@linkplain #open opened}, nothing is promised: the buffer holds the
 * newest events of the last day, and drops older ones without counting them.
 */
final class AuditBuffer {
  /** What an entry takes besides its fields. */
  private static final int ENTRY_BYTES = 192;

  private static final long HELD_BYTES = 512 << 10;

  private final long bytesMax;
  private final LongSupplier clock;

  // Guarded by this.
  private final ArrayDeque<Entry> waiting = new ArrayDeque<>();
  private CompletableFuture<Boolean> newest = CompletableFuture.completedFuture(true);
  private boolean open;
  private long bytes;
  private long millis;
  private long gap;
  private long lost;

  /**
   * An event without its number and its chain.
   *
   * @param fields a JSON object
   * @param requestId empty if it is of no request
   * @param skips numbers that are left out before it, for events that were lost
   * @param isHead whether it is also written outside of the journal
   * @param written completes with true when it is durable, with false when it is lost
   */
  record Entry(
      long millis,
      byte[] fields,
      String requestId,
      long skips,
      boolean isHead,
      CompletableFuture<Boolean> written) {
    long bytes() {
      return (long) fields.length + ENTRY_BYTES;
    }
  }

  AuditBuffer(long bytesMax, LongSupplier clock) {
    this.bytesMax = bytesMax;
    this.clock = clock;
  }

  /** Adds an event; returns {@link Entry#written}. */
  synchronized CompletableFuture<Boolean> add(byte[] fields, String requestId) {
    Entry entry = entry(fields, requestId, 0, false);
    if (open && bytes + entry.bytes() > bytesMax) {
      lose(1);
      return CompletableFuture.completedFuture(false);
    }
    markGap();
    put(entry);
    while (!open && bytes > Math.min(HELD_BYTES, bytesMax)) {
      dropOldest();
    }
    return entry.written();
  }

  /** Adds a head, whatever the limit; the caller adds them rarely. */
  synchronized void addHead(byte[] fields) {
    markGap();
    put(entry(fields, "", 0, true));
  }

  /** From now on every event is written or counted; the first one is this head. Idempotent. */
  synchronized void open(byte[] fields) {
    if (open) {
      return;
    }
    open = true;
    long now = now();
    while (!waiting.isEmpty() && waiting.getFirst().millis() < now - AuditQuery.LATE.toMillis()) {
      dropOldest();
    }
    long time = waiting.isEmpty() ? now : waiting.getFirst().millis();
    var first = new Entry(time, fields, "", 0, true, new CompletableFuture<>());
    if (waiting.isEmpty()) {
      newest = first.written();
    }
    waiting.addFirst(first);
    bytes += first.bytes();
  }

  private void dropOldest() {
    Entry dropped = waiting.removeFirst();
    bytes -= dropped.bytes();
    dropped.written().complete(false);
  }

  private Entry entry(byte[] fields, String requestId, long skips, boolean isHead) {
    return new Entry(now(), fields, requestId, skips, isHead, new CompletableFuture<>());
  }

  /** Never decreases, so that a range of time is a range of a gateway's numbers. */
  private long now() {
    millis = Math.max(millis, clock.getAsLong());
    return millis;
  }

  private void put(Entry entry) {
    waiting.addLast(entry);
    bytes += entry.bytes();
    newest = entry.written();
  }

  private void lose(long events) {
    gap += events;
    lost += events;
  }

  private void markGap() {
    if (gap > 0) {
      byte[] fields = AuditKind.GAP.event().number("lost", gap).endObject().bytes();
      put(new Entry(millis, fields, "", gap, false, new CompletableFuture<>()));
      gap = 0;
    }
  }

  /** The oldest events, about so many bytes of them; they count until they are settled. */
  synchronized List<Entry> take(long bytesWanted) {
    if (waiting.isEmpty()) {
      markGap();
    }
    var taken = new ArrayList<Entry>();
    long size = 0;
    while (!waiting.isEmpty()
        && (taken.isEmpty() || size + waiting.getFirst().bytes() <= bytesWanted)) {
      size += waiting.getFirst().bytes();
      taken.add(waiting.removeFirst());
    }
    return taken;
  }

  /** Events that were taken are durable, or will never be. */
  void settle(List<Entry> taken, boolean written) {
    synchronized (this) {
      for (Entry entry : taken) {
        bytes -= entry.bytes();
        if (!written) {
          gap += entry.skips();
          lose(entry.skips() == 0 ? 1 : 0);
        }
      }
    }
    taken.forEach(entry -> entry.written().complete(written));
  }

  /** Completes when all events so far are settled. */
  synchronized CompletableFuture<Boolean> newest() {
    return newest;
  }

  synchronized boolean isEmpty() {
    return bytes == 0 && gap == 0;
  }

  synchronized long bytes() {
    return bytes;
  }

  /** Events that were lost since the start. */
  synchronized long lost() {
    return lost;
  }
}
