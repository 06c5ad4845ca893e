package io.vecraft.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.clock.ClockReading;
import io.vecraft.journal.clock.StampClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class ClockSamplerTest {
  /** Agrees on the same stamp again and again, but for some rounds that have no majority. */
  private static final class IdleClock implements StampClock {
    static final long STAMP = 1_000;
    final AtomicInteger rounds = new AtomicInteger();

    @Override
    public CompletableFuture<Long> ask() {
      throw new IllegalStateException("nothing is stamped");
    }

    @Override
    public CompletableFuture<Long> agreed() {
      return rounds.incrementAndGet() % 3 == 2
          ? CompletableFuture.failedFuture(new IllegalStateException("no majority"))
          : CompletableFuture.completedFuture(STAMP);
    }

    @Override
    public CompletableFuture<Void> store(long stamp) {
      throw new IllegalStateException("nothing is stamped");
    }

    @Override
    public CompletableFuture<List<ClockReading>> readings() {
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public long latest() {
      return STAMP;
    }
  }

  @Test
  void aFrontierStaysFreshThoughNobodyAsksAndRoundsFail() throws Exception {
    var idle = new IdleClock();
    var clock = new SamplingClock(idle);
    assertThat(clock.samples().ageNanos(IdleClock.STAMP, System.nanoTime()))
        .isEqualTo(Long.MAX_VALUE);
    long began = System.nanoTime();
    var sampler = ClockSampler.start(clock, Duration.ofMillis(5));
    for (int check = 0; check < 4; check++) {
      // Of the next rounds one may fail, and the last may not have ended.
      int enough = idle.rounds.get() + 3;
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> idle.rounds.get() > enough);
      long now = System.nanoTime();
      long newest = now - clock.samples().ageNanos(IdleClock.STAMP, now);
      assertThat(newest).isGreaterThan(began);
      began = newest;
    }
    sampler.close();
    int ended = idle.rounds.get();
    TimeUnit.MILLISECONDS.sleep(50);
    assertThat(idle.rounds).hasValue(ended);
  }

  @Test
  void withoutReadsItAsksLessOften() throws Exception {
    var idle = new IdleClock();
    var clock = new SamplingClock(idle);
    // A lower bound, which holds on a slow machine too.
    Duration pause = Duration.ofMillis(20);
    long began = System.nanoTime();
    var sampler = ClockSampler.start(clock, pause);
    Awaitility.await().until(() -> idle.rounds.get() > 10);
    assertThat(System.nanoTime() - began).isGreaterThan(4 * 10 * pause.toNanos());
    sampler.close();
  }
}
