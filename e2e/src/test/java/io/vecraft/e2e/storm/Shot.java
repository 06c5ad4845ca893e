package io.vecraft.e2e.storm;

import com.google.common.primitives.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A request that is built once, and sent by many clients.
 *
 * @param line the method and the path
 * @param markAt where the body has {@link #MARK}; negative if it has none
 * @param mayExceed whether a small server may refuse it with {@code limit_exceeded}
 */
record Shot(
    String name, Protocol protocol, String line, byte[] body, int markAt, boolean mayExceed) {
  /** The id of a write's first record. Each attempt replaces it with one of its own. */
  static final String MARK = "00000000-0000-4000-8000-00000000cafe";

  enum Protocol {
    REST,
    GRPC,
    QDRANT_REST,
    QDRANT_GRPC;

    boolean isGrpc() {
      return this == GRPC || this == QDRANT_GRPC;
    }

    boolean isQdrant() {
      return this == QDRANT_REST || this == QDRANT_GRPC;
    }
  }

  Shot(String name, Protocol protocol, String line, byte[] body) {
    this(name, protocol, line, body, Bytes.indexOf(body, ascii(MARK)), false);
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  Shot exceeding() {
    return new Shot(name, protocol, line, body, markAt, true);
  }

  String method() {
    return line.substring(0, line.indexOf(' '));
  }

  String path() {
    return line.substring(line.indexOf(' ') + 1);
  }

  boolean isEndless() {
    return name.endsWith("tail");
  }

  /** A part of the body, with that id in the place of the mark. */
  byte[] part(int from, int length, String id) {
    byte[] part = Arrays.copyOfRange(body, from, from + length);
    for (int i = 0; markAt >= 0 && i < id.length(); i++) {
      if (markAt + i >= from && markAt + i < from + length) {
        part[markAt + i - from] = (byte) id.charAt(i);
      }
    }
    return part;
  }

  @Override
  public String toString() {
    return protocol + " " + name;
  }
}
