package io.vecraft.storage.node;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.state.ShardState;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A shard's state in use. Its memory is freed once, when it has been retired and the last use of it
 * has ended. Safe for concurrent use.
 */
final class MountedShard {
  private static final int RETIRED = Integer.MIN_VALUE;

  private final ShardState state;
  private final ShardReads reads;

  /** Uses under way, and {@link #RETIRED} added once. */
  private final AtomicInteger uses = new AtomicInteger();

  MountedShard(ShardState state) {
    this.state = state;
    this.reads = new ShardReads(state);
  }

  /** Runs {@code use} while the memory is there; {@code unavailable} once retired. */
  <T> T use(Function<MountedShard, T> use) {
    return useCurrent(() -> this, use);
  }

  /**
   * As {@link #use}, with the state that is in use now. A retired one is no reason to refuse if
   * another has taken its place.
   */
  static <T> T useCurrent(Supplier<MountedShard> current, Function<MountedShard, T> use) {
    MountedShard shard = current.get();
    while (!shard.enter()) {
      MountedShard next = current.get();
      if (next == shard) {
        throw new VecraftException(
            ErrorCode.UNAVAILABLE, "shard " + shard.state.id() + " has gone");
      }
      shard = next;
    }
    try {
      return use.apply(shard);
    } finally {
      shard.leave();
    }
  }

  /** A refused use is not counted: its end would close the state a second time. */
  private boolean enter() {
    return uses.getAndUpdate(count -> count < 0 ? count : count + 1) >= 0;
  }

  private void leave() {
    if (uses.decrementAndGet() == RETIRED) {
      state.close();
    }
  }

  /**
   * Frees the memory as soon as nobody uses it. To be called once, when nothing is applied to it.
   */
  void retire() {
    if (uses.addAndGet(RETIRED) == RETIRED) {
      state.close();
    }
  }

  /** The state; within {@link #use}, or by the one thread that applies. */
  ShardState state() {
    return state;
  }

  ShardReads reads() {
    return reads;
  }
}
