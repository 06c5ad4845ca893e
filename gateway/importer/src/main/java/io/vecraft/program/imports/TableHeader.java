package io.vecraft.program.imports;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The row that names the columns.
 *
 * @param number of the row; of the first row with data if the table has no header
 * @param names without blanks around them, and in the letter case of the collection's definition
 * @param isKnown whether a name that is looked for is among them
 * @param isMissing whether the table has no header, so that the names are positions
 */
record TableHeader(long number, List<String> names, boolean isKnown, boolean isMissing) {

  /**
   * Finds the header. A row that holds a vector is none, as in the dumps of PostgreSQL.
   *
   * @param rows the first rows of a table, at least one
   */
  static TableHeader find(List<TableInput.Row> rows, ImportOptions options) {
    TableHeader header = byNames(rows, options);
    int width = rows.stream().mapToInt(row -> row.cells().size()).max().orElse(0);
    for (int column = 0; column < width; column++) {
      if (header.isDataIn(column, rows)) {
        int needed = column + 1;
        TableInput.Row first =
            rows.stream().filter(row -> row.cells().size() >= needed).findFirst().orElseThrow();
        List<String> names =
            IntStream.rangeClosed(1, first.cells().size()).mapToObj(n -> "column" + n).toList();
        return new TableHeader(first.number(), names, true, true);
      }
    }
    return header;
  }

  /** Whether a column has vectors, of which some may be bad, and this row does not name it. */
  private boolean isDataIn(int column, List<TableInput.Row> rows) {
    List<TableInput.Row> filled =
        rows.stream().filter(row -> !TableColumns.isNoVector(row.cell(column))).toList();
    List<TableInput.Row> similar =
        filled.stream().filter(row -> Vectors.resemblesOne(row.cell(column))).toList();
    Optional<TableInput.Row> first =
        similar.stream().filter(row -> Vectors.isEncoded(row.cell(column))).findFirst();
    // A single one among other values is a name, such as that of an interval.
    if (first.isEmpty() || (similar.size() == 1 && filled.size() > 1)) {
      return false;
    }
    return first.get().number() <= number
        || (column < names.size()
            && (Vectors.resemblesOne(names.get(column))
                || (!isKnown && TableColumns.isNoVector(names.get(column)))));
  }

  /** Whether it may be a record with a bad vector, because no name is known and one is a number. */
  boolean isDoubtful() {
    return !isKnown && names.stream().anyMatch(name -> name.matches("[0-9]+"));
  }

  /** Whether a row holds data. */
  boolean isAbove(TableInput.Row row) {
    return row.number() > number || (isMissing && row.number() == number);
  }

  /**
   * The first row with a name that is looked for, so that a title above it is passed over; without
   * one, the first row that has more than one value; then the first row.
   */
  private static TableHeader byNames(List<TableInput.Row> rows, ImportOptions options) {
    for (TableInput.Row row : rows) {
      List<String> names = names(row, options);
      if (FieldNames.isAnyKnown(names, options)) {
        return new TableHeader(row.number(), names, true, false);
      }
    }
    Optional<TableInput.Row> wide =
        rows.stream()
            .filter(row -> row.cells().stream().filter(cell -> !cell.isBlank()).count() > 1)
            .findFirst();
    TableInput.Row row = wide.orElse(rows.getFirst());
    List<String> names = names(row, options);
    return new TableHeader(row.number(), names, DimensionColumns.find(names).isPresent(), false);
  }

  private static List<String> names(TableInput.Row row, ImportOptions options) {
    List<String> names = row.cells().stream().map(TableHeader::clean).toList();
    return names.stream().map(name -> options.shape().spelled(name, names)).toList();
  }

  private static String clean(String name) {
    return name.replace('\u00A0', ' ').strip();
  }
}
