package io.vecraft.storage.node.job;

import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.StorageNodeView;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Lets one replica of a shard be compacted at a time, while the others serve undisturbed.
 *
 * <p>Each node reports which of its replicas are being compacted. Two nodes that start at the same
 * moment see each other a moment later, and the one with the smaller name continues. A node that is
 * not connected is not waited for: replicas may be compacted together, it only costs time.
 */
final class CompactionTurns {
  private static final Duration STEP = Duration.ofMillis(50);

  private final Supplier<List<? extends StorageNodeView>> others;
  private final Duration notice;

  /**
   * @param others the other storage nodes
   * @param notice after this time all of them know what this one has reported
   */
  CompactionTurns(Supplier<List<? extends StorageNodeView>> others, Duration notice) {
    this.others = others;
    this.notice = notice;
  }

  /**
   * Reports that the replica is being compacted, unless another one of its shard is. The caller
   * ends the turn with {@link ShardReplica#compacting(boolean)}.
   */
  boolean take(ShardReplica replica, BooleanSupplier stop) {
    if (anyCompacts(replica.shard(), other -> true)) {
      return false;
    }
    replica.compacting(true);
    boolean taken =
        !hasOthers(replica.shard())
            || (await(stop)
                && !anyCompacts(
                    replica.shard(), other -> other.node().compareTo(replica.node()) < 0));
    replica.compacting(taken);
    return taken;
  }

  private boolean hasOthers(ShardId shard) {
    return others.get().stream().anyMatch(node -> node.reader(shard).isPresent());
  }

  private boolean anyCompacts(ShardId shard, Predicate<ShardReader> which) {
    return others.get().stream()
        .flatMap(node -> node.reader(shard).stream())
        .anyMatch(other -> other.isCompacting() && which.test(other));
  }

  private boolean await(BooleanSupplier stop) {
    try {
      for (Duration left = notice; left.isPositive(); left = left.minus(STEP)) {
        if (stop.getAsBoolean()) {
          return false;
        }
        Thread.sleep(STEP);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
