package io.vecraft.storage.rpc;

import io.vecraft.common.load.Cost;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.RunRequest;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.storage.read.SmallSearches;
import java.util.HashSet;

/** What the form of one round of a query says about its work on a shard. */
final class TaskCosts {
  private TaskCosts() {}

  static Cost of(RunRequest request) {
    var large = new HashSet<Object>();
    long ranked = 0;
    long fetched = 0;
    boolean vectors = false;
    for (ShardTask task : request.getTasks().getTasksList()) {
      if (task.hasFetch()) {
        fetched += task.getFetch().getIdsCount() > 0 ? task.getFetch().getIdsCount() : ranked;
        vectors |= task.getFetch().getVectors();
      } else if (!isSmall(task)) {
        large.add(task.getNearest().getExact() ? "exact" : task.getKindCase());
      }
      ranked =
          task.getNearest().getLimit() + task.getText().getLimit() + task.getOrder().getLimit();
    }
    return large.isEmpty() && fetched <= Cost.SMALL_RECORDS
        ? Cost.SMALL
        : Cost.ofRecords(
            fetched,
            vectors,
            request.getShard().getCollectionId(),
            large,
            Integer.highestOneBit(request.getTasks().getTasksCount()));
  }

  private static boolean isSmall(ShardTask task) {
    if (task.hasNearest()) {
      NearestTask nearest = task.getNearest();
      return !nearest.hasFilter()
          && nearest.getLimit() <= SmallSearches.CANDIDATES
          && SmallSearches.isWalk(
              nearest.getQuery().getVector(), nearest.getEf(), nearest.getExact());
    }
    if (task.hasText()) {
      return !task.getText().hasFilter()
          && task.getText().getLimit() <= SmallSearches.CANDIDATES
          && task.getText().getQuery().getSerializedSize() <= SmallSearches.WORDS_BYTES;
    }
    return task.hasTextStatistics() || task.hasSparseStatistics() || task.hasVersions();
  }
}
