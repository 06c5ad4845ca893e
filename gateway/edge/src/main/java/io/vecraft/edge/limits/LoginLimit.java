package io.vecraft.edge.limits;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;

/**
 * The size of a login. Its caller has no credential yet, so it takes nothing from what {@link
 * InFlight} keeps for the others, and has this small limit instead.
 */
public final class LoginLimit {
  /** Enough for the longest name and password with every character escaped. */
  private static final int BYTES = 16 << 10;

  private LoginLimit() {}

  /** Throws {@code body_too_large} for a larger login. */
  public static void check(long bytes) {
    if (bytes > BYTES) {
      throw new VecraftException(
          ErrorCode.BODY_TOO_LARGE, "a login is over the limit of " + BYTES + " bytes");
    }
  }
}
