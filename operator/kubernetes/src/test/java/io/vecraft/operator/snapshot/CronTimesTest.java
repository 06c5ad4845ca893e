package io.vecraft.operator.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronTimesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 3 * * 0    |                  | 2026-12-24T05:00:00Z | 2026-12-27T03:00:00Z
          0 3 * * 0    |                  | 2026-12-27T03:00:00Z | 2027-01-03T03:00:00Z
          0 3 * * *    | Europe/Berlin    | 2026-12-24T05:00:00Z | 2026-12-25T02:00:00Z
          */15 * * * * | Asia/Kolkata     | 2026-12-24T05:01:00Z | 2026-12-24T05:15:00Z
          0 0 13 * 5   |                  | 2026-12-12T00:00:00Z | 2026-12-13T00:00:00Z
          0 0 29 2 *   |                  | 2026-12-24T05:00:00Z | 2028-02-29T00:00:00Z
          30 2 * * *   | Europe/Berlin    | 2026-03-28T12:00:00Z | 2026-03-29T01:30:00Z
          30 2 * * *   | Europe/Berlin    | 2026-03-29T01:30:00Z | 2026-03-30T00:30:00Z
          30 2 * * *   | Europe/Berlin    | 2026-10-24T12:00:00Z | 2026-10-25T00:30:00Z
          30 2 * * *   | Europe/Berlin    | 2026-10-25T00:30:00Z | 2026-10-26T01:30:00Z
          0 * * * *    | Europe/Berlin    | 2026-03-29T00:00:00Z | 2026-03-29T01:00:00Z
          0 * * * *    | Europe/Berlin    | 2026-03-29T01:00:00Z | 2026-03-29T02:00:00Z
          15 2 * * *   | Australia/Lord_Howe | 2026-10-03T10:00:00Z | 2026-10-03T15:45:00Z
          """)
  void theNextTime(String expression, String zone, String after, String expected) {
    CronTimes times = CronTimes.of(expression, Optional.ofNullable(zone));
    assertThat(times.next(Instant.parse(after))).contains(Instant.parse(expected));
    assertThat(times.last(Instant.parse(expected))).contains(Instant.parse(expected));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 3 * * SUN-THU     | 0 3 * * 0,1,2,3,4
          0 3 * * sun-sat/2   | 0 3 * * 0,2,4,6
          0 3 * * FRI-SUN     | 0 3 * * 0,5,6
          0 3 * * SUN-MON,FRI | 0 3 * * 0,1,5
          0 3 ? * MON         | 0 3 * * 1
          0 3 13 * ?          | 0 3 13 * *
          @hourly             | 0 * * * *
          @daily              | 0 0 * * *
          @weekly             | 0 0 * * SUN
          @monthly            | 0 0 1 * *
          @yearly             | 0 0 1 JAN *
          """)
  void theSpellingsOfACronJobMeanTheSame(String spelling, String plain) {
    CronTimes given = CronTimes.of(spelling, Optional.empty());
    CronTimes expected = CronTimes.of(plain, Optional.empty());
    Instant at = Instant.parse("2026-12-24T05:00:00Z");
    for (int run = 0; run < 15; run++) {
      assertThat(given.next(at)).isEqualTo(expected.next(at));
      assertThat(given.last(at)).isEqualTo(expected.last(at));
      at = expected.next(at).orElseThrow();
    }
  }

  /** Whatever the clocks do: what comes next is the last one once it has come. */
  @ParameterizedTest
  @ValueSource(strings = {"30 2 * * *", "0 * * * *", "*/20 1-3 * * *", "0 3 * * 0", "59 23 1 * *"})
  void nextAndLastAgree(String expression) {
    var random = new Random(7);
    for (String zone : new String[] {"UTC", "Europe/Berlin", "America/New_York", "Asia/Tehran"}) {
      CronTimes times = CronTimes.of(expression, Optional.of(zone));
      for (int i = 0; i < 60; i++) {
        Instant at = Instant.parse("2021-01-01T00:00:00Z").plusSeconds(random.nextInt(1 << 27));
        Instant next = times.next(at).orElseThrow();
        Instant last = times.last(at).orElseThrow();
        String which = "%s in %s at %s".formatted(expression, zone, at);
        assertThat(next).as(which).isAfter(at);
        assertThat(last).as(which).isBeforeOrEqualTo(at);
        assertThat(times.next(last)).as(which).contains(next);
        assertThat(times.last(next.minusNanos(1))).as(which).contains(last);
        assertThat(times.last(next)).as(which).contains(next);
        assertThat(Duration.between(last, next)).as(which).isLessThan(Duration.ofDays(32));
      }
    }
  }

  @Test
  void whatIsWrongIsNamed() {
    for (String wrong : new String[] {"", "x", "61 * * * *", "0 0 3 * * 0", "0 0 31 2 *"}) {
      assertThatThrownBy(() -> CronTimes.of(wrong, Optional.empty()))
          .as(wrong)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("schedule \"" + wrong + "\" is not a cron expression");
    }
    assertThatThrownBy(() -> CronTimes.of("0 3 * * *", Optional.of("Europe/Atlantis")))
        .hasMessageContaining("timeZone \"Europe/Atlantis\"");
  }
}
