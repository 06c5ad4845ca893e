package io.vecraft.program.cli;

import picocli.CommandLine;

/** Gives tests of other packages the program's command line. */
public final class CommandLines {
  private CommandLines() {}

  /** The command line with all commands. */
  public static CommandLine whole() {
    return Vecraft.commandLine();
  }
}
