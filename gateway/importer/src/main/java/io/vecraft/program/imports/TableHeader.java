package io.vecraft.program.imports;

import java.util.List;
import java.util.Optional;

/**
 * The row that names the columns.
 *
 * @param number of the row; rows up to it hold no data
 * @param names without blanks around them, and in the letter case of the collection's definition
 * @param isKnown whether a name that is looked for is among them
 */
record TableHeader(long number, List<String> names, boolean isKnown) {

  /**
   * The first row with a name that is looked for, so that a title above it is passed over; without
   * one, the first row that has more than one value; then the first row.
   *
   * @param rows the first rows of a table, at least one
   */
  static TableHeader find(List<TableInput.Row> rows, ImportOptions options) {
    for (TableInput.Row row : rows) {
      List<String> names = names(row, options);
      if (FieldNames.isAnyKnown(names, options)) {
        return new TableHeader(row.number(), names, true);
      }
    }
    Optional<TableInput.Row> wide =
        rows.stream()
            .filter(row -> row.cells().stream().filter(cell -> !cell.isBlank()).count() > 1)
            .findFirst();
    TableInput.Row row = wide.orElse(rows.getFirst());
    List<String> names = names(row, options);
    return new TableHeader(row.number(), names, DimensionColumns.find(names).isPresent());
  }

  private static List<String> names(TableInput.Row row, ImportOptions options) {
    List<String> names = row.cells().stream().map(TableHeader::clean).toList();
    return names.stream().map(name -> options.shape().spelled(name, names)).toList();
  }

  private static String clean(String name) {
    return name.replace('\u00A0', ' ').strip();
  }
}
