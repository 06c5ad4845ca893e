package io.vecraft.coordinator;

import io.vecraft.common.BackgroundLoop;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a {@link SamplingClock} asked now and then, so that readers know how fresh a frontier is also
 * where nothing else has asked for long: an eventual read says so, and a bounded one needs no
 * barrier when its bound is longer than the pause. Without reads the pause is {@value #QUIET} times
 * as long. A round that fails is left out. One thread of its own does it.
 */
public final class ClockSampler implements AutoCloseable {
  /** From the end of one round to the beginning of the next. */
  public static final Duration PAUSE = Duration.ofSeconds(1);

  private static final int QUIET = 4;
  private static final Logger LOG = LoggerFactory.getLogger(ClockSampler.class);
  private static final long ANSWER_SECONDS = 5;
  private static final Duration CLOSE = Duration.ofSeconds(5);

  private final SamplingClock clock;
  private final BackgroundLoop loop;
  private int pauses = QUIET;

  private ClockSampler(SamplingClock clock, Duration pause) {
    this.clock = clock;
    this.loop = new BackgroundLoop("clock-samples", pause, this::askIfDue);
  }

  /** Begins to ask. */
  public static ClockSampler start(SamplingClock clock, Duration pause) {
    var sampler = new ClockSampler(clock, pause);
    sampler.loop.startOnPlatform().wake();
    return sampler;
  }

  private void askIfDue() throws InterruptedException {
    if (!clock.samples().takeRead() && ++pauses < QUIET) {
      return;
    }
    pauses = 0;
    try {
      var unused = clock.agreed().get(ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("the clock does not answer", e);
    }
  }

  @Override
  public void close() {
    loop.interrupt(CLOSE);
  }
}
