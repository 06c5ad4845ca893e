package io.vecraft.control;

import io.vecraft.storage.read.ReplicaSums;
import io.vecraft.storage.read.ShardId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the comparisons of replicas have found, and which are due. Safe for concurrent use. */
final class Comparisons {
  private final Duration interval;
  private final Map<ShardId, Long> agreedNanos = new ConcurrentHashMap<>();
  private final Set<ShardId> diverged = ConcurrentHashMap.newKeySet();

  Comparisons(Duration interval) {
    this.interval = interval;
  }

  /** Forgets all other shards. */
  void retain(Set<ShardId> shards) {
    agreedNanos.keySet().retainAll(shards);
    diverged.retainAll(shards);
  }

  /** A shard stays due until all its replicas have agreed. */
  boolean isDue(ShardId shard, long nanos) {
    Long agreed = agreedNanos.get(shard);
    return agreed == null || nanos - agreed >= interval.toNanos();
  }

  /** Returns whether all replicas agree. One that did not answer may be the one that differs. */
  boolean add(ShardId shard, ReplicaSums sums, int replicas, long nanos) {
    if (!sums.suspects().isEmpty()) {
      diverged.add(shard);
      return false;
    }
    if (sums.byNode().size() < replicas) {
      return false;
    }
    diverged.remove(shard);
    agreedNanos.put(shard, nanos);
    return true;
  }

  int diverged() {
    return diverged.size();
  }
}
