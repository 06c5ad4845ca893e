package io.vecraft.e2e.everything;

import io.vecraft.journal.clock.Stamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The time of the servers, which jumps so that versions leave their window and can be compacted.
 * Safe for concurrent use.
 */
public final class Clock {
  /** The time-travel window of all collections. It is longer than any read may take. */
  public static final Duration WINDOW = Duration.ofMinutes(10);

  /** The window holds what was written before one jump, but not before two. */
  private static final Duration JUMP = Duration.ofMinutes(7);

  private static final int MOMENTS_MAX = 2_000;

  private final Path file;
  private final List<Long> moments = new ArrayList<>(); // guarded by this
  private volatile long offsetMillis;
  private volatile long newest;

  /**
   * @param jumps after which it shows the present: a restore refuses an archive from the future
   */
  Clock(Path file, int jumps) {
    this.file = file;
    set(-jumps * JUMP.toMillis());
  }

  /** The servers' time in milliseconds. */
  public long millis() {
    return Math.max(System.currentTimeMillis() + offsetMillis, Stamp.millis(newest));
  }

  /** Whether a timestamp is outside of the window, so that reads of it may be refused. */
  public boolean hasExpired(long stamp) {
    return Stamp.millis(stamp) <= horizonMillis();
  }

  /** Versions that ended up to this time may be gone. */
  public long horizonMillis() {
    // Timestamps are slightly ahead of the machine's clock after a restart.
    return millis() - WINDOW.minusMinutes(1).toMillis();
  }

  /** The newest timestamp that was acknowledged to any client. */
  long newest() {
    return newest;
  }

  synchronized void acknowledged(long stamp) {
    if (stamp > newest) {
      newest = stamp;
      moments.add(stamp);
      if (moments.size() > MOMENTS_MAX) {
        moments.removeFirst();
      }
    }
  }

  /** The timestamp of an earlier answer, or the one just before it. */
  public synchronized long past(Dice dice) {
    return moments.get(moments.size() - 1 - dice.skewed(moments.size())) - dice.nextInt(2);
  }

  /** Whether a timestamp is that of a recent answer, which the database still has. */
  public synchronized boolean knows(long stamp) {
    return moments.contains(stamp);
  }

  /** Forgets the timestamps that a restored database does not have. */
  synchronized void rewind(long stamp) {
    moments.removeIf(moment -> moment > stamp);
    newest = stamp;
  }

  synchronized void jump() {
    set(offsetMillis + JUMP.toMillis());
  }

  /** Jumps to a time, unless that has passed. */
  synchronized void pass(Instant time) {
    set(Math.max(offsetMillis, time.toEpochMilli() - System.currentTimeMillis()));
  }

  /** The file is replaced at once, because the servers read it at any time. */
  private void set(long millis) {
    offsetMillis = millis;
    try {
      Path next = Files.writeString(file.resolveSibling("next"), Long.toString(millis));
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
