package io.vecraft.storage.node.feed;

import io.vecraft.common.Idleness;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Whether the replicas of a node are changing. While they rest, the rounds that look at all of them
 * become rarer with their number, so that more idle collections cost no more work. Safe for
 * concurrent use.
 */
public final class Activity {
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long NANOS_PER_REPLICA = TimeUnit.MILLISECONDS.toNanos(20);

  private final LongSupplier nanos;
  private volatile long changed;
  private volatile int replicas;

  Activity(LongSupplier nanos) {
    this.nanos = nanos;
    this.changed = nanos.getAsLong();
  }

  /** A record was applied or indexed. */
  void notice() {
    Idleness.PROCESS.noticeWork();
    changed = nanos.getAsLong();
  }

  void count(int present) {
    if (present != replicas) {
      replicas = present;
      notice();
    }
  }

  public boolean isResting() {
    return nanos.getAsLong() - changed > QUIET_NANOS;
  }

  /** Decides for one loop whether its next round is to run. */
  public BooleanSupplier pace() {
    var last = new AtomicLong(nanos.getAsLong());
    return () -> {
      long now = nanos.getAsLong();
      boolean isDue =
          last.get() - changed <= QUIET_NANOS || now - last.get() >= replicas * NANOS_PER_REPLICA;
      if (isDue) {
        last.set(now);
      }
      return isDue;
    };
  }
}
