package io.vecraft.program.cli;

/** A failure and what the user can do about it, which is printed after the failure. */
final class AdvisedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final RuntimeException failure;

  AdvisedException(RuntimeException failure, String advice) {
    super(advice, failure);
    this.failure = failure;
  }

  RuntimeException failure() {
    return failure;
  }
}
