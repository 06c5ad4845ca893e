package io.vecraft.edge.call;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.Hashing;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.auth.Passwords;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Bounds the work of hashing passwords, and slows down guessing. Failures count for a name and an
 * address together, and for an address alone, so that a stranger cannot lock a user out. Safe for
 * concurrent use.
 */
final class PasswordChecks {
  private static final int AT_ONCE = 4;
  private static final int WAITING_MAX = 64;
  private static final int FREE_OF_NAME = 5;
  private static final int FREE_OF_ADDRESS = 100;
  private static final int DOUBLINGS_MAX = 8;
  private static final int REMEMBERED_MAX = 100_000;
  private static final Duration FORGET_AFTER = Duration.ofMinutes(15);

  private final Semaphore running = new Semaphore(AT_ONCE, true);
  private final Semaphore admitted = new Semaphore(AT_ONCE + WAITING_MAX);
  private final LongSupplier nanoTime;
  private final Cache<String, Failures> failures;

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
    this.failures =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .ticker(nanoTime::getAsLong)
            .maximumSize(REMEMBERED_MAX)
            .expireAfterWrite(FORGET_AFTER)
            .build();
  }

  /** The text to store for a new password. */
  String hash(String password, Deadline deadline) {
    Passwords.check(password);
    return inTurn(deadline, () -> Passwords.hash(password));
  }

  /**
   * Whether a password is the stored one.
   *
   * @param stored empty if there is no such user, or it cannot log in
   * @param source the address that the attempt comes from, or the user of its session
   * @throws VecraftException {@code rate_limited} during the pause after wrong ones
   */
  boolean matches(String name, String password, String stored, String source, Deadline deadline) {
    // What was typed as a name may be long, or a password.
    String pair = source + " " + Hashing.sha256().hashString(name, StandardCharsets.UTF_8);
    requireNoPause(pair, source);
    return inTurn(
        deadline,
        () -> {
          requireNoPause(pair, source);
          boolean matches = Passwords.matches(password, stored);
          if (matches) {
            failures.invalidate(pair);
          } else {
            count(pair);
            count(source);
          }
          return matches;
        });
  }

  private void count(String key) {
    failures
        .asMap()
        .merge(
            key,
            new Failures(1, nanoTime.getAsLong()),
            (old, one) -> new Failures(old.count + 1, one.lastNanos));
  }

  private void requireNoPause(String pair, String source) {
    long nanos = Math.max(pause(pair, FREE_OF_NAME), pause(source, FREE_OF_ADDRESS));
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

  private <T> T inTurn(Deadline deadline, Supplier<T> work) {
    if (!admitted.tryAcquire()) {
      throw busy();
    }
    try {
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
    } finally {
      admitted.release();
    }
  }

  private static VecraftException busy() {
    return new VecraftException(
        ErrorCode.BACK_PRESSURE, "too many passwords are being checked; try again");
  }
}
