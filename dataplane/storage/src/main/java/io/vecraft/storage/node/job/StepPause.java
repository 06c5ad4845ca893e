package io.vecraft.storage.node.job;

import java.time.Duration;

/**
 * How long a node takes no step up after a step down. Nodes on one machine see the same free
 * memory, and may all take it at once; so the pause grows whenever a step up had to be undone. Not
 * thread-safe.
 */
final class StepPause {
  static final Duration FIRST = Duration.ofSeconds(10);
  static final Duration LONGEST = Duration.ofHours(1);
  private static final int GROWTH = 4;

  private long pauseNanos = FIRST.toNanos();
  private boolean paused;
  private boolean lastWasUp;
  private long lastNanos;

  void steppedDown(long nowNanos) {
    if (lastWasUp) {
      boolean undone = nowNanos - lastNanos < LONGEST.toNanos();
      pauseNanos = undone ? Math.min(GROWTH * pauseNanos, LONGEST.toNanos()) : FIRST.toNanos();
    }
    paused = true;
    lastWasUp = false;
    lastNanos = nowNanos;
  }

  void steppedUp(long nowNanos) {
    // A node that has never stepped down is only taking what is free.
    lastWasUp = lastWasUp || paused;
    paused = false;
    lastNanos = nowNanos;
  }

  boolean allowsStepUp(long nowNanos) {
    return !paused || nowNanos - lastNanos >= pauseNanos;
  }
}
