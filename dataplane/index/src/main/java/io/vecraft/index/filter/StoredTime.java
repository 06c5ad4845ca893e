package io.vecraft.index.filter;

import java.time.Instant;
import java.util.Optional;

/**
 * Times as records have them: RFC 3339, or without the zone, the seconds or the time of day, as in
 * {@link FilterTime}. A year, a month or an hour alone is none, since postcodes and part numbers
 * look the same.
 */
public final class StoredTime {
  private static final int DATE_CHARS = "2026-03-01".length();
  private static final int MINUTE_CHARS = "2026-03-01T12:00".length();

  private StoredTime() {}

  /** The instant that a text names; empty when it is no time. */
  public static Optional<Instant> parse(String text) {
    Optional<Instant> whole = Rfc3339.parse(text);
    int length = text.length();
    return whole.isEmpty()
            && (length == DATE_CHARS || length >= MINUTE_CHARS)
            && text.charAt(4) == '-'
        ? FilterTime.parse(text)
        : whole;
  }
}
