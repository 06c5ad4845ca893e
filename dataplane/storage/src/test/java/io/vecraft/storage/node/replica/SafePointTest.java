package io.vecraft.storage.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.Stamp;
import org.junit.jupiter.api.Test;

class SafePointTest {
  private static final long WINDOW_MS = 1_000;

  private final SafePoint safePoint = new SafePoint(0, WINDOW_MS, 1);

  private static long at(long millis) {
    return Stamp.of(millis, 0, 0);
  }

  @Test
  void itFollowsTheFrontierAndNeverFalls() {
    assertThat(safePoint.at(at(5_000))).isEqualTo(at(4_000));
    assertThat(safePoint.at(at(3_000))).isEqualTo(at(4_000));
  }

  @Test
  void itDoesNotPassAPin() {
    safePoint.pin(at(4_500), at(5_000));
    assertThat(safePoint.at(at(9_000))).isEqualTo(at(4_500));
    safePoint.unpin(at(4_500));
    assertThat(safePoint.at(at(9_000))).isEqualTo(at(8_000));
  }

  @Test
  void whatIsBelowCannotBePinned() {
    assertThatThrownBy(() -> safePoint.pin(at(3_999), at(5_000)))
        .isInstanceOfSatisfying(
            VecraftException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.SNAPSHOT_EXPIRED));
  }

  @Test
  void aPinIsReleasedOnce() {
    safePoint.pin(at(4_500), at(5_000));
    safePoint.unpin(at(4_500));
    assertThatThrownBy(() -> safePoint.unpin(at(4_500))).isInstanceOf(AssertionError.class);
  }
}
