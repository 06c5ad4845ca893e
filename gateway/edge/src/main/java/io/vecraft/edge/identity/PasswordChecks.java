package io.vecraft.edge.identity;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.Hashing;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.Share;
import io.vecraft.edge.auth.Passwords;
import io.vecraft.edge.limits.Gate;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Bounds the work of hashing passwords, and slows down guessing. Failures count for a name and an
 * address together, and for an address alone, so that a stranger cannot lock a user out. Many users
 * may share an address: its count falls with time, and spares those who have logged in from it.
 * Safe for concurrent use.
 */
final class PasswordChecks {
  private static final int AT_ONCE = 4;
  private static final int WAITING_MAX = 64;
  private static final int FREE_OF_NAME = 5;
  private static final int FREE_OF_ADDRESS = 100;
  private static final int DOUBLINGS_MAX = 8;
  private static final int REMEMBERED_MAX = 100_000;
  private static final Duration FORGET_AFTER = Duration.ofMinutes(15);
  private static final Duration KNOWN_FOR = Duration.ofDays(30);
  private static final long ADDRESS_DECAY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Semaphore running = new Semaphore(AT_ONCE, true);
  private final Gate admitted =
      new Gate(AT_ONCE + WAITING_MAX, "passwords that are being checked", "fixed");
  private final LongSupplier nanoTime;
  private final Cache<String, Failures> failures;
  private final Cache<String, Boolean> knownPairs;

  /** Each failure beyond the free ones doubles the pause, from one second on. */
  private record Failures(int count, long lastNanos) {
    long pauseEndNanos(int free) {
      int doublings = Math.min(count - free, DOUBLINGS_MAX);
      return doublings < 0 ? lastNanos : lastNanos + TimeUnit.SECONDS.toNanos(1L << doublings);
    }
  }

  PasswordChecks() {
    this(System::nanoTime);
  }

  PasswordChecks(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.failures = cache(FORGET_AFTER);
    this.knownPairs = cache(KNOWN_FOR);
  }

  private <V> Cache<String, V> cache(Duration life) {
    return Caffeine.newBuilder()
        .executor(Runnable::run)
        .ticker(nanoTime::getAsLong)
        .maximumSize(REMEMBERED_MAX)
        .expireAfterWrite(life)
        .build();
  }

  /** The text to store for a new password. */
  String hash(String password, Deadline deadline) {
    Passwords.check(password);
    return inTurn(Share.NONE, deadline, () -> Passwords.hash(password));
  }

  /**
   * Whether a password is the stored one.
   *
   * @param stored empty if there is no such user, or it cannot log in
   * @param source the address that the attempt comes from, or the user of its session
   * @throws VecraftException {@code rate_limited} during the pause after wrong ones
   */
  boolean matches(String name, String password, String stored, String source, Deadline deadline) {
    requireNoPause(name, source);
    return inTurn(
        new Share(source, source),
        deadline,
        () -> {
          requireNoPause(name, source);
          boolean matches = Passwords.matches(password, stored);
          note(name, source, matches);
          return matches;
        });
  }

  /** Counts the outcome of an attempt. */
  void note(String name, String source, boolean right) {
    String pair = pair(name, source);
    if (right) {
      failures.invalidate(pair);
      knownPairs.put(pair, true);
    } else {
      count(pair, Long.MAX_VALUE);
      count(source, ADDRESS_DECAY_NANOS);
    }
  }

  /** What was typed as a name may be long, or a password. */
  private static String pair(String name, String source) {
    return source + " " + Hashing.sha256().hashString(name, StandardCharsets.UTF_8);
  }

  private void count(String key, long decayNanos) {
    failures
        .asMap()
        .merge(
            key,
            new Failures(1, nanoTime.getAsLong()),
            (old, one) -> {
              long decayed = (one.lastNanos - old.lastNanos) / decayNanos;
              return new Failures((int) Math.max(0, old.count - decayed) + 1, one.lastNanos);
            });
  }

  /** Throws {@code rate_limited} during the pause after wrong passwords. */
  void requireNoPause(String name, String source) {
    String pair = pair(name, source);
    long ofAddress = knownPairs.getIfPresent(pair) == null ? pause(source, FREE_OF_ADDRESS) : 0;
    long nanos = Math.max(pause(pair, FREE_OF_NAME), ofAddress);
    if (nanos > 0) {
      throw new VecraftException(
          ErrorCode.RATE_LIMITED,
          "too many wrong passwords from %s; try again in %d s"
              .formatted(source, Math.ceilDiv(nanos, TimeUnit.SECONDS.toNanos(1))));
    }
  }

  private long pause(String key, int free) {
    Failures known = failures.getIfPresent(key);
    return known == null ? 0 : known.pauseEndNanos(free) - nanoTime.getAsLong();
  }

  private <T> T inTurn(Share share, Deadline deadline, Supplier<T> work) {
    try (Gate.Place _ = admitted.enter(share, 1)) {
      if (!running.tryAcquire(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
        throw busy();
      }
      try {
        return work.get();
      } finally {
        running.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw busy();
    }
  }

  private static VecraftException busy() {
    return new VecraftException(
        ErrorCode.BACK_PRESSURE, "too many passwords are being checked; try again");
  }
}
