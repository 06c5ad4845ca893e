package io.vecraft.coordinator;

import io.vecraft.journal.clock.ClockReading;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.clock.StampClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A clock that remembers when its rounds were begun. Every part of a process that asks the clock
 * should ask this one: each round then tells the readers how fresh a frontier is.
 *
 * <p>Safe for concurrent use.
 */
public final class SamplingClock implements StampClock {
  private final StampClock clock;
  private final FreshnessSamples samples = new FreshnessSamples();
  private volatile Reading last = new Reading(0, System.nanoTime());

  /** A stamp, and the {@link System#nanoTime} at which it arrived. */
  private record Reading(long stamp, long nanos) {}

  public SamplingClock(StampClock clock) {
    this.clock = clock;
  }

  @Override
  public CompletableFuture<Long> ask() {
    return sampled(clock::ask);
  }

  @Override
  public CompletableFuture<Long> agreed() {
    return sampled(clock::agreed);
  }

  private CompletableFuture<Long> sampled(Supplier<CompletableFuture<Long>> round) {
    long before = System.nanoTime();
    CompletableFuture<Long> answer = round.get();
    if (answer.isDone() && !answer.isCompletedExceptionally()) {
      note(before, answer.join());
      return answer;
    }
    return answer.whenComplete((stamp, failure) -> {
      if (failure == null) {
        note(before, stamp);
      }
    });
  }

  private void note(long before, long stamp) {
    samples.add(before, stamp);
    last = new Reading(stamp, System.nanoTime());
  }

  /** The cluster's time by its last answer. It advances while no process asks or writes. */
  public long estimatedMillis() {
    Reading known = last;
    return Math.max(
        Stamp.millis(latest()),
        Stamp.millis(known.stamp) + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - known.nanos));
  }

  @Override
  public CompletableFuture<Void> store(long stamp) {
    return clock.store(stamp);
  }

  @Override
  public CompletableFuture<List<ClockReading>> readings() {
    return clock.readings();
  }

  @Override
  public long latest() {
    return clock.latest();
  }

  public FreshnessSamples samples() {
    return samples;
  }
}
