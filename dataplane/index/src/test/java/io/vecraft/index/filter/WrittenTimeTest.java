package io.vecraft.index.filter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WrittenTimeTest {
  private static final Instant ELEVEN = Instant.parse("2026-03-01T11:00:00Z");

  @Test
  void allExamplesOfTheManualAreOneInstant() throws IOException {
    String page = Files.readString(Path.of("../../docs/reference/filters.md"));
    int from = page.indexOf("| printed by |");
    List<String> examples =
        Pattern.compile("`([^`]+)`")
            .matcher(page.substring(from, page.indexOf("\n\n", from)))
            .results()
            .map(found -> found.group(1))
            .toList();
    assertThat(examples).hasSizeGreaterThan(12).allSatisfy(this::readsAsEleven);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-03-01T11:00:00 +00:00",
        "2026-03-01T11:00:00utc",
        "2026-03-01T11:00:00 Z",
        "2026-03-01T09:00:00\u221202:00",
        "2026-03-01T13:00:00+02:",
        "2026-03-01T16:30:00+05 30",
        "2026-03-01T13:00+02",
        "2026-03-01 11:53:28+00:53:28",
        "2026-03-01T11:53:28+005328",
        "2026-03-01 13:00:00 UTC+02:00",
        "2026-03-01 14:00:00 +0300 +03",
        "2026-03-01 11:00:00 +0000 UTC",
        "2026-03-01T11:00Z[UTC]",
        "2026-03-01T12:00:00+01:00[Europe/Berlin][u-ca=iso8601]",
        "2026-03-01 11:00:00.0",
        "2026-03-01T10:59:60",
        "2026-03-02T10:59:00+2359",
        "+002026-03-01T11:00:00.000Z",
        " 2026- 3- 1\u00a0 11:0:0 \n",
        "2026-03-0111:00:00",
        "Sun Mar 01 13:00:00 +0200 2026",
        "Sun Mar 01 13:00:00 +02 2026",
        "Sun Mar 1 12:00:00 2026 +0100",
        "1 Mar 2026 06:00 -0500 (EST)",
        "20260301T1200+0100"
      })
  void readsAsEleven(String text) {
    assertThat(StoredTime.parse(text)).as(text).contains(ELEVEN);
    assertThat(FilterTime.parse(text)).as(text).contains(ELEVEN);
  }

  @ParameterizedTest
  @CsvSource({
    "2026,2026-01-01T00:00:00Z",
    "2026-03,2026-03-01T00:00:00Z",
    "2026-03-01T11,2026-03-01T11:00:00Z",
    "2026-03-01-0100,2026-03-01T01:00:00Z",
    "2026-03-01 12:00 Europe/Berlin,2026-03-01T11:00:00Z"
  })
  void onlyFiltersTakeWhatCouldBeACodeOrDependsOnTheRulesOfAPlace(String text, Instant meant) {
    assertThat(FilterTime.parse(text)).contains(meant);
    assertThat(StoredTime.parse(text)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "10115",
        "20260301",
        "1-2-3",
        "26-03-01",
        "01-03-2026",
        "01.03.2026",
        "2026-2-29",
        "2026-03-011",
        "2026-03-01T",
        "2026-03-01 24:00",
        "2026-03-01 11:00:61",
        "2026-03-01 11:00 PM",
        "2026-03-01 11:00 CST",
        "2026-03-01 11:00 Z or so",
        "2026-03-01 11:00+2",
        "2026-03-01 11:00+2400",
        "2026-03-01 11:00+0260",
        "2026-03-01 11:00 UTC +0200",
        "2026-03-01 11:00 Europe/Atlantis",
        "2026-10-25 02:30 Europe/Berlin",
        "Mon, 01 Mar 2026 11:00:00 GMT",
        "+999999999-01-01",
        "٢٠٢٦-٠٣-٠١"
      })
  void neverGuesses(String text) {
    assertThat(StoredTime.parse(text)).isEmpty();
    assertThat(FilterTime.parse(text)).isEmpty();
  }

  @Test
  void readsWhatJavaPrintsForAnyPlaceAndYear() {
    var random = new Random(1);
    List<String> places = ZoneId.getAvailableZoneIds().stream().sorted().toList();
    DateTimeFormatter go =
        DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSSSSS xxxx", Locale.ROOT);
    for (int i = 0; i < 2_000; i++) {
      Instant instant =
          Instant.ofEpochSecond(random.nextLong(-5_000_000_000L, 5_000_000_000L), i % 2 * i);
      ZonedDateTime time = instant.atZone(ZoneId.of(places.get(random.nextInt(places.size()))));
      for (String text : List.of(time.toString(), go.format(time), instant.toString())) {
        assertThat(StoredTime.parse(text)).as(text).contains(instant);
        assertThat(WrittenTime.parse(text).flatMap(WrittenTime::instant)).contains(instant);
      }
    }
  }
}
