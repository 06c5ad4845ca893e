package io.vecraft.storage.node.replica;

import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.state.ShardState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A shard's state in use. It is freed once, when it has been retired and its last lease has ended.
 * Safe for concurrent use.
 */
public final class ReplicaMemory {
  private static final int RETIRED = Integer.MIN_VALUE;

  private final ShardState state;
  private final ShardReads reads;
  private final int epoch;
  private final CompletableFuture<Boolean> freed = new CompletableFuture<>();

  /** The open leases, and {@link #RETIRED} added once. */
  private final AtomicInteger leases = new AtomicInteger();

  /**
   * Takes over a state.
   *
   * @param epoch of the replica's life in which the state is used
   */
  public ReplicaMemory(ShardState state, int epoch) {
    this.state = state;
    this.reads = new ShardReads(state);
    this.epoch = epoch;
  }

  /** Empty once it is retired. A refused lease is not counted: its end would free it again. */
  public Optional<Lease> lease() {
    return leases.getAndUpdate(count -> count < 0 ? count : count + 1) >= 0
        ? Optional.of(new Lease(this, state, reads))
        : Optional.empty();
  }

  void release() {
    if (leases.decrementAndGet() == RETIRED) {
      free();
    }
  }

  /** Gives no more leases. The result completes when the memory is freed. Called once. */
  public CompletionStage<Boolean> retire() {
    assert leases.get() >= 0 : state.id() + " is retired twice";
    if (leases.addAndGet(RETIRED) == RETIRED) {
      free();
    }
    return freed;
  }

  private void free() {
    try {
      state.close();
    } finally {
      freed.complete(true);
    }
  }

  public int epoch() {
    return epoch;
  }
}
