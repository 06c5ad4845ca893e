package io.vecraft.storage.shard;

import io.vecraft.common.Deadline;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.TextQuery;
import io.vecraft.proto.storage.TextStatistics;
import io.vecraft.proto.storage.TextTask;

/** The tasks of a query that read the text index. */
final class TextTasks {
  TextTasks(ShardState state, long asOf, Deadline deadline) {}

  TextStatistics textStatistics(TextQuery task) {
    throw new UnsupportedOperationException("textStatistics");
  }

  RankedIds text(TextTask task) {
    throw new UnsupportedOperationException("text");
  }
}
