package io.vecraft.program.imports;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out of the numbers of a column whether a comma or a point divides off decimals; the other
 * one may divide thousands. A value such as {@code 1,234} does not say which, others do.
 */
final class DecimalMark {
  private static final Pattern GROUPED =
      Pattern.compile(
          "[+-]?[0-9]{1,3}([., \u00A0\u202F'])[0-9]{3}(?:\\1[0-9]{3}){0,99}(?:([.,])[0-9]{1,99})?");
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?([0-9]{1,300}\\.?[0-9]{0,300}|\\.[0-9]{1,300})([eE][+-]?[0-9]{1,3})?");

  /** A value in which the comma, or the point, can only be the decimal mark. */
  private boolean comma;

  private boolean point;

  /** A value in which it may divide thousands as well. */
  private String openComma = "";

  private String openPoint = "";

  /** Takes the marks of a number into account. */
  void add(String value) {
    int firstComma = value.indexOf(',');
    int firstPoint = value.indexOf('.');
    if (firstComma < 0 && firstPoint < 0) {
      return;
    }
    int lastComma = value.lastIndexOf(',');
    int lastPoint = value.lastIndexOf('.');
    if (firstComma >= 0 && firstPoint >= 0) {
      comma |= lastComma > lastPoint;
      point |= lastPoint > lastComma;
    } else if (firstComma != lastComma || firstPoint != lastPoint) {
      comma |= firstPoint >= 0;
      point |= firstComma >= 0;
    } else if (!isGroup(value, Math.max(firstComma, firstPoint))) {
      comma |= firstComma >= 0;
      point |= firstPoint >= 0;
    } else if (firstComma >= 0) {
      openComma = value;
    } else {
      openPoint = value;
    }
  }

  /** Whether the mark stands after one to three digits, without a zero first, and before three. */
  private static boolean isGroup(String value, int mark) {
    int start = value.startsWith("-") || value.startsWith("+") ? 1 : 0;
    return value.length() - mark == 4
        && mark > start
        && mark - start <= 3
        && value.charAt(start) != '0';
  }

  boolean isComma() {
    return comma;
  }

  boolean isPoint() {
    return point;
  }

  /** A value that can be read in two ways, given how other columns are written. */
  Optional<String> ambiguous(boolean otherCommas, boolean otherPoints) {
    if (comma && point) {
      return Optional.of(openComma.isEmpty() ? openPoint : openComma).filter(v -> !v.isEmpty());
    }
    if (comma || point) {
      return Optional.empty();
    }
    boolean openByOthers =
        (otherPoints && !openComma.isEmpty()) || (otherCommas && !openPoint.isEmpty());
    boolean both = !openComma.isEmpty() && !openPoint.isEmpty();
    return openByOthers || both
        ? Optional.of(openComma.isEmpty() ? openPoint : openComma)
        : Optional.empty();
  }

  /** Whether some values of the column contradict others. */
  boolean isMixed() {
    return comma && point;
  }

  /** The decimal mark of the column. */
  char mark() {
    return comma || (!point && !openComma.isEmpty()) ? ',' : '.';
  }

  /** The number that a text spells with the decimal mark; empty when it is none. */
  static Optional<BigDecimal> read(String value, char mark) {
    String text = value;
    Matcher grouped = GROUPED.matcher(text);
    if (grouped.matches() && grouped.group(1).charAt(0) != mark) {
      int tail = grouped.group(2) == null ? text.length() : grouped.start(2);
      if (tail < text.length() && text.charAt(tail) != mark) {
        return Optional.empty();
      }
      text = text.substring(0, tail).replaceAll("[^0-9+-]", "") + text.substring(tail);
    }
    if (mark == ',') {
      if (text.indexOf('.') >= 0) {
        return Optional.empty();
      }
      text = text.replace(',', '.');
    }
    return NUMBER.matcher(text).matches() ? Optional.of(new BigDecimal(text)) : Optional.empty();
  }

  /** Whether thousands are divided in a way that cannot be anything else. */
  static boolean isPlainlyGrouped(String value) {
    Matcher grouped = GROUPED.matcher(value);
    if (!grouped.matches()) {
      return false;
    }
    char group = grouped.group(1).charAt(0);
    boolean decimals = grouped.group(2) != null && grouped.group(2).charAt(0) != group;
    return decimals || group == '\u00A0' || group == '\u202F';
  }
}
