package io.vecraft.program.cli;

/** The command line asks for something that makes no sense; ends with exit code 2. */
final class UsageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UsageException(String message) {
    super(message);
  }
}
