package io.vecraft.coordinator.write;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.proto.journal.Operation;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.util.List;

/**
 * Holds a write back while the text index of its shard is far behind, so that queries of words stay
 * quick during an import. It does so before the journal: the shards of many collections share a
 * replay, and slowing that would delay them all.
 *
 * <p>The fastest replica sets the pace, so one that is unresponsive holds no write up. Deletes
 * never wait. Safe for concurrent use.
 */
final class TextBacklogLimit {
  private static final long POLL_MILLIS = 5;

  private final ClusterAccess cluster;

  TextBacklogLimit(ClusterAccess cluster) {
    this.cluster = cluster;
  }

  /**
   * Waits for room, for half of the time that the request has left.
   *
   * @throws VecraftException {@code back_pressure}, unless the journal has the request already
   */
  void await(WriteContext context, List<Operation> operations) {
    long until = System.nanoTime() + context.deadline().remainingNanos() / 2;
    List<ShardId> shards =
        operations.stream().filter(o -> !o.hasDelete()).map(ShardIds::of).distinct().toList();
    for (ShardId shard : shards) {
      while (isOverloaded(shard)) {
        if (System.nanoTime() - until < 0) {
          pause();
        } else if (VersionLimit.isRetry(cluster, context)) {
          return;
        } else {
          throw new VecraftException(
              ErrorCode.BACK_PRESSURE,
              ("texts are written faster than shard %d indexes them: retry, with fewer writes at a"
                      + " time or a longer timeout")
                  .formatted(shard.shard()));
        }
      }
    }
  }

  private boolean isOverloaded(ShardId shard) {
    List<ShardReader> replicas = cluster.replicas().of(shard);
    return !replicas.isEmpty() && replicas.stream().allMatch(ShardReader::isTextOverloaded);
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VecraftException(
          ErrorCode.UNAVAILABLE, "interrupted while waiting for the text index");
    }
  }
}
