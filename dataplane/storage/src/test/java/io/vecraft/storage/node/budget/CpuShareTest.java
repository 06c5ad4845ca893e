package io.vecraft.storage.node.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CpuShareTest {
  private static final long WORKED = 20_000_000;

  private boolean late;

  private CpuShare share(int cores) {
    return new CpuShare(0.25, cores, () -> late);
  }

  @Test
  void aThreadPausesAsLongAsItsShareOfAllCoresWants() {
    assertThat(share(1).pauseAfter(WORKED)).isEqualTo(3 * WORKED);
    assertThat(share(2).pauseAfter(WORKED)).isEqualTo(WORKED);
    assertThat(share(4).pauseAfter(WORKED)).isZero();
    assertThat(share(64).pauseAfter(WORKED)).isZero();
  }

  @Test
  void aThreadWorksLessWhileOtherWorkIsLate() {
    late = true;
    assertThat(share(64).pauseAfter(WORKED)).isEqualTo(10 * WORKED);
  }
}
