package io.vecraft.journal.api;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.util.regex.Pattern;

/** The names of collections. A name is text: it is compared as it is, and never interpreted. */
public final class CollectionNames {
  public static final int BYTES_MAX = 255;

  /** The dot is kept for namespaces; file systems and grants give the others a meaning. */
  private static final String RESERVED = "./\\:*?\"<>|";

  private static final Pattern FIRST_LEVEL = Pattern.compile("[a-z0-9][a-z0-9_-]{0,62}");

  private CollectionNames() {}

  /**
   * Returns a valid name.
   *
   * @throws VecraftException {@code invalid_argument} about {@code field}
   */
  public static String check(String name, String field) {
    int bytes = 0;
    for (int i = 0; i < name.length(); ) {
      int c = name.codePointAt(i);
      if (Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE) {
        throw invalid("this one has U+%04X".formatted(c), field);
      }
      if (RESERVED.indexOf(c) >= 0) {
        throw invalid("this one has '" + (char) c + "'", field);
      }
      bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
      i += Character.charCount(c);
    }
    if (bytes == 0 || bytes > BYTES_MAX) {
      throw invalid("this one has " + bytes + " bytes", field);
    }
    return name;
  }

  /** Whether the programs of the first feature levels accept the name. */
  static boolean isOfFirstLevel(String name) {
    return FIRST_LEVEL.matcher(name).matches();
  }

  private static VecraftException invalid(String found, String field) {
    return new VecraftException(
        ErrorCode.INVALID_ARGUMENT,
        "a collection's name is 1 to %d bytes of UTF-8 without control characters and %s; %s"
            .formatted(BYTES_MAX, String.join(" ", RESERVED.split("")), found),
        field);
  }
}
