package io.vecraft.storage.node.fetch;

import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import java.util.HashMap;
import java.util.Map;

/**
 * When an erasure last began to clean each collection. The catalog forgets a finished erasure, but
 * SYSTEM is never cut. Safe for concurrent use.
 */
final class LastCleanings {
  private static final int PULL_RECORDS = 1_000;
  private static final long PULL_BYTES = 4L << 20;

  // Guarded by this.
  private final Map<String, Long> collectionsOfWaiting = new HashMap<>();
  private final Map<Long, Long> stamps = new HashMap<>();
  private long next = 1;

  /** The timestamp, or 0. The journals of all calls have the same SYSTEM. */
  synchronized long of(JournalApi journal, long collection) {
    var request =
        PullRequest.newBuilder()
            .setPartition(Partitions.SYSTEM)
            .setMaxRecords(PULL_RECORDS)
            .setMaxBytes(PULL_BYTES);
    PullResponse page;
    do {
      page = journal.pull(request.setFromOffset(next).build());
      page.getRecordsList()
          .forEach(
              record -> record.getOperationsList().forEach(one -> add(one, record.getStamp())));
      next = page.getNextOffset();
    } while (next <= page.getLastOffset());
    return stamps.getOrDefault(collection, 0L);
  }

  private void add(Operation operation, long stamp) {
    if (operation.hasErase()) {
      collectionsOfWaiting.put(
          operation.getErase().getId(), operation.getErase().getCollectionId());
    } else if (operation.getReportErasure().getBeginsCleaning()) {
      Long collection = collectionsOfWaiting.remove(operation.getReportErasure().getId());
      if (collection != null) {
        stamps.put(collection, stamp);
      }
    }
  }
}
