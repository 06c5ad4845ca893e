package io.vecraft.edge.call;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Times as people type them. A time zone is never assumed. */
final class TimeText {
  private static final Pattern CALENDAR =
      Pattern.compile(
          "(?<date>(?:\\d{4}|[+-]\\d{4,9})-\\d\\d-\\d\\d)"
              + "(?:[Tt ](?<time>\\d\\d?:\\d\\d(?::\\d\\d(?:[.,]\\d{0,9})?)?))?(?<zone>.*)");

  /** The + of an offset is a blank where it was not escaped in a URL. */
  private static final Pattern BLANK_OFFSET = Pattern.compile(" (\\d\\d:?\\d\\d)");

  /** Abbreviations such as CST name several zones, so only those of UTC are accepted. */
  private static final Pattern ZONE =
      Pattern.compile("[+-]\\d\\d(:?\\d\\d(:\\d\\d)?)?|[A-Za-z]+/[\\w/+-]+|(?i:Z|UTC|GMT)");

  private static final Pattern AGO =
      Pattern.compile(
          "(\\d{1,9}|an?) ?(s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?|w|weeks?) ago");
  private static final Pattern UNIX = Pattern.compile("@(\\d{1,11})(?:[.](\\d{1,9}))?");
  private static final int DAYS_PER_WEEK = 7;

  private TimeText() {}

  /**
   * The time; empty if the text is none.
   *
   * @throws IllegalArgumentException with the reason, if the text could mean several times
   */
  static Optional<Instant> parse(String text, Instant now) {
    Matcher calendar = CALENDAR.matcher(text.strip());
    try {
      return calendar.matches() ? calendar(calendar) : Optional.of(other(text.strip(), now));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private static Instant other(String text, Instant now) {
    String words = text.toLowerCase(Locale.ROOT);
    Matcher ago = AGO.matcher(words);
    if (ago.matches()) {
      long count = ago.group(1).startsWith("a") ? 1 : Long.parseLong(ago.group(1));
      return now.minus(unit(ago.group(2).charAt(0)).multipliedBy(count));
    }
    Matcher unix = UNIX.matcher(text);
    if (unix.matches()) {
      return Instant.EPOCH.plus(Duration.parse("PT" + text.substring(1) + "S"));
    }
    return switch (words) {
      case "now" -> now;
      case "yesterday" -> now.minus(Duration.ofDays(1));
      case "today" ->
          throw new IllegalArgumentException(
              "a day begins at another moment in each time zone. Write the date with a zone, such"
                  + " as \"%s UTC\", or \"3 hours ago\""
                      .formatted(LocalDate.ofInstant(now, ZoneOffset.UTC)));
      default -> OffsetDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
    };
  }

  private static Duration unit(char letter) {
    return switch (letter) {
      case 's' -> Duration.ofSeconds(1);
      case 'm' -> Duration.ofMinutes(1);
      case 'h' -> Duration.ofHours(1);
      case 'd' -> Duration.ofDays(1);
      default -> Duration.ofDays(DAYS_PER_WEEK);
    };
  }

  private static Optional<Instant> calendar(Matcher parts) {
    Optional<String> time = Optional.ofNullable(parts.group("time"));
    LocalDateTime local =
        LocalDate.parse(parts.group("date"))
            .atTime(time.map(TimeText::timeOfDay).orElse(LocalTime.MIDNIGHT));
    Matcher blank = BLANK_OFFSET.matcher(parts.group("zone"));
    String zone =
        time.isPresent() && blank.matches() ? "+" + blank.group(1) : parts.group("zone").strip();
    if (zone.isEmpty() || (zone.matches("[A-Z]{3,5}") && !ZONE.matcher(zone).matches())) {
      throw new IllegalArgumentException(
          ("%s. For UTC write %sZ; for a local time add its offset or its place, as in %2$s+01:00"
                  + " or \"%2$s Europe/Berlin\"")
              .formatted(
                  zone.isEmpty() ? "it has no time zone" : zone + " may name several time zones",
                  local));
    }
    if (!ZONE.matcher(zone).matches()) {
      return Optional.empty();
    }
    ZoneId place = ZoneId.of(zone.contains("/") ? zone : zone.toUpperCase(Locale.ROOT));
    List<ZoneOffset> offsets = place.getRules().getValidOffsets(local);
    if (offsets.size() != 1) {
      throw new IllegalArgumentException(
          "the clocks of %s %s when they are changed. Write the offset instead of the place"
              .formatted(zone, offsets.isEmpty() ? "skip this time" : "show this time twice"));
    }
    return Optional.of(local.toInstant(offsets.getFirst()));
  }

  private static LocalTime timeOfDay(String text) {
    return LocalTime.parse((text.charAt(1) == ':' ? "0" : "") + text.replace(',', '.'));
  }
}
