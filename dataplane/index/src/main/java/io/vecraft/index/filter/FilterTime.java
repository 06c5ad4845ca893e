package io.vecraft.index.filter;

import java.time.Instant;
import java.util.Optional;

/**
 * Times as filters have them: RFC 3339, or with less. Without an offset a time is UTC; a date, and
 * a time without seconds, is its first instant.
 */
public final class FilterTime {
  /** What a time that ends early continues with. */
  private static final String FIRST_INSTANT = "0000-01-01T00:00:00Z";

  private static final int MINUTE_CHARS = "2026-03-01T12:00".length();
  private static final int SECOND_CHARS = "2026-03-01T12:00:00".length();

  private FilterTime() {}

  /** The instant that a text names; empty when it is no time. */
  public static Optional<Instant> parse(String text) {
    int length = text.length();
    return switch (length) {
      // Year, month, day, hour, minute, second.
      case 4, 7, 10, 13, 16, 19 -> Rfc3339.parse(text + FIRST_INSTANT.substring(length));
      default -> {
        boolean seconds = length > MINUTE_CHARS && text.charAt(MINUTE_CHARS) == ':';
        if (length > MINUTE_CHARS && !seconds) {
          yield Rfc3339.parse(
              text.substring(0, MINUTE_CHARS) + ":00" + text.substring(MINUTE_CHARS));
        }
        Optional<Instant> instant = Rfc3339.parse(text);
        boolean fraction = length > SECOND_CHARS && text.charAt(SECOND_CHARS) == '.';
        yield instant.isEmpty() && fraction ? Rfc3339.parse(text + "Z") : instant;
      }
    };
  }

  /** Why a text is refused. */
  static String refusal(String text) {
    return "\"%s\" is not a date or time such as 2026-03-01 or 2026-03-01T12:00:00Z"
        .formatted(FilterBudget.shortened(text));
  }
}
