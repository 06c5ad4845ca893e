package io.vecraft.program.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ImportConsoleTest {
  @Test
  void anIdInAMessageIsShortAndOnOneLine() {
    var console = new ImportConsole(new PrintWriter(new StringWriter()));
    assertThat(console.printable("b\n")).isEqualTo("b\\n");
    assertThat(console.printable("x".repeat(200))).hasSize(80);
  }
}
