package io.vecraft.inference.model;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.OptionalLong;

/** The pause that an answer asks for. */
public final class RetryAfter {
  private static final long WAIT_MS_MAX = 86_400_000;

  private RetryAfter() {}

  /**
   * How long the service wants to be left alone: {@code retry-after-ms}, or {@code Retry-After} in
   * seconds, with a fraction too, or as a date.
   */
  public static OptionalLong millis(HttpHeaders headers, Instant now) {
    Optional<Double> millis = headers.firstValue("retry-after-ms").flatMap(RetryAfter::number);
    Optional<String> after = headers.firstValue("Retry-After");
    return millis
        .or(() -> after.flatMap(RetryAfter::number).map(seconds -> seconds * 1_000))
        .or(() -> after.flatMap(text -> until(text, now)))
        .filter(ms -> ms >= 0 && ms <= WAIT_MS_MAX)
        .map(ms -> OptionalLong.of((long) Math.ceil(ms)))
        .orElse(OptionalLong.empty());
  }

  private static Optional<Double> number(String text) {
    return text.strip().matches("[0-9]{1,9}([.][0-9]{1,9})?")
        ? Optional.of(Double.parseDouble(text.strip()))
        : Optional.empty();
  }

  private static Optional<Double> until(String date, Instant now) {
    try {
      Instant then =
          ZonedDateTime.parse(date.strip(), DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
      return Optional.of((double) Math.max(0, Duration.between(now, then).toMillis()));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
