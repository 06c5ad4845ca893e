package io.vecraft.program.imports;

import io.vecraft.index.filter.FieldType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What each column of a table is for.
 *
 * @param header names of all columns, as the table has them
 * @param names of the metadata fields, by column; empty for columns that are none
 * @param dimensions where the vector has a column for each dimension
 * @param index the nameless first column that pandas writes
 * @param notices about what was chosen
 */
record TableColumns(
    List<String> header,
    List<String> names,
    OptionalInt id,
    OptionalInt vector,
    Optional<DimensionColumns> dimensions,
    OptionalInt text,
    OptionalInt index,
    List<String> notices) {
  /** The name that pandas gives to such a column when it reads it back. */
  private static final String UNNAMED = "Unnamed: 0";

  /**
   * @param rows the first rows of the table
   * @throws ImportException when there are neither vectors nor texts, or two columns of one name
   */
  static TableColumns find(
      TableInput table, TableHeader header, List<TableInput.Row> rows, ImportOptions options)
      throws IOException {
    String where = table.name() + ": " + table.place(header.number());
    List<String> names = header.names();
    refuseTwice(names, where);
    if (header.isMissing()) {
      requirePositions(names, where, options);
    }
    List<String> notices = new ArrayList<>();
    OptionalInt id = wanted(names, options.idField(), ImportOptions.defaults().idField(), where);
    OptionalInt vector =
        wanted(names, options.vectorField(), ImportOptions.defaults().vectorField(), where);
    OptionalInt text =
        options.textField().isEmpty()
            ? OptionalInt.empty()
            : wanted(names, options.textField().get(), "text", where);
    Optional<DimensionColumns> dimensions = Optional.empty();
    if (vector.isEmpty()) {
      vector = usualVector(table, header, rows, options, notices);
      vector.ifPresent(
          column -> notices.add("The vectors are in column %s.".formatted(names.get(column))));
    }
    if (vector.isEmpty() && options.shape().hasVector()) {
      dimensions = DimensionColumns.find(names);
      dimensions.ifPresent(found ->
          notices.add(
              "The vectors are in the %d columns %s to %s."
                  .formatted(found.columns().size(), found.first(), found.last())));
    }
    if (vector.isEmpty() && dimensions.isEmpty() && text.isEmpty() && !isForShape(names, options)) {
      throw new ImportException(
          "%s names the columns %s: none of them is %s. Name the column with --vector-field or --text-field."
              .formatted(
                  where,
                  FieldNames.list(names),
                  options.vectorField()
                      + options.textField().map(field -> " or " + field).orElse("")
                      + options.shape().textFields().stream()
                          .sorted()
                          .filter(f -> !f.equals("text"))
                          .map(f -> " or " + f)
                          .collect(Collectors.joining())));
    }
    options.shape().textFields().stream()
        .filter(field -> !names.contains(field) && !(field.equals("text") && text.isPresent()))
        .sorted()
        .forEach(
            field -> notices.add("No column is named like the text field %s.".formatted(field)));
    boolean indexed =
        !names.isEmpty() && (names.getFirst().isEmpty() || names.getFirst().equals(UNNAMED));
    return new TableColumns(
        names,
        metadata(names, List.of(id, vector), dimensions, text, indexed, options),
        id,
        vector,
        dimensions,
        text,
        indexed ? OptionalInt.of(0) : OptionalInt.empty(),
        notices);
  }

  /**
   * Whether a column is a text field or a named vector, or the collection has nothing to search.
   */
  private static boolean isForShape(List<String> names, ImportOptions options) {
    TargetShape shape = options.shape();
    return names.stream().anyMatch(shape::isContent)
        || (!shape.hasVector() && shape.textFields().isEmpty() && shape.vectors().isEmpty());
  }

  /** Whether a row has neither a vector nor a text. */
  boolean isEmpty(TableInput.Row row, TargetShape shape) {
    List<Integer> holders = new ArrayList<>();
    IntStream.range(0, names.size())
        .filter(c -> shape.isContent(names.get(c)))
        .forEach(holders::add);
    text.ifPresent(holders::add);
    dimensions.ifPresent(found -> holders.addAll(found.columns()));
    return vector.stream().allMatch(column -> isNoVector(row.cell(column)))
        && holders.stream()
            .allMatch(column -> ColumnScan.isMissing(row.cell(column), Optional.empty()));
  }

  static boolean isNoVector(String cell) {
    return ColumnScan.isMissing(cell, Optional.of(FieldType.FLOAT));
  }

  /** Without a header, the ids would silently become metadata, and row numbers the ids. */
  private static void requirePositions(List<String> names, String where, ImportOptions options) {
    if (names.size() > 1
        && !names.contains(options.idField())
        && !names.contains(options.vectorField())) {
      throw new ImportException(
          where
              + " holds a vector, so the file has no header. Write it with one, in PostgreSQL with"
              + " (FORMAT csv, HEADER), or name the column of the ids by its position: --id-field column1");
    }
  }

  /** What a row lacks that is no record: {@code no text in column text}. */
  String missing() {
    List<String> missing = new ArrayList<>();
    vector.ifPresent(column -> missing.add("no vector in column " + header.get(column)));
    dimensions.ifPresent(
        found -> missing.add("no vector in columns " + found.first() + " to " + found.last()));
    text.ifPresent(column -> missing.add("no text in column " + header.get(column)));
    return missing.isEmpty() ? "no text and no vector" : String.join(" and ", missing);
  }

  private static List<String> metadata(
      List<String> names,
      List<OptionalInt> others,
      Optional<DimensionColumns> dimensions,
      OptionalInt text,
      boolean indexed,
      ImportOptions options) {
    List<String> fields = new ArrayList<>(names);
    fields.replaceAll(name -> declared(name, names, options.types()));
    text.ifPresent(column -> fields.set(column, options.textField().orElse("")));
    others.forEach(column -> column.ifPresent(c -> fields.set(c, "")));
    dimensions.ifPresent(found -> found.columns().forEach(c -> fields.set(c, "")));
    if (indexed) {
      fields.set(0, "");
    }
    return fields;
  }

  /** The name as the schema has it, where only the letter case differs. */
  private static String declared(String name, List<String> names, Map<String, FieldType> types) {
    if (name.isEmpty() || types.containsKey(name)) {
      return name;
    }
    return types.keySet().stream()
        .filter(field -> field.equalsIgnoreCase(name) && !names.contains(field))
        .findFirst()
        .orElse(name);
  }

  private static void refuseTwice(List<String> names, String where) {
    Map<String, Integer> seen = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      Integer before = names.get(i).isEmpty() ? null : seen.putIfAbsent(names.get(i), i);
      if (before != null) {
        throw new ImportException(
            "%s names columns %d and %d both '%s': rename one of them"
                .formatted(where, before + 1, i + 1, Vectors.shortened(names.get(i))));
      }
    }
  }

  /** The column of an option; one that was not left at its default must exist. */
  private static OptionalInt wanted(List<String> names, String name, String usual, String where) {
    Optional<String> found = FieldNames.find(names, name);
    if (found.isEmpty() && !name.equals(usual)) {
      throw new ImportException(
          "%s names no column '%s'; its columns are %s"
              .formatted(where, name, FieldNames.list(names)));
    }
    return found.map(names::indexOf).map(OptionalInt::of).orElse(OptionalInt.empty());
  }

  /** A column with a usual name of vectors, or else the only one that holds arrays of numbers. */
  private static OptionalInt usualVector(
      TableInput table,
      TableHeader header,
      List<TableInput.Row> rows,
      ImportOptions options,
      List<String> notices)
      throws IOException {
    List<String> names = header.names();
    Optional<TableInput.Row> first = rows.stream().filter(header::isAbove).findFirst();
    Optional<Integer> named = FieldNames.usualVector(names, options).map(names::indexOf);
    if (named
        .filter(column -> looksLikeVector(first.map(row -> row.cell(column)).orElse("")))
        .isPresent()) {
      return OptionalInt.of(named.get());
    }
    List<String> values = firstValues(table, header, rows, options);
    if (named.isPresent()) {
      String value = values.get(named.get());
      if ((looksLikeVector(value) || Vectors.isEncoded(value))
          && !OtherVectors.prefersText(names, options)) {
        return OptionalInt.of(named.get());
      }
      if (Vectors.mayBeEncoded(value)) {
        notices.add(OtherVectors.notTaken(names.get(named.get())));
        return OptionalInt.empty();
      }
    }
    List<Integer> arrays =
        arrays(names, first.map(TableInput.Row::cells).orElse(List.of()), options);
    if (arrays.size() == 1) {
      return OptionalInt.of(arrays.getFirst());
    }
    // Next to a text, a column with gaps may be coordinates or tags, and the user decides.
    OtherVectors others =
        OtherVectors.ofDoubtful(
            arrays(names, values, options).stream().map(names::get).toList(), names, options);
    others.notice().ifPresent(notices::add);
    return others.taken().filter(_ -> DimensionColumns.find(names).isEmpty()).stream()
        .mapToInt(names::indexOf)
        .findFirst();
  }

  private static List<Integer> arrays(
      List<String> names, List<String> cells, ImportOptions options) {
    return IntStream.range(0, Math.min(cells.size(), names.size()))
        .filter(
            i -> options.shape().mayBeDefault(names.get(i)) && Vectors.isArrayText(cells.get(i)))
        .boxed()
        .toList();
  }

  /**
   * The first value of each column, if it has any. A bad vector gives way to one of the first rows.
   */
  private static List<String> firstValues(
      TableInput table, TableHeader header, List<TableInput.Row> first, ImportOptions options)
      throws IOException {
    List<String> values = new ArrayList<>(Collections.nCopies(header.names().size(), ""));
    try (TableInput.Rows rows = table.open()) {
      for (var row = rows.next(); row.isPresent() && values.contains(""); row = rows.next()) {
        for (int i = 0; i < values.size() && header.isAbove(row.get()); i++) {
          if (values.get(i).isEmpty() && !isNoVector(row.get().cell(i))) {
            values.set(i, row.get().cell(i));
          }
        }
      }
    } catch (ImportException e) {
      // The scan of the types reports the fault, unless a limit ends the import earlier.
    }
    for (int i = 0; i < values.size(); i++) {
      int column = i;
      if (Vectors.mayPrecedeVectors(header.names().get(i), values.get(i), options)) {
        first.stream()
            .filter(header::isAbove)
            .map(row -> row.cell(column))
            .filter(Vectors::isEncoded)
            .findFirst()
            .ifPresent(cell -> values.set(column, cell));
      }
    }
    return values;
  }

  private static boolean looksLikeVector(String cell) {
    return cell.isBlank() || cell.strip().matches("(?s)[\\[{(].*|[-+.0-9eE]+[\\s,;]+[-+.0-9eE].*");
  }
}
