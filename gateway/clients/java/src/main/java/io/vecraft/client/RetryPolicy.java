package io.vecraft.client;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/**
 * How often and how long a client repeats a call that failed for a reason that may pass. Each
 * attempt has the request id of the first, so that a write is applied once. Attempts and time are
 * counted again from each answer that reports the progress of a slow model.
 *
 * @param attempts the largest number of attempts, 1 for no repetition
 * @param total no attempt begins later than this after the first
 * @param firstPause before the second attempt; it doubles for each further one
 * @param longestPause the limit of the doubling
 */
public record RetryPolicy(
    int attempts, Duration total, Duration firstPause, Duration longestPause) {
  /**
   * Up to 8 attempts within 30 seconds. A client that has reached its server before continues for
   * the whole time, which outlasts a restart.
   */
  public static final RetryPolicy DEFAULT =
      new RetryPolicy(8, Duration.ofSeconds(30), Duration.ofMillis(50), Duration.ofSeconds(2));

  /** One attempt. */
  public static final RetryPolicy NONE =
      new RetryPolicy(1, Duration.ZERO, Duration.ZERO, Duration.ZERO);

  /** Other errors with the same status stay. */
  private static final Set<String> PASSING =
      Set.of(
          "unavailable",
          "not_ready",
          "outcome_unknown",
          "deadline_exceeded",
          "rate_limited",
          "back_pressure",
          "embedding_unavailable",
          "rerank_unavailable",
          "audit_unavailable",
          // Of proxies.
          "http_429",
          "http_502",
          "http_503",
          "http_504");

  /** Refuses a policy without an attempt and negative times. */
  public RetryPolicy {
    if (attempts < 1
        || total.isNegative()
        || firstPause.isNegative()
        || longestPause.isNegative()) {
      throw Failure.invalid("retries", "a retry policy needs an attempt and no negative time");
    }
  }

  static boolean mayPass(String code) {
    return PASSING.contains(code);
  }

  /** The pauses of one call, which begins now. */
  Pauses pauses(boolean hasReachedServer) {
    RetryPolicy policy =
        hasReachedServer && equals(DEFAULT)
            ? new RetryPolicy(Integer.MAX_VALUE, total, firstPause, longestPause)
            : this;
    return new Pauses(policy, System::nanoTime);
  }

  /** The pauses between the attempts of one call; for use by one thread at a time. */
  static final class Pauses {
    private final RetryPolicy policy;
    private final LongSupplier clock;
    private final long began;
    private int attempts = 1;
    private Duration pause;

    Pauses(RetryPolicy policy, LongSupplier clock) {
      this.policy = policy;
      this.clock = clock;
      this.began = clock.getAsLong();
      this.pause = policy.firstPause;
    }

    /**
     * How long to wait before the next attempt, empty when there is to be none.
     *
     * @param atLeast what the server asked for
     */
    Optional<Duration> next(Duration atLeast) {
      if (attempts >= policy.attempts) {
        return Optional.empty();
      }
      // Half to whole: clients that failed together do not return together.
      Duration jittered =
          pause.multipliedBy(500 + ThreadLocalRandom.current().nextInt(501)).dividedBy(1000);
      Duration wait = jittered.compareTo(atLeast) >= 0 ? jittered : atLeast;
      Duration passed = Duration.ofNanos(clock.getAsLong() - began);
      if (passed.plus(wait).compareTo(policy.total) > 0) {
        return Optional.empty();
      }
      attempts++;
      pause = pause.multipliedBy(2);
      if (pause.compareTo(policy.longestPause) > 0) {
        pause = policy.longestPause;
      }
      return Optional.of(wait);
    }
  }
}
