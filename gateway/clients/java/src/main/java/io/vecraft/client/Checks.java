package io.vecraft.client;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Texts that a request carries outside of its body, and ids. */
final class Checks {
  private static final int ID_BYTES_MAX = 512;
  private static final int SHOWN = 60;
  private static final int NAME_BYTES_MAX = 255;
  private static final Pattern COLLECTION = Pattern.compile("[^\\p{Cc}\\p{Cs}./\\\\:*?\"<>|]+");
  private static final Pattern REQUEST_ID = Pattern.compile("[A-Za-z0-9._:-]{1,128}");
  private static final Pattern TENANT = Pattern.compile("(?!\\.\\.?$)[A-Za-z0-9._:-]{1,128}");
  private static final Pattern HEADER = Pattern.compile("[ -~]+");

  private Checks() {}

  /** The name of a collection: no other text gets into a path. */
  static String collection(String name) {
    if (!COLLECTION.matcher(name).matches()
        || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
      throw Failure.invalid(
          "collection",
          shown(name)
              + " is not a collection name: use 1 to 255 bytes of UTF-8 without control characters"
              + " and . / \\ : * ? \" < > |");
    }
    return name;
  }

  static String recordId(String id, String field) {
    int bytes = Json.isUnicode(id) ? id.getBytes(StandardCharsets.UTF_8).length : 0;
    if (bytes < 1 || bytes > ID_BYTES_MAX) {
      throw Failure.invalid(
          field, shown(id) + " is not a record id: use 1 to " + ID_BYTES_MAX + " bytes of UTF-8");
    }
    return id;
  }

  static String tenant(String name) {
    if (!TENANT.matcher(name).matches()) {
      throw Failure.invalid(
          "tenant",
          shown(name)
              + " is not a tenant: use 1 to 128 of A-Z a-z 0-9 . _ : -, and neither . nor ..");
    }
    return name;
  }

  static String requestId(String id) {
    if (!REQUEST_ID.matcher(id).matches()) {
      throw Failure.invalid(
          "request_id", shown(id) + " is not a request id: use 1 to 128 of A-Z a-z 0-9 . _ : -");
    }
    return id;
  }

  /** A text for a header, without the line end that it may have from a file. */
  static String header(String value, String field) {
    String text = value.strip();
    if (!HEADER.matcher(text).matches()) {
      // The value may be a secret.
      throw Failure.invalid(field, "printable ASCII characters are needed");
    }
    return text;
  }

  private static String shown(String text) {
    return "'" + (text.length() <= SHOWN ? text : text.substring(0, SHOWN) + "...") + "'";
  }
}
