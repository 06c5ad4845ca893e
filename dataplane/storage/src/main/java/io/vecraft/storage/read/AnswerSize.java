package io.vecraft.storage.read;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;

/** The bound of what a query reads into memory; it stays below that of a message between nodes. */
public final class AnswerSize {
  public static final int BYTES_MAX = 64 << 20;

  private AnswerSize() {}

  /** Refuses a query that has read more than the bound. */
  public static void check(long bytes) {
    if (bytes > BYTES_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          ("the query reads more than %d MiB of records, which is the limit; lower k or candidates,"
                  + " name the fields that you need, or leave out the vectors")
              .formatted(BYTES_MAX >> 20),
          "k");
    }
  }
}
