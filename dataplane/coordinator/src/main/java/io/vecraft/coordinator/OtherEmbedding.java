package io.vecraft.coordinator;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;

/** The error of a request that was prepared with an embedding which its name no longer has. */
public final class OtherEmbedding {
  private static final String FIELD = "embedding";
  private static final String REASON =
      " has just moved to a collection with another embedding; try again";

  private OtherEmbedding() {}

  public static VecraftException error(String name) {
    return new VecraftException(ErrorCode.UNAVAILABLE, "the name " + name + REASON, FIELD);
  }

  /** Its code and field identify it. Processes of earlier releases name no field. */
  public static boolean is(VecraftException error) {
    return error.code() == ErrorCode.UNAVAILABLE
        && error.field().map(FIELD::equals).orElseGet(() -> error.reason().endsWith(REASON));
  }
}
