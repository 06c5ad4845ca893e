package io.vecraft.client;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.concurrent.CompletionException;

/** What a search for several queries does differently from a single one. */
final class BatchSearch {
  private BatchSearch() {}

  /** Base64 of little-endian floats, which is shorter than numbers and faster to read. */
  static String packed(float[] vector) {
    ByteBuffer bytes =
        ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asFloatBuffer().put(vector);
    return Base64.getEncoder().encodeToString(bytes.array());
  }

  /** The failure of a call; "no such path" becomes what it means here. */
  static Throwable explained(Throwable thrown) {
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    if (!(cause instanceof VecraftException e) || !e.code().equals("not_found")) {
      return thrown;
    }
    String reason =
        "the server is of a release without batches of searches; upgrade it, or call search for"
            + " each query";
    return new Failure(e.status(), e.code(), reason, "", e.requestId().orElse(""), e).exception();
  }
}
