package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vecraft.index.filter.FieldType;
import io.vecraft.program.failure.ShellWords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.DoubleConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One type for each column of a table: the declared one, or that of all its cells. Found in a pass
 * over the whole table, which also refuses rows and values that do not fit.
 */
final class ColumnTypes {
  private static final int NAMED_MAX = 30;
  private static final int REPORT_EVERY = 1_000;
  private static final Pattern ESCAPE = Pattern.compile("\\\\[nrt\\\\]");

  private final TableInput table;
  private final TableHeader header;
  private final TableColumns columns;
  private final ColumnScan[] scans;
  private final Cells cells;
  private final boolean skipEmpty;
  private final boolean skipBadRows;
  private final TargetShape shape;
  private final List<Optional<FieldType>> declared = new ArrayList<>();
  private final Optional<FieldType>[] types;
  private final char[] marks;
  private final List<String> notices = new ArrayList<>();

  private OptionalInt id;
  private long rowCount;
  private boolean hasEscapes;

  /**
   * @param shared the scans of the metadata columns of all tables of the import, by name
   */
  @SuppressWarnings("unchecked")
  ColumnTypes(
      TableInput table,
      TableHeader header,
      TableColumns columns,
      ImportOptions options,
      Map<String, ColumnScan> shared) {
    this.table = table;
    this.header = header;
    this.columns = columns;
    this.id = columns.id();
    this.skipEmpty = options.skipEmpty();
    this.skipBadRows = options.skipBadRows();
    this.shape = options.shape();
    this.cells = new Cells(new Times(options.dateFormat()));
    int width = columns.names().size();
    scans = new ColumnScan[width];
    types = (Optional<FieldType>[]) new Optional<?>[width];
    marks = new char[width];
    Arrays.fill(types, Optional.empty());
    Arrays.fill(marks, '.');
    for (int column = 0; column < width; column++) {
      String name = columns.names().get(column);
      scans[column] =
          name.isEmpty() ? new ColumnScan() : shared.computeIfAbsent(name, _ -> new ColumnScan());
      // A number has no words, so a title such as 1984 has to stay a text.
      declared.add(
          shape.textFields().contains(name)
              ? Optional.of(FieldType.KEYWORD)
              : Optional.ofNullable(options.types().get(name)));
    }
    columns.text().ifPresent(column -> declared.set(column, Optional.of(FieldType.KEYWORD)));
  }

  /**
   * Reads all rows, so that the types do not depend on the limit.
   *
   * @param limit a fault after so many records ends the scan and is not reported
   * @param checked takes how much of the table has been read
   */
  void scan(long limit, DoubleConsumer checked) throws IOException {
    long records = 0;
    try (TableInput.Rows rows = table.open()) {
      Optional<TableInput.Row> next = rows.next();
      for (long row = 1; next.isPresent(); row++) {
        if (row % REPORT_EVERY == 0) {
          checked.accept(table.fraction());
        }
        if (header.isAbove(next.get()) && !next.get().isBlank()) {
          rowCount++;
          if (!(skipEmpty && columns.isEmpty(next.get(), shape)) && isTaken(next.get())) {
            add(next.get());
            records++;
          }
        }
        next = rows.next();
      }
    } catch (ImportException e) {
      if (records < limit) {
        throw e;
      }
    }
  }

  private boolean isTaken(TableInput.Row row) {
    try {
      check(row);
      return true;
    } catch (ImportException e) {
      if (skipBadRows) {
        return false;
      }
      throw new ImportException(e.getMessage() + FileSource.SKIP_HINT, e);
    }
  }

  private void add(TableInput.Row row) {
    for (int column = 0; column < scans.length; column++) {
      if (!isVector(column)) {
        String cell = row.cell(column);
        scans[column].add(cell, row.texts().contains(column), table, row.number());
        if (table.isTabSeparated() && !hasEscapes && ESCAPE.matcher(cell).find()) {
          hasEscapes = true;
          notices.add(
              "warning: %s has \\n, \\t or \\\\, which is stored as it is. PostgreSQL's text format means other characters by them; export with (FORMAT csv, HEADER) instead"
                  .formatted(table.place(row.number())));
        }
      }
    }
  }

  /** Refuses a row that does not fit the columns and their declared types. */
  void check(TableInput.Row row) {
    List<String> values = row.cells();
    boolean tooShort = table.hasEvenRows() && values.size() < scans.length;
    boolean tooLong =
        values.size() > scans.length
            && !values.subList(scans.length, values.size()).stream().allMatch(String::isBlank);
    if (tooShort || tooLong) {
      throw new ImportException(
          "%s has %d values for %d columns; a value with the separator in it needs quotation marks"
              .formatted(where(row), values.size(), scans.length));
    }
    for (int column = 0; column < Math.min(values.size(), scans.length); column++) {
      if (isVector(column)) {
        continue;
      }
      String value = values.get(column);
      Optional<FieldType> type = declared.get(column);
      if (type.isPresent() && !ColumnScan.isMissing(value, type)) {
        boolean readable =
            cells.read(type.get(), value, '.').isPresent()
                || cells.read(type.get(), value, ',').isPresent();
        if (!readable) {
          throw refused(row, column, type.get());
        }
      } else if (header.names().get(column).isEmpty()
          && columns.index().orElse(-1) != column
          && !value.isBlank()) {
        throw new ImportException(
            "%s has '%s' in column %d, which has no name: name it in %s"
                .formatted(
                    where(row),
                    Vectors.shortened(value),
                    column + 1,
                    table.place(header.number())));
      }
    }
  }

