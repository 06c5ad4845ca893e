package io.vecraft.program.imports;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A table of texts that can be read several times. */
interface TableInput extends Closeable {

  /**
   * One row.
   *
   * @param number as a person counts lines or rows, from 1
   * @param cells as typed; a row may have fewer or more than others
   * @param texts which cells the file itself marks as text, so that digits in them are text
   */
  record Row(long number, List<String> cells, Marks texts) {
    /** The cell of a column; empty beyond the end of the row. */
    String cell(int column) {
      return column < cells.size() ? cells.get(column) : "";
    }

    /** Whether nothing but blanks is in it. */
    boolean isBlank() {
      return cells.stream().allMatch(String::isBlank);
    }
  }

  /** Tells marked cells from others. */
  @FunctionalInterface
  interface Marks {
    Marks NONE = column -> false;

    boolean contains(int column);
  }

  /** The rows of one pass. */
  interface Rows extends Closeable {
    /** The next row, empty after the last. */
    Optional<Row> next() throws IOException;
  }

  /** Opens a table again. */
  interface Opener {
    TableInput open() throws IOException;
  }

  /** Starts a pass over all rows. */
  Rows open() throws IOException;

  /** How much of the file the last pass has read, from 0 to 1. */
  double fraction();

  /** The place of a row. */
  Place place(long number);

  /** The name of the table, for messages. */
  String name();

  /** Whether commas divide the columns, so that one inside a number rather divides thousands. */
  default boolean isCommaSeparated() {
    return false;
  }

  /** Whether tabs divide the columns, as in the text format of PostgreSQL. */
  default boolean isTabSeparated() {
    return false;
  }

  /** Whether a row with fewer cells than the header lacks something, or only ends in empty ones. */
  default boolean hasEvenRows() {
    return false;
  }

  /** What was detected and may be wrong. */
  List<String> notices();
}
