package io.vecraft.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class IdlenessTest {
  private static final Duration USUAL = Duration.ofMillis(100);

  private long seconds;
  private final Idleness idleness = new Idleness(this::nanos, true);
  private final AtomicInteger woken = new AtomicInteger();
  private final Runnable wake = woken::incrementAndGet;

  private long nanos() {
    return Duration.ofSeconds(seconds).toNanos();
  }

  @Test
  void theTimersOfAClusterNeverRest() {
    var inCluster = new Idleness(this::nanos, false);
    seconds = 61;
    assertThat(inCluster.pause(USUAL, wake)).isEqualTo(USUAL);
  }

  @Test
  void roundsOverUnchangedReplicasAreRareUntilOneChanges() {
    BooleanSupplier pace = idleness.pace();
    idleness.countReplicas(1_000);
    var rounds = new ArrayList<Long>();
    while (++seconds < 52) {
      idleness.noticeWork();
      if (seconds == 50) {
        idleness.noticeChange();
      }
      if (pace.getAsBoolean()) {
        rounds.add(seconds);
      }
    }
    assertThat(rounds).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 26L, 46L, 50L, 51L);
  }

  @Test
  void pausesEndTogetherOrWithTheNextWork() {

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