  private boolean isVector(int column) {
    return columns.vector().orElse(-1) == column;
  }

  private void chooseTypes() {
    boolean commas = Arrays.stream(scans).anyMatch(scan -> scan.marks().isComma());
    boolean points =
        table.isCommaSeparated() || Arrays.stream(scans).anyMatch(scan -> scan.marks().isPoint());
    List<String> chosen = new ArrayList<>();
    for (int column = 0; column < scans.length; column++) {
      ColumnScan scan = scans[column];
      marks[column] = scan.marks().mark();
      String name = columns.names().get(column);
      Optional<String> ambiguous = scan.marks().ambiguous(commas, points);
      ColumnScan.Kind kind = scan.kind(ambiguous);
      if (declared.get(column).isPresent()) {
        types[column] = declared.get(column);
        boolean number =
            types[column].get() == FieldType.FLOAT || types[column].get() == FieldType.INTEGER;
        if (number && ambiguous.isPresent()) {
          throw new ImportException(
              "%s: column %s has '%s', which may have decimals or thousands: write the numbers like 1234.5"
                  .formatted(table.name(), name, ambiguous.get()));
        }
        continue;
      }
      types[column] = kind.type();
      if (!name.isEmpty() && scan.isBoolLetters()) {
        notices.add(
            "warning: t and f in column %s are stored as text. If they are booleans, use --schema %s"
                .formatted(name, ShellWords.quoted(name + "=bool")));
      }
      if (!name.isEmpty() && kind != ColumnScan.Kind.EMPTY) {

        chosen.add(
            Vectors.shortened(name)
                + " "
                + (kind == ColumnScan.Kind.NUMBER
                    ? "number"
                    : kind == ColumnScan.Kind.BOOL
                        ? "bool"
                        : "text"
                            + scan.reason(table, ambiguous)
                                .map(why -> " (" + why + ")")
                                .orElse("")));
      }
    }
    noteIndex();
    if (!chosen.isEmpty()) {
      List<String> named = chosen.subList(0, Math.min(chosen.size(), NAMED_MAX));
      notices.add(
          "Types: %s%s. For another type use --schema FIELD=TYPE."
              .formatted(
                  String.join(", ", named), chosen.size() > named.size() ? " and others" : ""));
    }
  }

  /** The nameless first column holds row numbers, or the ids of a table that has no other. */
  private void noteIndex() {
    if (columns.index().isEmpty()) {
      return;
    }
    ColumnScan.Kind kind = scans[0].kind(Optional.empty());
    if (kind == ColumnScan.Kind.TEXT && id.isEmpty()) {
      id = columns.index();
      notices.add("The ids are in the first column, which has no name.");
    } else if (kind != ColumnScan.Kind.EMPTY) {
      notices.add("The first column has no name: it is taken as an index and left out.");
    }
  }

  /** The column of the ids. */
  OptionalInt id() {
    return id;
  }

  /**
   * Chooses the types, once all tables of the import have been scanned.
   *
   * @param earlier the notices about the table and its columns
   */
  Outline decide(List<String> earlier) {
    chooseTypes();
    long withId = id.isPresent() ? scans[id.getAsInt()].filled() : 0;
    return new Outline(
        rowCount,
        IdSource.of(withId, rowCount),
        columns.vector().isPresent() || columns.dimensions().isPresent(),
        Stream.concat(earlier.stream(), notices.stream()).toList(),
        Optional.empty());
  }

  /** The value of a cell in the type of its column; empty when it is missing. */
  Optional<JsonNode> value(TableInput.Row row, int column) {
    String cell = row.cells().get(column);
    Optional<FieldType> type = types[column];
    if (ColumnScan.isMissing(cell, type)) {
      return Optional.empty();
    }
    if (type.isEmpty()) {
      return Optional.of(TextNode.valueOf(cell));
    }
    Optional<JsonNode> value = cells.read(type.get(), cell, marks[column]);
    if (value.isEmpty()) {
      throw refused(row, column, type.get());
    }
    return value;
  }

  /** One number of a vector. */
  float dimension(String cell, int column, String where) {
    return DecimalMark.read(cell.strip(), marks[column])
        .orElseThrow(() ->
            new ImportException(
                "%s: column %s, a dimension of the vector, is not a number: %s"
                    .formatted(where, header.names().get(column), Vectors.shortened(cell))))
        .floatValue();
  }

  private ImportException refused(TableInput.Row row, int column, FieldType type) {
    return Cells.refused(where(row), columns.names().get(column), row.cell(column), type);
  }

  private String where(TableInput.Row row) {
    return table.name() + ": " + table.place(row.number());
  }
}
