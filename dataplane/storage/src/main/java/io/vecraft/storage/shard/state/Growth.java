package io.vecraft.storage.shard.state;

import java.util.concurrent.TimeUnit;

/**
 * Tells whether an import is adding to a large graph, so that checkpoints write less of it, and
 * when that has ended. Times are those of {@link System#nanoTime}. Thread-safe.
 */
final class Growth {
  private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The links of a graph below so many times its largest backlog are soon written. */
  private static final int BACKLOGS_MIN = 8;

  // Guarded by this.
  private int markedSize;
  private long markedAt;
  private long grewAt;
  private boolean hasGrown;

  Growth(int size, long now) {
    this.markedSize = size;
    this.markedAt = now;
  }

  /** An import brings two backlogs within the time of a rest, or keeps the graph behind. */
  synchronized void observe(int size, int waiting, int backlogMax, long now) {
    boolean isMuch = size - markedSize > 2L * backlogMax;
    if ((isMuch || waiting > backlogMax / 4) && size > (long) BACKLOGS_MIN * backlogMax) {
      hasGrown = true;
      grewAt = now;
    }
    if (isMuch || now - markedAt >= REST_NANOS) {
      markedSize = size;
      markedAt = now;
    }
  }

  synchronized boolean isRunning(long now) {
    return hasGrown && now - grewAt < REST_NANOS;
  }

  /** Whether an import has ended since {@link #forget}. */
  synchronized boolean hasEnded(long now) {
    return hasGrown && !isRunning(now);
  }

  synchronized void forget() {
    hasGrown = false;
  }
}
