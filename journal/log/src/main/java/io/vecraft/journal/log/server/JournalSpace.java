package io.vecraft.journal.log.server;

import java.util.Locale;
import java.util.Optional;

/**
 * The space of a journal node at one moment, in bytes.
 *
 * @param segments of all partitions
 * @param logs the consensus logs of replicated partitions
 * @param free on the file system, for this process
 * @param reserve that stays free: below, writes are refused
 * @param max of all segments: above, writes are refused
 */
public record JournalSpace(long segments, long logs, long free, long reserve, long max) {

  private static final int NEARLY_FULL_PERCENT = 85;

  /** What the journal takes. */
  public long used() {
    return segments + logs;
  }

  /**
   * What the journal can take; writes are refused above it. Files of others on the same disk count
   * by the room that they leave, not because they exist.
   */
  public long limit() {
    return Math.max(0, used() + Math.min(max - segments, free - reserve));
  }

  /** Whether writes are refused, or will be soon. */
  boolean isNearlyFull() {
    return excess(NEARLY_FULL_PERCENT) > 0;
  }

  /** By how much the journal exceeds a share of its limit; 100 percent are never exceeded. */
  long excess(int percent) {
    return percent == 100 ? 0 : Math.max(0, used() - (long) (limit() * (percent / 100.0)));
  }

  /**
   * Why appends are refused; empty if they are not.
   *
   * @param pending bytes that are still to be written for the appends that were accepted
   */
  Optional<String> problem(long pending) {
    if (segments > max) {
      return Optional.of(
          "the journal is full: it holds %s, the limit is %s; raise --journal-bytes-max, or enlarge a disk that it shares with storage"
              .formatted(mib(segments), mib(max)));
    }
    if (free - pending < reserve) {
      return Optional.of(
          "the journal disk is full: %s are free, writes in progress need %s, and %s must stay free (--disk-reserve-bytes); enlarge the disk or free space on it"
              .formatted(mib(free), mib(pending), mib(reserve)));
    }
    return Optional.empty();
  }

  private static String mib(long bytes) {
    return String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1L << 20));
  }
}
