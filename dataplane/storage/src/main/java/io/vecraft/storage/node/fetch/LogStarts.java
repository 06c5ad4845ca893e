package io.vecraft.storage.node.fetch;

import io.vecraft.journal.api.JournalApi;
import io.vecraft.proto.journal.PartitionStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The first offsets that the partitions still have. Asked once for all shards that are opened
 * together, so an answer may be a moment old: a replay that begins below a newer cut notices.
 * Thread-safe.
 */
final class LogStarts {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final JournalApi journal;

  // Guarded by this.
  private Map<Integer, Long> known = Map.of();
  private long askedAt = System.nanoTime() - FRESH_NANOS;

  LogStarts(JournalApi journal) {
    this.journal = journal;
  }

  /** The first offset of a partition; 1 where no journal node says. */
  synchronized long first(int partition) {
    if (System.nanoTime() - askedAt >= FRESH_NANOS) {
      Map<Integer, Long> now = new HashMap<>();
      for (PartitionStatus status : journal.status().getPartitionsList()) {
        now.put(status.getPartition(), status.getFirstOffset());
      }
      known = now;
      askedAt = System.nanoTime();
    }
    return known.getOrDefault(partition, 1L);
  }
}
