package io.vecraft.operator.snapshot;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The times of a cron expression in a time zone. Clocks that change do not add or lose one: what
 * falls into the hour that is left out comes an hour later, and what falls into the hour that is
 * there twice comes the first time.
 */
final class CronTimes {
  private static final CronParser PARSER =
      new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));

  private static final Map<String, String> MACROS =
      Map.of(
          "@HOURLY", "0 * * * *",
          "@DAILY", "0 0 * * *",
          "@MIDNIGHT", "0 0 * * *",
          "@WEEKLY", "0 0 * * 0",
          "@MONTHLY", "0 0 1 * *",
          "@YEARLY", "0 0 1 1 *",
          "@ANNUALLY", "0 0 1 1 *");

  /** No time zone changes its clocks by more at once, but for a change of the date line. */
  private static final int CHANGE_HOURS_MAX = 3;

  /** Computes with local times, as if they were in UTC, where every time exists once. */
  private final ExecutionTime times;

  private final ZoneId zone;

  private CronTimes(ExecutionTime times, ZoneId zone) {
    this.times = times;
    this.zone = zone;
  }

  /**
   * Reads an expression with five fields, or a macro such as {@code @daily}.
   *
   * @param zone empty: UTC
   * @throws IllegalArgumentException if one of them is none, or the expression has no times
   */
  static CronTimes of(String expression, Optional<String> zone) {
    ZoneId in;
    try {
      in = zone.map(ZoneId::of).orElse(ZoneOffset.UTC);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "timeZone \"%s\" is not a time zone such as Europe/Berlin".formatted(zone.orElse("")), e);
    }
    try {
      var times =
          new CronTimes(ExecutionTime.forCron(PARSER.parse(plain(expression)).validate()), in);
      if (times.next(Instant.EPOCH).isEmpty()) {
        throw new IllegalArgumentException("it never occurs");
      }
      return times;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "schedule \"%s\" is not a cron expression such as '0 3 * * 0': %s"
              .formatted(expression, e.getMessage()),
          e);
    }
  }

  /** Rewrites what a CronJob accepts and the parser does not. To the parser, SUN is always 7. */
  private static String plain(String expression) {
    String text = expression.strip().toUpperCase(Locale.ROOT);
    return MACROS.getOrDefault(text, text).replace('?', '*').replaceAll("SUN-(?!SUN)", "0-");
  }

  /** The first time after an instant; empty if there is none. */
  Optional<Instant> next(Instant after) {
    Optional<LocalDateTime> local = next(local(after).minusHours(CHANGE_HOURS_MAX));
    while (local.map(this::instant).filter(time -> !time.isAfter(after)).isPresent()) {
      local = local.flatMap(this::next);
    }
    return local.map(this::instant);
  }

  /** The last time up to an instant; empty if there is none. */
  Optional<Instant> last(Instant upTo) {
    Optional<LocalDateTime> local = last(local(upTo).plusHours(CHANGE_HOURS_MAX));
    while (local.map(this::instant).filter(time -> time.isAfter(upTo)).isPresent()) {
      local = local.flatMap(this::last);
    }
    return local.map(this::instant);
  }

  private LocalDateTime local(Instant instant) {
    return LocalDateTime.ofInstant(instant, zone);
  }

  private Instant instant(LocalDateTime local) {
    return local.atZone(zone).toInstant();
  }

  private Optional<LocalDateTime> next(LocalDateTime after) {
    return times.nextExecution(after.atZone(ZoneOffset.UTC)).map(ZonedDateTime::toLocalDateTime);
  }

  private Optional<LocalDateTime> last(LocalDateTime before) {
    return times.lastExecution(before.atZone(ZoneOffset.UTC)).map(ZonedDateTime::toLocalDateTime);
  }
}
