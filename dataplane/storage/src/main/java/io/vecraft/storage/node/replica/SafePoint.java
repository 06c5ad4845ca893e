package io.vecraft.storage.node.replica;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.Stamp;
import java.util.TreeMap;

/**
 * The end of a shard's time-travel window: follows the frontier at the window's distance. Safe for
 * concurrent use.
 *
 * <p>Invariants: it never falls, and it never passes a pin.
 */
public final class SafePoint {
  private final int pinsMax;
  private final long windowMinMs;

  /** How many pins each stamp has. Guarded by this, as all fields below. */
  private final TreeMap<Long, Integer> pins = new TreeMap<>();

  private int pinCount;
  private long windowMs;
  private long heldUntil;
  private long stamp;

  /**
   * @param windowMinMs a shorter window counts as this: what a read needs must not be removed while
   *     it is in progress
   */
  SafePoint(long stamp, long windowMinMs, int pinsMax) {
    this.stamp = stamp;
    this.windowMinMs = windowMinMs;
    this.windowMs = windowMinMs;
    this.pinsMax = pinsMax;
  }

  synchronized void window(long newWindowMs) {
    windowMs = Math.max(windowMinMs, newWindowMs);
  }

  public synchronized long windowMs() {
    return windowMs;
  }

  /** Keeps it where it is while the frontier is below a timestamp. */
  synchronized void holdUntil(long frontier) {
    heldUntil = frontier;
  }

  /** Ends the hold at that timestamp, if it would last longer. */
  public synchronized void endHold(long frontier) {
    heldUntil = Math.min(heldUntil, frontier);
  }

  public synchronized boolean isPinned() {
    return pinCount > 0;
  }

  /** The safe point of a frontier. */
  synchronized long at(long frontier) {
    if (frontier < heldUntil) {
      return stamp;
    }
    long wanted = Stamp.of(Math.max(0, Stamp.millis(frontier) - windowMs), 0, 0);
    if (!pins.isEmpty()) {
      wanted = Math.min(wanted, pins.firstKey());
    }
    stamp = Math.max(stamp, wanted);
    assert pins.isEmpty() || stamp <= pins.firstKey()
        : "the safe point " + stamp + " is above the pin " + pins.firstKey();
    return stamp;
  }

  /** Throws {@code snapshot_expired} for a read below it. */
  void check(long asOf, long frontier) {
    long now = at(frontier);
    if (asOf < now) {
      throw expired(asOf, now);
    }
  }

  static VecraftException expired(long asOf, long safePoint) {
    return new VecraftException(
        ErrorCode.SNAPSHOT_EXPIRED,
        "%s is before the time-travel window of the collection, which begins at %s"
            .formatted(Stamp.instant(asOf), Stamp.instant(safePoint)),
        "as_of");
  }

  synchronized void pin(long asOf, long frontier) {
    check(asOf, frontier);
    if (pinCount >= pinsMax) {
      throw new VecraftException(
          ErrorCode.BACK_PRESSURE,
          "the shard is pinned by " + pinCount + " cursors, the most allowed");
    }
    pinCount++;
    pins.merge(asOf, 1, Integer::sum);
  }

  synchronized void unpin(long asOf) {
    assert pins.containsKey(asOf) : "no pin at " + asOf;
    pinCount--;
    pins.computeIfPresent(asOf, (s, n) -> n == 1 ? null : n - 1);
  }
}
