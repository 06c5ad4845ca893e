package io.vecraft.common;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Knows when a server last had a request and when its data last changed, and lets background work
 * rest accordingly. Safe for concurrent use.
 *
 * <ul>
 *   <li>While the data is unchanged, rounds that look at all replicas become rarer with their
 *       number, so that more idle collections cost no more work.
 *   <li>While a single server also has no request, its timers fire rarely, because their wake-ups
 *       are all that it costs then. The next work wakes them at once.
 * </ul>
 */
public final class Idleness {
  private static final long UNCHANGED_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long NANOS_PER_REPLICA = Duration.ofMillis(20).toNanos();
  private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long REST_NANOS = Duration.ofSeconds(5).toNanos();

  private final LongSupplier nanos;
  private final boolean timersRest;
  private final Set<Runnable> resting = ConcurrentHashMap.newKeySet();
  private volatile long worked;
  private volatile long changed;
  private volatile int replicas;

  Idleness(LongSupplier nanos, boolean timersRest) {
    this.nanos = nanos;
    this.timersRest = timersRest;
    noticeChange();
  }

  public static Idleness ofSingleServer() {
    return new Idleness(System::nanoTime, /* timersRest= */ true);
  }

  /** The timers of a cluster never rest, because its processes also watch each other. */
  public static Idleness inCluster() {
    return new Idleness(System::nanoTime, /* timersRest= */ false);
  }

  /** Notes a request or other work, and ends all lengthened pauses. */
  public void noticeWork() {
    worked = nanos.getAsLong();
    if (!resting.isEmpty()) {
      for (Runnable wake : resting) {
        resting.remove(wake);
        wake.run();
      }
    }
  }

  /** Notes that a record was applied or indexed, which is work too. */
  public void noticeChange() {
    changed = nanos.getAsLong();
    noticeWork();
  }

  /** Notes how many replicas a round has to look at. */
  public void countReplicas(int present) {
    if (present != replicas) {
      replicas = present;
      noticeChange();
    }
  }

  public boolean isUnchanged() {
    return nanos.getAsLong() - changed > UNCHANGED_NANOS;
  }

  public boolean isIdle() {
    return timersRest && nanos.getAsLong() - worked > IDLE_NANOS;
  }

  /** Decides for one loop over all replicas whether its next round is to run. */
  public BooleanSupplier pace() {
    var last = new AtomicLong(nanos.getAsLong());
    return () -> {
      long now = nanos.getAsLong();
      boolean isDue =
          last.get() - changed <= UNCHANGED_NANOS
              || now - last.get() >= replicas * NANOS_PER_REPLICA;
      if (isDue) {
        last.set(now);
      }
      return isDue;
    };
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
