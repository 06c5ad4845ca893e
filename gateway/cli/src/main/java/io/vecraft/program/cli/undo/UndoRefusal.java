package io.vecraft.program.cli.undo;

/** Why a request cannot be undone, and what to do instead. */
final class UndoRefusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  UndoRefusal(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  int exitCode() {
    return exitCode;
  }
}
