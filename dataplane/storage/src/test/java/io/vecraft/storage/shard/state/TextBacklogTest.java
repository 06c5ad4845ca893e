package io.vecraft.storage.shard.state;

import static io.vecraft.storage.shard.state.TextBacklog.WORK_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextBacklogTest {
  private final TextBacklog backlog = new TextBacklog();

  @Test
  void aNewIndexLeavesWritersHalfOfItsPaceAndCatchesUp() {
    long existing = 100 * WORK_MAX;
    long all = existing;
    long step = WORK_MAX / 4;
    backlog.begin(all);
    for (long done = 0; done <= 3 * existing; done += step) {
      backlog.reached(done, all);
      while (!backlog.isTooLarge(all + step)) {
        all += step;
      }
      long expected = Math.max(existing + done / 2, done) + WORK_MAX;
      assertThat(all).isBetween(expected - 2 * step, expected);
    }
  }

  @Test
  void whatACheckpointHasIsNotExcused() {
    long stored = 100 * WORK_MAX;
    backlog.begin(stored);
    backlog.reached(stored, stored);
    assertThat(backlog.isTooLarge(stored + WORK_MAX)).isFalse();
    assertThat(backlog.isTooLarge(stored + WORK_MAX + 1)).isTrue();
  }

  @Test
  void anIndexThatBeginsAgainIsExcusedAgain() {
    long all = 100 * WORK_MAX;
    backlog.reached(all, all);
    backlog.reached(0, all);
    assertThat(backlog.isTooLarge(all + WORK_MAX)).isFalse();
    assertThat(backlog.isTooLarge(all + WORK_MAX + 1)).isTrue();
  }
}
