package io.vecraft.edge.call;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.Stamp;
import java.time.Instant;
import java.util.Optional;

/** Stamps as clients write them: decimal text, or a {@linkplain TimeText time}. */
public final class StampText {
  private static final int DECIMAL_CHARS = 19;
  private static final int SHOWN_CHARS = 64;

  /** Numbers from a date such as 20260131 up to a Unix time in microseconds. */
  private static final long TIME_LIKE_MIN = 10_000_000L;

  private static final long TIME_LIKE_MAX = 9_999_999_999_999_999L;

  private StampText() {}

  /**
   * A stamp. A time means everything up to and including its millisecond.
   *
   * @throws VecraftException {@code invalid_argument} about {@code field}
   */
  public static long parse(String text, String field) {
    return isDecimal(text)
        ? moment(decimal(text, field), field)
        : Stamp.endOfMillis(millis(text, field));
  }

  /**
   * A version that names a moment.
   *
   * @throws VecraftException {@code invalid_argument} if it looks like a date or a Unix time; as a
   *     version it would be a moment of 1970
   */
  public static long moment(long version, String field) {
    if (version >= TIME_LIKE_MIN && version <= TIME_LIKE_MAX) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          ("a number is read as a version, and %d would be one of 1970. Write a time as"
                  + " 2026-01-31T12:00:00Z, or seconds of Unix time after an @, as in @1769860800")
              .formatted(version),
          field);
    }
    return version;
  }

  /**
   * The time at which something ends, in milliseconds since the epoch; never 0.
   *
   * @throws VecraftException {@code invalid_argument} about {@code field}
   */
  public static long expiry(String text, String field) {
    try {
      return Math.max(1, millis(text, field));
    } catch (VecraftException e) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "a time with its zone is needed, such as 2030-01-31T12:00:00Z",
          field);
    }
  }

  /** Whether the text is a time that counts back from now, and could be a name as well. */
  public static boolean isWordForTime(String text) {
    return text.equalsIgnoreCase("now") || text.equalsIgnoreCase("yesterday");
  }

  /**
   * The stamp that everything wanted is above, where reading begins at a stamp or a time that is
   * itself wanted. Zero is the beginning.
   *
   * @throws VecraftException {@code invalid_argument} about {@code field}
   */
  public static long before(String text, String field) {
    if (text.equals("0")) {
      return 0;
    }
    if (isDecimal(text)) {
      return parse(text, field) - 1;
    }
    long millis = millis(text, field);
    return millis == 0 ? 0 : Stamp.endOfMillis(millis - 1);
  }

  /**
   * A positive number of at most 63 bits.
   *
   * @throws VecraftException {@code invalid_argument} about {@code field}
   */
  public static long decimal(String text, String field) {
    if (isDecimal(text) && text.length() <= DECIMAL_CHARS) {
      try {
        long stamp = Long.parseLong(text);
        if (stamp > 0) {
          return stamp;
        }
      } catch (NumberFormatException e) {
        throw wrong(text, field);
      }
    }
    throw wrong(text, field);
  }

  private static VecraftException wrong(String text, String field) {
    return wrong(text, field, "");
  }

  private static VecraftException wrong(String text, String field, String more) {
    return new VecraftException(
        ErrorCode.INVALID_ARGUMENT,
        "\"%s\" is neither a version nor a time%s"
            .formatted(
                text.length() > SHOWN_CHARS ? text.substring(0, SHOWN_CHARS) + "..." : text,
                more.isEmpty() ? " such as 2026-01-31T12:00:00Z" : more),
        field);
  }

  /** Whether the text is a number. */
  public static boolean isDecimal(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < '0' || c > '9') {
        return false;
      }
    }
    return !text.isEmpty();
  }

  private static long millis(String text, String field) {
    Optional<Instant> time;
    try {
      time = TimeText.parse(text, Instant.now());
    } catch (IllegalArgumentException e) {
      throw wrong(text, field, ": " + e.getMessage());
    }
    try {
      long millis =
          time.orElseThrow(
                  () -> wrong(text, field, " such as 2026-01-31T12:00:00Z or \"10 minutes ago\""))
              .toEpochMilli();
      // Times that no stamp can have are before or after all of them.
      return Math.clamp(millis, 0, Stamp.MAX_MILLIS);
    } catch (ArithmeticException e) {
      throw wrong(text, field);
    }
  }
}
