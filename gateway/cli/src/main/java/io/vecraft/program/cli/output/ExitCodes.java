package io.vecraft.program.cli.output;

import io.vecraft.program.rest.ApiException;

/** What the process answers its caller with; part of the contract with scripts. */
public final class ExitCodes {
  public static final int OK = 0;
  public static final int FAILURE = 1;
  public static final int USAGE = 2;
  public static final int NOT_FOUND = 3;
  public static final int CONFLICT = 4;
  public static final int UNAVAILABLE = 5;

  private ExitCodes() {}

  /** The exit code of a command that ended with this error. */
  public static int of(ApiException failure) {
    if (failure.code().equals("outcome_unknown")) {
      return UNAVAILABLE;
    }
    return switch (failure.status()) {
      case 404 -> NOT_FOUND;
      case 409 -> CONFLICT;
      case 0, 429, 502, 503, 504 -> UNAVAILABLE;
      default -> FAILURE;
    };
  }
}
