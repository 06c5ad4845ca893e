package io.vecraft.program.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.program.imports.engine.ReadProgress;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ProgressTest {
  @Test
  void nothingIsPrintedForShortWork() {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(printed, true, StandardCharsets.UTF_8);
    try (Progress progress = new Progress(err, true, "records", OptionalLong.of(10))) {
      progress.add(10);
    }
    assertThat(printed.toString(StandardCharsets.UTF_8)).isEmpty();
  }

  @Test
  void theCheckOfATableIsShownInMegabytes() throws Exception {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(printed, true, StandardCharsets.UTF_8);
    Progress progress = new Progress(err, true, "MB checked", OptionalLong.of(200));
    try (ReadProgress checked = new ReadProgress(200_000_000, progress)) {
      // A terminal's bar is drawn again when the last one has been seen for a while.
      while (printed.size() == 0) {
        checked.accept(0.25);
      }
      checked.accept(0.5);
    }
    assertThat(printed.toString(StandardCharsets.UTF_8))
        .contains(" 25%  50 of 200 MB checked", " 50%  100 of 200 MB checked");
  }

  @Test
  void noTimeIsPromisedBeforeTheFirstPartIsDone() {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(printed, true, StandardCharsets.UTF_8);
    try (Progress progress = new Progress(err, true, "records", OptionalLong.of(9))) {
      while (printed.size() == 0) {
        progress.add(0);
      }
      assertThat(printed.toString(StandardCharsets.UTF_8))
          .contains("0 of 9")
          .doesNotContain("left");
      progress.add(3);
    }
    assertThat(printed.toString(StandardCharsets.UTF_8)).contains("3 of 9").contains("left");
  }

  @Test
  void durationsAreReadable() {
    assertThat(Progress.duration(5)).isEqualTo("5s");
    assertThat(Progress.duration(190)).isEqualTo("3m10s");
    assertThat(Progress.duration(3_900)).isEqualTo("1h05m");
  }
}
