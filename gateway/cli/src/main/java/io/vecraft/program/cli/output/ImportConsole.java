package io.vecraft.program.cli.output;

import io.vecraft.program.imports.engine.ImportDisplay;
import java.io.PrintWriter;
import java.util.OptionalLong;

/** Shows the work of an import on standard error. */
public record ImportConsole(PrintWriter err) implements ImportDisplay {
  private static final int ID_COLUMNS = 80;

  @Override
  public Counter count(String what, long total) {
    return Progress.onStandardError(what, OptionalLong.of(total));
  }

  @Override
  public void note(String line) {
    err.println(line);
  }

  @Override
  public String printable(String id) {
    return TerminalText.cut(TerminalText.printable(id), ID_COLUMNS);
  }
}
