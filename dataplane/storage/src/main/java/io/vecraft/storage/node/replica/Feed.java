package io.vecraft.storage.node.replica;

import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.replay.PartitionReplay;
import io.vecraft.storage.shard.format.ShardShape;

/**
 * The connection of a replica's memory to the replay that applies records to it. It holds the
 * replay's lease, and the frontier. Safe for concurrent use.
 *
 * <p>Invariant: the memory has everything up to the frontier, also when the replay has continued
 * without it.
 */
public final class Feed {
  private final ShardReplica replica;
  private final int epoch;
  private final Lease lease;
  private final PartitionReplay replay;
  private final long base;
  private final boolean rebuilds;

  /** The schema stamp of the memory's definition. Guarded by the lock of the replay. */
  private long definedAt;

  private volatile boolean stopped;
  private long end; // guarded by this

  /**
   * The first feed of a state.
   *
   * @param collection as the state is defined
   * @param rebuilds whether the replica has had another state before
   */
  public Feed(
      ShardReplica replica,
      ReplicaMemory memory,
      PartitionReplay replay,
      CollectionState collection,
      boolean rebuilds) {
    this(replica, memory, replay, 0, collection.getSchemaStamp(), rebuilds);
  }

  private Feed(
      ShardReplica replica,
      ReplicaMemory memory,
      PartitionReplay replay,
      long reached,
      long definedAt,
      boolean rebuilds) {
    this.replica = replica;
    this.epoch = memory.epoch();
    this.lease = memory.lease().orElseThrow();
    this.replay = replay;
    this.base = Math.max(reached, lease.state().appliedStamp());
    this.definedAt = definedAt;
    this.rebuilds = rebuilds;
  }

  /**
   * The feed that takes its place, while nothing is applied.
   *
   * @param memory the same, or a compacted copy
   * @param reached the memory has everything up to here, if that is above the frontier
   */
  public Feed next(ReplicaMemory memory, PartitionReplay next, long reached) {
    long from = Math.max(frontier(), reached);
    return new Feed(replica, memory, next, from, definedAt, isRebuilding());
  }

  /** For the replay: takes a changed definition into use. */
  public void define(CollectionState collection) {
    if (collection.getSchemaStamp() > definedAt) {
      definedAt = collection.getSchemaStamp();
      replica.defined(collection);
      lease.state().define(ShardShape.of(collection.getDefinition()));
    }
  }

  public ShardReplica replica() {
    return replica;
  }

  public int epoch() {
    return epoch;
  }

  /** For the thread that holds the lock of the replay. */
  public Lease lease() {
    return lease;
  }

  public PartitionReplay replay() {
    return replay;
  }

  /** The memory had everything up to here when the feed began, even if the replay is behind. */
  public long base() {
    return base;
  }

  /** Whether it rebuilds the replica and has not been at the end of the journal yet. */
  public boolean isRebuilding() {
    return rebuilds && !replay.hasReachedEnd();
  }

  public long frontier() {
    // In this order, so that no reader sees a frontier above the one at which it stops.
    long reached = replay.frontier();
    return stopped ? stop() : Math.max(base, reached);
  }

  /** Called before the replay loses the memory; returns the last frontier. */
  synchronized long stop() {
    if (!stopped) {
      stopped = true;
      end = Math.max(base, replay.frontier());
    }
    return end;
  }

  public boolean isStopped() {
    return stopped;
  }
}
