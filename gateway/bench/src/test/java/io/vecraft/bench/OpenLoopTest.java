package io.vecraft.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.bench.driver.OpenLoop;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

class OpenLoopTest {
  private static final Duration TIME = Duration.ofMillis(100);

  @Test
  void requestsThatWaitBehindASlowOneAreTimedFromWhenTheyWereDue() {
    OpenLoop load =
        OpenLoop.run(
            List.of(request ->
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(request == 0 ? 300 : 0))),
            100,
            TIME);
    assertThat(load.latencies().count()).isEqualTo(10);
    assertThat(load.latencies().ms(1)).isGreaterThan(200);
    assertThat(load.carried()).isFalse();
  }

  @Test
  void aRateThatIsRefusedIsNotCarried() {
    IntConsumer refusing =
        _ -> {
          throw new IllegalStateException("429");
        };
    assertThat(OpenLoop.run(List.of(refusing), 100, TIME).carried()).isFalse();
  }
}
