package io.vecraft.program.imports;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.Optional;

/**
 * Reads dates and times as pandas and databases write them: {@code 2024-03-01}, {@code 2024-03-01
 * 10:00:00}, with fractions and an offset or not; a time without one is UTC. No other order of day,
 * month and year is guessed.
 */
final class Times {
  static final String EXPECTED = "a date such as 2024-03-01 or 2024-03-01T10:00:00Z";

  private static final DateTimeFormatter ISO =
      new DateTimeFormatterBuilder()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .optionalStart()
          .appendPattern("['T'][ ]HH:mm[:ss]")
          .optionalStart()
          .appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, true)
          .optionalEnd()
          .appendPattern("[ ][XXX][XX][X]")
          .optionalEnd()
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private final Optional<DateTimeFormatter> given;

  /**
   * @param given form of the dates of the file; empty for the usual one only
   */
  Times(Optional<DateTimeFormatter> given) {
    this.given = given;
  }

  /** The time as RFC 3339 text; empty when the value is none. */
  Optional<String> read(String value) {
    String text = value.strip();
    Optional<String> usual = parse(ISO, text.replace(" UTC", "Z"));
    return usual.isPresent() ? usual : given.flatMap(format -> parse(format, text));
  }

  /** A time of day, always with its seconds: {@code 10:30:00}, {@code 10:30:00.500}. */
  static String ofDay(LocalTime time) {
    return time.getSecond() == 0 && time.getNano() == 0 ? time + ":00" : time.toString();
  }

  private static Optional<String> parse(DateTimeFormatter format, String text) {
    try {
      TemporalAccessor parsed = format.parse(text);
      LocalDate date = LocalDate.from(parsed);
      LocalTime time =
          parsed.isSupported(ChronoField.HOUR_OF_DAY) ? LocalTime.from(parsed) : LocalTime.MIDNIGHT;
      ZoneOffset offset =
          parsed.isSupported(ChronoField.OFFSET_SECONDS) ? ZoneOffset.from(parsed) : ZoneOffset.UTC;
      return Optional.of(
          DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
              OffsetDateTime.of(LocalDateTime.of(date, time), offset)));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
