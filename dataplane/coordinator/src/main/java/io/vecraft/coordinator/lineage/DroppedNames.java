package io.vecraft.coordinator.lineage;

import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.CollectionHistory;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import java.util.Optional;

/**
 * The last names of dropped collections. The catalog has forgotten them, so they are read from
 * SYSTEM, which is never cut, when they are first needed. Safe for concurrent use.
 */
final class DroppedNames {
  private static final int PULL_RECORDS = 1_000;
  private static final long PULL_BYTES = 4L << 20;

  // Guarded by this.
  private final CollectionHistory history = new CollectionHistory();
  private long next = 1;

  synchronized Optional<String> of(long collection, JournalApi journal) {
    while (!history.isDropped(collection)) {
      PullResponse page =
          journal.pull(
              PullRequest.newBuilder()
                  .setPartition(Partitions.SYSTEM)
                  .setFromOffset(next)
                  .setMaxRecords(PULL_RECORDS)
                  .setMaxBytes(PULL_BYTES)
                  .build());
      if (page.getRecordsCount() == 0) {
        break;
      }
      page.getRecordsList().forEach(history::add);
      next = page.getNextOffset();
    }
    return history.name(collection, Stamp.INFINITY);
  }
}
