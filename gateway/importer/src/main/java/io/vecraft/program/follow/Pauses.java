package io.vecraft.program.follow;

import io.vecraft.program.rest.ApiException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** The embedding and the tenants that are left alone after a failure. Safe for concurrent use. */
final class Pauses {
  /** Stands for the embedding, since no tenant has this name. */
  static final String EMBEDDING = "";

  private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(8);

  private record Pause(long until, long nanos) {}

  private final Map<String, Pause> pauses = new HashMap<>();
  private String problem = "rows wait for the embedding, or for a tenant's rate limit";

  synchronized boolean holds(String cause) {
    Pause pause = pauses.get(cause);
    return pause != null && pause.until - System.nanoTime() > 0;
  }

  /**
   * Pauses as long as the server asks, and as long as the call has held other rows back.
   *
   * @param began the {@link System#nanoTime} of the call
   */
  synchronized void begin(String cause, ApiException failure, long began) {
    long now = System.nanoTime();
    Pause last = pauses.getOrDefault(cause, new Pause(now, 0));
    long nanos = holds(cause) ? last.nanos : Math.clamp(2 * last.nanos, FIRST_NANOS, LONGEST_NANOS);
    long wait =
        LongStream.of(nanos, now - began, failure.retryAfter().toNanos(), last.until - now)
            .max()
            .orElseThrow();
    pauses.put(cause, new Pause(now + wait, nanos));
    problem = String.valueOf(failure.getMessage());
  }

  synchronized void succeeded(String cause) {
    if (!holds(cause)) {
      pauses.remove(cause);
    }
  }

  /** The message of the last failure. */
  synchronized String problem() {
    return problem;
  }
}
