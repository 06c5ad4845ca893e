package io.vecraft.storage.node.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class ActivityTest {
  @Test
  void roundsOverRestingReplicasAreRareUntilOneChanges() {
    var seconds = new AtomicLong();
    var activity = new Activity(() -> TimeUnit.SECONDS.toNanos(seconds.get()));
    BooleanSupplier pace = activity.pace();
    activity.count(1_000);
    var rounds = new ArrayList<Long>();
    while (seconds.incrementAndGet() < 52) {
      if (seconds.get() == 50) {
        activity.notice();
      }
      if (pace.getAsBoolean()) {
        rounds.add(seconds.get());
      }
    }
    assertThat(rounds).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 26L, 46L, 50L, 51L);
  }
}
