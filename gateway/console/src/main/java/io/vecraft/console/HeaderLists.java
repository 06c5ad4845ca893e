package io.vecraft.console;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads headers whose value is a list, such as {@code Accept} and {@code If-None-Match}. */
final class HeaderLists {
  private static final Pattern REFUSED = Pattern.compile(".*;\\s*q=0(\\.0*)?\\s*(;.*)?");

  private HeaderLists() {}

  /** Whether the list names the value itself, with a weight above 0. A wildcard does not count. */
  static boolean accepts(List<String> lines, String value) {
    return entries(lines)
        .map(entry -> entry.toLowerCase(Locale.ROOT))
        .anyMatch(entry ->
            entry.split(";", 2)[0].strip().equals(value) && !REFUSED.matcher(entry).matches());
  }

  static Stream<String> entries(List<String> lines) {
    return lines.stream().flatMap(line -> Arrays.stream(line.split(",", -1))).map(String::strip);
  }
}
