package io.vecraft.edge.audit;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;

/**
 * The form of an event's line, and the hash that binds it to all earlier events of its gateway.
 * Part of the format on disk.
 *
 * <p>A line is {@code {"time":"…","gateway":"…","number":N,…,"chain":"…"}}. Its chain is the
 * SHA-256 of the chain before it, as text, followed by the line up to {@code ,"chain"}. The id of
 * the gateway stands before its first event. Not safe for concurrent use.
 */
final class AuditChain {
  static final String BEFORE_TIME = "{\"time\":\"";
  static final String BEFORE_CHAIN = ",\"chain\":\"";
  static final String AFTER_CHAIN = "\"}";

  /** The bytes of a line that its chain does not cover. */
  static final int SUFFIX_BYTES = BEFORE_CHAIN.length() + 64 + AFTER_CHAIN.length();

  private static final int DELETE = 0x7f;

  /** Of a fixed width, so that times compare as texts. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

  private final MessageDigest digest = sha256();

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  static String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis));
  }

  /**
   * The same JSON in printable ASCII, so that no text of a caller controls a terminal, and no
   * change of encoding breaks the chain of a copy.
   */
  static byte[] ascii(byte[] json) {
    int first = 0;
    while (first < json.length && json[first] >= 0 && json[first] != DELETE) {
      first++;
    }
    if (first == json.length) {
      return json;
    }
    var text = new StringBuilder();
    new String(json, UTF_8)
        .chars()
        .forEach(c ->
            text.append(
                c < DELETE ? Character.toString(c) : "\\u" + HexFormat.of().toHexDigits((char) c)));
    return text.toString().getBytes(US_ASCII);
  }

  /** The chain of a line whose covered bytes are those of the range. */
  String next(String previous, byte[] line, int from, int to) {
    digest.update(previous.getBytes(US_ASCII));
    digest.update(line, from, to - from);
    return HexFormat.of().formatHex(digest.digest());
  }
}
