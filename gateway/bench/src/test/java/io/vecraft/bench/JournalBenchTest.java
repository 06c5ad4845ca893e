package io.vecraft.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The measurement runs; what it measures is not judged here. */
final class JournalBenchTest {
  @TempDir Path directory;

  @Test
  void theMeasurementRuns() {
    JournalBench.Result result =
        JournalBench.run(directory.resolve("bench"), 512, 16, Duration.ofMillis(200));
    assertThat(result.journal().records()).isPositive();
    assertThat(result.plain().megabytesPerSecond()).isPositive();
  }
}
