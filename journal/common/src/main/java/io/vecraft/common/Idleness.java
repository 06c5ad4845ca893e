package io.vecraft.common;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Lets the timers of a single server fire rarely while it has no request and nothing to apply or
 * index, because their wake-ups are all that it costs then. The next work wakes them at once. The
 * processes of a cluster never rest, since they also watch each other. Safe for concurrent use.
 */
public final class Idleness {
  /** That of this process. */
  public static final Idleness PROCESS = new Idleness(System::nanoTime);

  private static final long QUIET_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long REST_NANOS = Duration.ofSeconds(5).toNanos();

  private final LongSupplier nanos;
  private final Set<Runnable> resting = ConcurrentHashMap.newKeySet();
  private volatile boolean allowed;
  private volatile long worked;

  Idleness(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Until this is called, no pause is lengthened. */
  public void allow() {
    noticeWork();
    allowed = true;
  }

  /** Ends all lengthened pauses. */
  public void noticeWork() {
    worked = nanos.getAsLong();
    if (!resting.isEmpty()) {
      for (Runnable wake : resting) {
        resting.remove(wake);
        wake.run();
      }
    }
  }

  public boolean isIdle() {
    return allowed && nanos.getAsLong() - worked > QUIET_NANOS;
  }

  /**
   * The pause to take in the place of the usual one. Lengthened pauses end together.
   *
   * @param wake ends the pause, even before it has begun, and does not block; a caller always gives
   *     the same object
   */
  public Duration pause(Duration usual, Runnable wake) {
    if (!isIdle() || usual.toNanos() >= REST_NANOS) {
      return usual;
    }
    resting.add(wake);
    // Work that came before the line above has not seen this caller.
    return isIdle()
        ? Duration.ofNanos(REST_NANOS - Math.floorMod(nanos.getAsLong(), REST_NANOS))
        : usual;
  }
}
