package io.vecraft.program.imports;

import io.vecraft.index.filter.FieldType;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the one type that all cells of a column have. Cells that mark missing values do not count.
 *
 * <p>A column is numeric only when nothing is lost by it: codes such as {@code 00123}, {@code 1E5}
 * or the version {@code 1.10} next to {@code 1.9} make it text.
 */
final class ColumnScan {
  /** Never a value, whatever the type of the column. */
  private static final Set<String> NEVER_VALUES = Set.of("", "NaN", "<NA>", "NaT", "#N/A", "\\N");

  /** Missing values where the column is not text; in a text they may be meant. */
  private static final Set<String> MISSING =
      Set.of(
          "nan", "na", "n/a", "null", "none", "-", "#n/a", "<na>", "nat", "\\n", "#div/0!",
          "#value!", "#ref!", "#name?", "#num!", "#null!");

  /** What the cells of a column are. */
  enum Kind {
    EMPTY,
    BOOL,
    NUMBER,
    TEXT;

    /** How its cells are read; empty if they stay as they are typed. */
    Optional<FieldType> type() {
      return switch (this) {
        case NUMBER -> Optional.of(FieldType.FLOAT);
        case BOOL -> Optional.of(FieldType.BOOL);
        case TEXT, EMPTY -> Optional.empty();
      };
    }
  }

  private final DecimalMark marks = new DecimalMark();
  private boolean bools = true;
  private boolean numbers = true;
  private long values;
  private long filled;
  private boolean letters = true;

  /** Only values as programs print floating-point numbers: 2.5, 3.0, 1e-05. */
  private boolean floats = true;

  private boolean endsInZero;
  private int decimals = -1;
  private boolean decimalsDiffer;
  private String odd = "";
  private Optional<TableInput> oddTable = Optional.empty();
  private long oddRow;

  /** Whether a cell holds no value in a column of the type; empty for a type that is not known. */
  static boolean isMissing(String cell, Optional<FieldType> type) {
    String value = cell.strip();
    return NEVER_VALUES.contains(value)
        || (type.filter(t -> t != FieldType.KEYWORD).isPresent() && isMarker(value));
  }

  static boolean isMarker(String value) {
    return value.length() <= 8 && MISSING.contains(FieldNames.lower(value));
  }

  /** Takes a cell of a table, and keeps the place of the first one that is no number. */
  void add(String cell, boolean isText, TableInput table, long row) {
    boolean wereNumbers = numbers;
    add(cell, isText);
    if (wereNumbers && !numbers) {
      odd = cell.strip();
      oddTable = Optional.of(table);
      oddRow = row;
    }
  }

  /**
   * @param isText whether the file itself says that the cell is text
   */
  void add(String cell, boolean isText) {
    String value = cell.strip();
    if (NEVER_VALUES.contains(value)) {
      return;
    }
    filled++;
    letters &= value.equals("t") || value.equals("f");
    if ((!bools && !numbers) || isMarker(value)) {
      return;
    }
    values++;
    bools &= !isText && isBool(value);
    if (numbers) {
      numbers = !isText && addNumber(value);
      marks.add(value);
    }
  }

  static boolean isBool(String value) {
    return value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false");
  }

  /** Takes a number such as -12 or 0.50; false for everything else. */
  private boolean addNumber(String value) {
    int length = value.length();
    int at = value.startsWith("-") ? 1 : 0;
    int start = at;
    while (at < length && isDigit(value.charAt(at))) {
      at++;
    }
    int whole = at - start;
    if (whole == 0 || whole > 18 || (whole > 1 && value.charAt(start) == '0')) {
      return false;
    }
    if (at == length) {
      floats = false;
      noteDecimals(0);
      return true;
    }
    char mark = value.charAt(at);
    if (mark == 'e') {
      return isPrintedExponent(value, at);
    }
    if (DecimalMark.isPlainlyGrouped(value)) {
      floats = false;
      return true;
    }
    if (mark != '.' && mark != ',') {
      return false;
    }
    int from = ++at;
    while (at < length && isDigit(value.charAt(at))) {
      at++;
    }
    int fraction = at - from;
    if (fraction == 0 || (at < length && !isPrintedExponent(value, at))) {
      return false;
    }
    if (at == length) {
      noteDecimals(fraction);
      boolean zero = value.charAt(length - 1) == '0';
      endsInZero |= zero;
      floats &= !zero || fraction == 1;
    }
    return true;
  }

  private void noteDecimals(int count) {
    decimalsDiffer |= decimals >= 0 && decimals != count;
    decimals = count;
  }

  /** An exponent as programs print it, e-05 or e+16, and never a code such as 12e4. */
  private static boolean isPrintedExponent(String value, int at) {
    int length = value.length();
    return length - at >= 4
        && length - at <= 5
        && value.charAt(at) == 'e'
        && (value.charAt(at + 1) == '-' || value.charAt(at + 1) == '+')
        && isDigit(value.charAt(at + 2))
        && isDigit(value.charAt(at + 3))
        && isDigit(value.charAt(length - 1));
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  /** How many cells have anything in them. */
  long filled() {
    return filled;
  }

  /** Whether all values are {@code t} or {@code f}, as PostgreSQL writes booleans. */
  boolean isBoolLetters() {
    return letters && filled > 0;
  }

  /** The decimal mark of the numbers in the column. */
  DecimalMark marks() {
    return marks;
  }

  /**
   * @param ambiguous a value of the column that may be read in two ways
   */
  Kind kind(Optional<String> ambiguous) {
    if (values == 0) {
      return Kind.EMPTY;
    }
    if (bools) {
      return Kind.BOOL;
    }
    boolean plain = numbers && !losesZeros() && !marks.isMixed() && ambiguous.isEmpty();
    return plain ? Kind.NUMBER : Kind.TEXT;
  }

  /** Whether the same number is written with more and with fewer zeros, as versions are. */
  private boolean losesZeros() {
    return endsInZero && decimalsDiffer && !floats;
  }

  /** Why a column with numbers in it is text; empty when it looks like text. */
  Optional<String> reason(TableInput table, Optional<String> ambiguous) {
    if (numbers) {
      return Optional.of(
          ambiguous
              .map(value -> "'" + value + "' may have decimals or thousands")
              .orElse("some end in 0, as versions do"));
    }
    return oddTable
        .filter(_ -> isNumberLike(odd))
        .map(its ->
            "%s%s has '%s'"
                .formatted(its.place(oddRow), its.equals(table) ? "" : " of " + its.name(), odd));
  }

  /** Whether a value is written like a number, but for an exponent or zeros in front. */
  private static boolean isNumberLike(String value) {
    return value.length() <= 20 && value.matches("[+-]?[0-9]+([.,][0-9]+)?([eE][+-]?[0-9]+)?");
  }
}
