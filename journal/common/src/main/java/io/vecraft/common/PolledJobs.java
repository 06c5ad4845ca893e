package io.vecraft.common;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Work that may outlast a call. The first call begins it, and calls with the same key wait for it
 * in turn, until one gets the result. Safe for concurrent use.
 */
public final class PolledJobs<K, V> {

  /** An older result says too little about the present. */
  private static final long RESULT_KEPT_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final String name;
  private final Predicate<V> lasts;
  private final Map<K, Job<V>> jobs = new ConcurrentHashMap<>();

  private static final class Job<V> {
    final CompletableFuture<V> result = new CompletableFuture<>();
    volatile boolean isSlow;
    volatile Optional<Deadline> kept = Optional.empty();
  }

  /**
   * @param lasts accepts the results that further calls get too if the work was slow, for twice as
   *     long as it took. A caller that needs several such results at one time would never have them
   *     otherwise
   */
  public PolledJobs(String name, Predicate<V> lasts) {
    this.lasts = lasts;
    this.name = name;
  }

  /** The result of the work, or what it has thrown; empty if it continues past the deadline. */
  public Optional<V> poll(K key, Deadline deadline, Supplier<V> work) {
    jobs.values().removeIf(old -> old.kept.filter(Deadline::passed).isPresent());
    Job<V> job = jobs.computeIfAbsent(key, _ -> start(work));
    try {
      V result = job.result.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
      if (!job.isSlow || !lasts.test(result)) {
        jobs.remove(key, job);
      }
      return Optional.of(result);
    } catch (ExecutionException e) {
      jobs.remove(key, job);
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(name + " has failed", e);
    } catch (TimeoutException e) {
      job.isSlow = true;
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private Job<V> start(Supplier<V> work) {
    var job = new Job<V>();
    long began = System.nanoTime();
    // It computes for long, and would keep a carrier from the virtual threads of requests.
    Threads.platform(name)
        .start(() -> {
          try {
            job.result.complete(work.get());
          } catch (Throwable e) {
            job.result.completeExceptionally(e);
          }
          long now = System.nanoTime();
          job.kept =
              Optional.of(new Deadline(now + Math.max(RESULT_KEPT_NANOS, 2 * (now - began))));
        });
    return job;
  }
}
