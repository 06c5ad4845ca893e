package io.vecraft.edge.json;

/** Estimates what JSON takes once each of its values is a message, as in a {@code Struct}. */
public final class JsonValues {
  /** A message with its boxed number or text, and its entry in a list or a map. */
  private static final int VALUE_BYTES = 64;

  private JsonValues() {}

  public static long bytesAsMessages(byte[] json) {
    long values = 1;
    boolean inText = false;
    int at = 0;
    while (at < json.length) {
      byte c = json[at];
      if (c == '"') {
        inText = !inText;
      } else if (!inText && (c == ',' || c == ':' || c == '[')) {
        values++;
      }
      at += c == '\\' ? 2 : 1;
    }
    return json.length + VALUE_BYTES * values;
  }
}
