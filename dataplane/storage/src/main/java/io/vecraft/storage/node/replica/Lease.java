package io.vecraft.storage.node.replica;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.state.ShardState;

/** The only way to the memory of a replica, which stays until the lease is closed. */
public final class Lease implements AutoCloseable {
  private final ReplicaMemory memory;
  private final ShardState state;
  private final ShardReads reads;
  private boolean closed;

  Lease(ReplicaMemory memory, ShardState state, ShardReads reads) {
    this.memory = memory;
    this.state = state;
    this.reads = reads;
  }

  /** Must not be used after {@link #close}. */
  public ShardState state() {
    assert !closed : "the lease of " + state.id() + " has ended";
    return state;
  }

  ShardReads reads() {
    return reads;
  }

  /** The event that reports a damaged block of this memory. */
  public ReplicaEvent.Broken damaged(DamagedBlockException damage) {
    return ReplicaEvent.Broken.damaged(memory.epoch(), String.valueOf(damage.getMessage()));
  }

  /** Called once, by any thread. */
  @Override
  public void close() {
    assert !closed : "the lease of " + state.id() + " ends twice";
    closed = true;
    memory.release();
  }
}
