package io.vecraft.program.failure;

/** A failure and what the user can do about it, which is printed after the failure. */
public final class AdvisedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final RuntimeException failure;

  public AdvisedException(RuntimeException failure, String advice) {
    super(advice, failure);
    this.failure = failure;
  }

  public RuntimeException failure() {
    return failure;
  }
}
