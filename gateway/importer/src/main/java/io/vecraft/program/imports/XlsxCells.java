package io.vecraft.program.imports;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.CellType;

/** The cells of a spreadsheet as texts. Only its format says whether a number is a time. */
final class XlsxCells {
  private static final Pattern NOT_SHOWN = Pattern.compile("\"[^\"]*\"|\\\\.|\\[[^\\]]*\\]");
  private static final Pattern ELAPSED = Pattern.compile("\\[(h+|m+|s+)\\]");
  private static final Pattern CALENDAR = Pattern.compile("[dy]|mmm");

  /** How a workbook writes characters that XML cannot hold, such as a carriage return. */
  private static final Pattern ESCAPE = Pattern.compile("_x(\\p{XDigit}{4})_");

  /** A larger number that is shown as hours and minutes is a date whose day is hidden. */
  private static final int DURATION_DAYS_MAX = 3_650;

  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  private enum Shown {
    NUMBER,
    DATE,
    CLOCK,
    DURATION
  }

  private XlsxCells() {}

  /** Whether the cell is text even if it consists of digits. */
  static boolean isText(Cell cell) {
    return cell.getValue() instanceof String
        || (cell.getValue() instanceof BigDecimal && shown(cell) != Shown.NUMBER);
  }

  static String text(Cell cell) {
    if (cell.getType() == CellType.ERROR) {
      return "";
    }
    return switch (cell.getValue()) {
      case null -> "";
      case String text -> ESCAPE.matcher(text).replaceAll(escape -> character(escape.group(1)));
      case BigDecimal number -> number(cell, number);
      case Object other -> other.toString();
    };
  }

  private static String character(String hex) {
    return Matcher.quoteReplacement(Character.toString(Integer.parseInt(hex, 16)));
  }

  private static String number(Cell cell, BigDecimal number) {
    double days = number.doubleValue();
    return switch (shown(cell)) {
      case NUMBER -> plain(number);
      case DURATION -> clock(days);
      case CLOCK -> days < DURATION_DAYS_MAX ? clock(days) : date(cell);
      case DATE -> days > 0 && days < 1 ? clock(days) : date(cell);
    };
  }

  private static String plain(BigDecimal number) {
    BigDecimal plain = number.stripTrailingZeros();
    if (plain.scale() > 0) {
      // Excel writes the 1.1 that it shows as 1.1000000000000001.
      plain = BigDecimal.valueOf(plain.doubleValue()).stripTrailingZeros();
    }
    return plain.toPlainString();
  }

  private static String date(Cell cell) {
    LocalDateTime time = cell.asDate();
    return time.toLocalTime().equals(LocalTime.MIDNIGHT)
        ? time.toLocalDate().toString()
        : DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time);
  }

  /** A time of day or a duration: {@code 10:30:00}, {@code 36:00:00}, {@code -00:00:01.500}. */
  private static String clock(double days) {
    Duration time = Duration.ofMillis(Math.round(Math.abs(days) * DAY_MS));
    String withinHour = Times.ofDay(LocalTime.MIDNIGHT.plus(time)).substring("00".length());
    return String.format(Locale.ROOT, "%s%02d%s", days < 0 ? "-" : "", time.toHours(), withinHour);
  }

  private static Shown shown(Cell cell) {
    if (cell.getDataFormatString() == null) {
      return builtIn(cell.getDataFormatId() == null ? 0 : cell.getDataFormatId());
    }
    String format = cell.getDataFormatString().toLowerCase(Locale.ROOT);
    if (ELAPSED.matcher(format).find()) {
      return Shown.DURATION;
    }
    String letters = NOT_SHOWN.matcher(format).replaceAll("");
    boolean seconds = letters.contains("s");
    if (letters.chars().noneMatch(c -> "dmyhs".indexOf(c) >= 0)
        || letters.contains("#")
        || (letters.contains("0") && !seconds)) {
      return Shown.NUMBER;
    }
    // The letter m is a minute next to hours or seconds, and a month elsewhere.
    boolean clock = (seconds || letters.contains("h")) && !CALENDAR.matcher(letters).find();
    return clock ? Shown.CLOCK : Shown.DATE;
  }

  /**
   * The formats of Chinese, Japanese, Korean and Thai, which a workbook names by number alone. Some
   * are dates in one language and times in another, so that the value has to decide.
   */
  private static Shown builtIn(int id) {
    if ((id >= 32 && id <= 35)
        || id == 52
        || id == 53
        || id == 55
        || id == 56
        || id == 75
        || id == 76
        || (id >= 78 && id <= 80)) {
      return Shown.CLOCK;
    }
    boolean date = (id >= 27 && id <= 36) || (id >= 50 && id <= 58) || (id >= 71 && id <= 81);
    return date ? Shown.DATE : Shown.NUMBER;
  }
}
