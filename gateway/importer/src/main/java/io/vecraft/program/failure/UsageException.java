package io.vecraft.program.failure;

/** The command line asks for something that makes no sense; ends with exit code 2. */
public final class UsageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UsageException(String message) {
    super(message);
  }
}
