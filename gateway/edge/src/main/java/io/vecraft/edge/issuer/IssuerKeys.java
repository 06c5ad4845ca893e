package io.vecraft.edge.issuer;

import io.vecraft.edge.issuer.Issuer.KeyPlace;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current keys at one place. Calls read them without waiting; they are renewed in the
 * background. While a URL fails, its last keys hold for a day, and those of a file until it is
 * valid again. Safe for concurrent use.
 */
final class IssuerKeys {
  static final Duration RENEWAL = Duration.ofMinutes(5);
  static final Duration RETRY = Duration.ofSeconds(10);
  static final Duration OUTAGE_MAX = Duration.ofDays(1);

  /** Between two requests, so that tokens with invented keys cost a provider little. */
  static final Duration PAUSE = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
  private static final Executor BLOCKING = Thread::startVirtualThread;

  private final KeyPlace place;
  private final KeyReader reader;
  private final LongSupplier nanos;
  private final Runnable changed;

  private volatile List<SigningKey> keys = List.of();
  private volatile Optional<String> problem = Optional.empty();
  private volatile boolean hasRead;
  private volatile long readNanos;

  // Guarded by this.
  private Optional<CompletableFuture<Void>> waiting = Optional.empty();
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
  private long startNanos;

  /**
   * Has no keys before the first {@link #read} or {@link #poll}.
   *
   * @param nanos a monotonic clock
   * @param changed runs after the keys have changed
   */
  IssuerKeys(KeyPlace place, KeyReader reader, LongSupplier nanos, Runnable changed) {
    this.place = place;
    this.reader = reader;
    this.nanos = nanos;
    this.changed = changed;
    this.startNanos = nanos.getAsLong() - RENEWAL.toNanos();
  }

  List<SigningKey> current() {
    return keys;
  }

  boolean isRemote() {
    return place instanceof KeyPlace.Url;
  }

  /** Whether the last attempt to read them succeeded. */
  boolean isFresh() {
    return hasRead && problem.isEmpty();
  }

  /** Reads a file again, and begins a request to a URL if one is due. */
  void poll() {
    if (!isRemote()) {
      renew();
    } else if (isDue()) {
      var unused = fetch();
    }
  }

  private synchronized boolean isDue() {
    return last.isDone()
        && nanos.getAsLong() - startNanos >= (isFresh() ? RENEWAL : RETRY).toNanos();
  }

  /** Completes after a request that began after this call, also if it failed. Callers share it. */
  synchronized CompletableFuture<Void> fetch() {
    if (waiting.isEmpty()) {
      long wait = Math.max(0, startNanos + PAUSE.toNanos() - nanos.getAsLong());
      // One request follows the other, so that an older answer never replaces a newer one.
      last =
          last.thenRunAsync(
                  this::begin,
                  CompletableFuture.delayedExecutor(wait, TimeUnit.NANOSECONDS, BLOCKING))
              .exceptionally(failure -> null);
      waiting = Optional.of(last);
    }
    return waiting.get();
  }

  private void begin() {
    synchronized (this) {
      startNanos = nanos.getAsLong();
      waiting = Optional.empty();
    }
    renew();
  }

  private void renew() {
    try {
      read();
    } catch (RuntimeException e) {
      String reason = String.valueOf(e.getMessage());
      if (!problem.equals(Optional.of(reason))) {
        LOG.warn("{}; {} earlier keys stay in use", reason, keys.size());
      }
      problem = Optional.of(reason);
      if (isRemote() && !keys.isEmpty() && nanos.getAsLong() - readNanos > OUTAGE_MAX.toNanos()) {
        LOG.warn("the keys of {} are more than a day old; its tokens are refused", shown());
        set(List.of());
      }
    }
  }

  /**
   * Reads the keys on this thread.
   *
   * @throws IllegalArgumentException that names the place and the reason
   */
  void read() {
    List<SigningKey> now;
    try {
      now = KeyTexts.parse(reader.read(place));
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the keys of " + shown() + " cannot be used: " + e.getMessage(), e);
    }
    if (!now.equals(keys) || problem.isPresent()) {
      LOG.info("{} has {} keys for signed tokens", shown(), now.size());
    }
    set(now);
    readNanos = nanos.getAsLong();
    problem = Optional.empty();
    hasRead = true;
  }

  private void set(List<SigningKey> now) {
    if (!now.equals(keys)) {
      keys = now;
      changed.run();
    }
  }

  /** Without the query of a URL, which may hold a secret. */
  private String shown() {
    return switch (place) {
      case KeyPlace.File file -> file.path().toString();
      case KeyPlace.Url url -> url.uri().toString().replaceFirst("\\?.*", "");
    };
  }
}
