package io.vecraft.storage.shard;

import io.vecraft.common.Deadline;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.ScoreTask;
import io.vecraft.proto.storage.SparseStatistics;
import io.vecraft.proto.storage.VectorQuery;

/** The tasks of a query that compare vectors. */
final class VectorTasks {
  VectorTasks(ShardState state, long asOf, Deadline deadline) {}

  SparseStatistics sparseStatistics(VectorQuery task) {
    throw new UnsupportedOperationException("sparseStatistics");
  }

  RankedIds nearest(NearestTask task) {
    throw new UnsupportedOperationException("nearest");
  }

  RankedIds score(ScoreTask task) {
    throw new UnsupportedOperationException("score");
  }
}
