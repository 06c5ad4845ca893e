package io.vecraft.journal.archive;

import com.google.common.base.Ticker;
import io.vecraft.journal.archive.format.LogName;
import io.vecraft.journal.archive.format.LogWriter;
import io.vecraft.journal.archive.format.RecordSum;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The newest small objects of a partition. Once there are enough of them they are written again as
 * one, so that a restore reads hundreds of objects and not tens of thousands. The small ones are
 * deleted a day later, when no reader needs them that has listed them before.
 *
 * <p>Not thread-safe.
 */
final class SmallObjects {
  /** A quarter of an hour of a partition that is always written to. */
  private static final int MERGED = 90;

  private static final long KEPT_NANOS = Duration.ofDays(1).toNanos();

  private final Ticker ticker;
  private final List<LogName> names = new ArrayList<>();
  private final Deque<Merged> merged = new ArrayDeque<>();
  private RecordSum totalBefore = RecordSum.ZERO;
  private long bytes;

  private record Merged(List<LogName> names, long sinceNanos) {}

  SmallObjects(Ticker ticker) {
    this.ticker = ticker;
  }

  /**
   * Notes an object that was written.
   *
   * @param before the sum of all records before it
   */
  void add(LogWriter.Written object, RecordSum before) {
    if (!names.isEmpty() && names.getLast().last() + 1 != object.name().first()) {
      names.clear();
    }
    if (names.isEmpty()) {
      totalBefore = before;
      bytes = 0;
    }
    names.add(object.name());
    bytes += object.content().length;
    if (bytes > PartitionArchiver.OBJECT_BYTES) {
      names.clear();
    }
  }

  /** Whether they are to be written again as one. */
  boolean isDue() {
    return names.size() >= MERGED;
  }

  long first() {
    return names.getFirst().first();
  }

  long last() {
    return names.getLast().last();
  }

  /** The sum of all records before the first. */
  RecordSum totalBefore() {
    return totalBefore;
  }

  /** Notes that another object has their records, up to its last one. */
  void merged(LogName by) {
    merged.add(
        new Merged(
            names.stream().filter(name -> name.last() <= by.last()).toList(), ticker.read()));
    names.clear();
  }

  /** Notes that the journal begins at an offset: what it no longer has cannot be written again. */
  void begins(long offset) {
    if (!names.isEmpty() && first() < offset) {
      names.clear();
    }
  }

  /** Those that may be deleted; each is returned once. */
  List<LogName> expired() {
    Merged oldest = merged.peekFirst();
    return oldest != null && ticker.read() - oldest.sinceNanos() > KEPT_NANOS
        ? merged.removeFirst().names()
        : List.of();
  }
}
