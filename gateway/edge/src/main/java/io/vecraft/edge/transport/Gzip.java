package io.vecraft.edge.transport;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;

/** Decompresses the body of a request in parts, each of which may be refused. */
public final class Gzip {
  private static final int PART_BYTES = 64 << 10;

  private Gzip() {}

  /**
   * The content of the bytes from {@code from} on.
   *
   * @param allow throws if the content may not grow to that size
   * @param hold reserves so many further bytes, or refuses them
   */
  public static byte[] inflate(byte[] bytes, int from, LongConsumer allow, LongConsumer hold)
      throws IOException {
    var out = new ByteArrayOutputStream();
    try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes, from, bytes.length))) {
      for (byte[] part = in.readNBytes(PART_BYTES);
          part.length > 0;
          part = in.readNBytes(PART_BYTES)) {
        allow.accept((long) out.size() + part.length);
        hold.accept(part.length);
        out.write(part);
      }
    }
    return out.toByteArray();
  }
}
