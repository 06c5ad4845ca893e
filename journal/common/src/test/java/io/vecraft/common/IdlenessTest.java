package io.vecraft.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class IdlenessTest {
  private static final Duration USUAL = Duration.ofMillis(100);

  private long seconds;
  private final Idleness idleness = new Idleness(() -> Duration.ofSeconds(seconds).toNanos());
  private final AtomicInteger woken = new AtomicInteger();
  private final Runnable wake = woken::incrementAndGet;

  @Test
  void aProcessRestsOnlyIfItMay() {
    seconds = 61;
    assertThat(idleness.pause(USUAL, wake)).isEqualTo(USUAL);
  }

  @Test
  void pausesEndTogetherOrWithTheNextWork() {
    idleness.allow();
    seconds = 9;
    assertThat(idleness.pause(USUAL, wake)).isEqualTo(USUAL);
    seconds = 11;
    assertThat(idleness.pause(USUAL, wake)).hasSeconds(4);
    seconds = 12;
    assertThat(idleness.pause(USUAL, wake)).hasSeconds(3);
    assertThat(idleness.pause(Duration.ofHours(1), woken::incrementAndGet)).hasHours(1);

    idleness.noticeWork();
    idleness.noticeWork();

    assertThat(woken).hasValue(1);
    assertThat(idleness.pause(USUAL, wake)).isEqualTo(USUAL);
  }
}
