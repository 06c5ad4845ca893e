package io.vecraft.program.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Answers of the server as text for people. */
public final class TextFormatter {
  /** The low bits of a stamp that are not milliseconds: 11 of counter, 8 of slot. */
  private static final int STAMP_LOGICAL_BITS = 19;

  private TextFormatter() {}

  /** {@code 1 record}, {@code 2,000 records}. */
  public static String records(long count) {
    return String.format(Locale.ROOT, count == 1 ? "%,d record" : "%,d records", count);
  }

  /** The elements of an array with commas between them. */
  public static String join(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(element -> texts.add(element.asText()));
    return String.join(",", texts);
  }

  /** The time that a stamp holds, to the millisecond. */
  public static String time(String stamp) {
    if (!stamp.matches("[0-9]{1,19}")) {
      return "";
    }
    return Instant.ofEpochMilli(Long.parseLong(stamp) >>> STAMP_LOGICAL_BITS)
        .truncatedTo(ChronoUnit.MILLIS)
        .toString();
  }

  /** Metadata on one line of at most {@code length} characters; empty when there is none. */
  public static String metadata(JsonNode metadata, int length) {
    if (metadata.isMissingNode() || metadata.isNull() || metadata.isEmpty()) {
      return "";
    }
    return Output.brief(metadata.toString(), length);
  }
}
