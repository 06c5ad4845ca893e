package io.vecraft.edge.issuer;

import io.vecraft.common.Threads;
import io.vecraft.edge.issuer.Issuer.KeyPlace;
import io.vecraft.edge.issuer.KeyTexts.Found;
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
 * background. What a place has now replaces them at once, also if that is no key. While it cannot
 * be read, its last keys hold for a limited time. Safe for concurrent use.
 */
final class IssuerKeys {
  static final Duration RENEWAL = Duration.ofMinutes(5);
  static final Duration RETRY = Duration.ofSeconds(10);
  static final Duration OUTAGE_MAX = Duration.ofDays(1);

  /** Outlasts the replacement of a file, but not its removal. */
  static final Duration FILE_OUTAGE_MAX = Duration.ofSeconds(3);

  /** Between two requests, so that tokens with invented keys cost a provider little. */
  static final Duration PAUSE = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
  private static final Executor BLOCKING = Threads.executor("issuer-keys");

  private final KeyPlace place;
  private final KeyReader reader;
  private final LongSupplier nanos;
  private final Runnable changed;

  private volatile List<SigningKey> keys = List.of();
  private volatile Optional<String> problem = Optional.empty();
  private volatile List<String> passedOver = List.of();
  private volatile boolean hasRead;
  private volatile long readNanos;

  // Guarded by this.
  private Optional<CompletableFuture<Void>> waiting = Optional.empty();
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
  private long startNanos;

  /**
   * Has no keys before the first {@link #readFirst} or {@link #poll}.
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
      Executor later = CompletableFuture.delayedExecutor(wait, TimeUnit.NANOSECONDS, BLOCKING);
      last = Threads.ended("fetching the keys of an issuer", last.thenRunAsync(this::begin, later));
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
      take(read());
    } catch (RuntimeException e) {
      String reason = String.valueOf(e.getMessage());
      Duration outageMax = isRemote() ? OUTAGE_MAX : FILE_OUTAGE_MAX;
      if (!problem.equals(Optional.of(reason))) {
        LOG.warn(
            "{}; {} earlier keys hold for up to {} s", reason, keys.size(), outageMax.toSeconds());
      }
      problem = Optional.of(reason);
      if (!keys.isEmpty() && nanos.getAsLong() - readNanos > outageMax.toNanos()) {
        LOG.warn("the earlier keys of {} have ended; its tokens are refused", shown());
        set(List.of());
      }
    }
  }

  /**
   * Reads a place that the settings have just named, on this thread. Keys that cannot be used are
   * then a mistake, if one is private or no other is there.
   *
   * @throws IllegalArgumentException that names the place and the reason
   */
  void readFirst() {
    Found found = read();
    if (found.passedOver().contains(KeyTexts.SECRET)) {
      throw unusable(KeyTexts.SECRET);
    }
    if (found.keys().isEmpty() && !found.passedOver().isEmpty()) {
      throw unusable(found.passedOver().getFirst());
    }
    take(found);
  }

  private Found read() {
    try {
      return KeyTexts.parse(reader.read(place));
    } catch (IOException | IllegalArgumentException e) {
      throw unusable(String.valueOf(e.getMessage()));
    }
  }

  private IllegalArgumentException unusable(String reason) {
    return new IllegalArgumentException("the keys of " + shown() + " cannot be used: " + reason);
  }

  private void take(Found found) {
    if (!isFresh() || !found.equals(new Found(keys, passedOver))) {
      String others =
          found.passedOver().isEmpty()
              ? ""
              : "; others are passed over: " + String.join("; ", found.passedOver());
      if (found.keys().isEmpty()) {
        LOG.warn("{} has no key, so its tokens are refused{}", shown(), others);
      } else {
        LOG.info("{} has {} keys for signed tokens{}", shown(), found.keys().size(), others);
      }
    }
    set(found.keys());
    passedOver = found.passedOver();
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
