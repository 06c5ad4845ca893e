package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.index.filter.FieldType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;

/**
 * The records of a table whose cells are texts. All rows are read once before the first record, so
 * that every column has one type and a value that is not of its declared type is refused before
 * anything is written.
 */
final class TableReader implements RecordReader {
  private static final int FIRST_ROWS = 100;

  private final TableInput table;
  private final ImportOptions options;
  private final Layout layout;
  private final Metadata metadata;
  private final TableInput.Rows rows;

  /**
   * How the rows of this table become records.
   *
   * @param types by column; those of columns that are no metadata are not used
   */
  private record Layout(TableHeader header, TableColumns columns, ColumnTypes types) {}

  /**
   * @param limit faults after so many records are not reported
   * @param checked takes how much of the table has been checked
   * @param scans of the columns of all tables of the import, by name
   */
  static Supplier<RecordFile> scan(
      TableInput.Opener input,
      ImportOptions options,
      long limit,
      DoubleConsumer checked,
      Map<String, ColumnScan> scans)
      throws IOException {
    try (TableInput table = input.open()) {
      List<TableInput.Row> first = firstRows(table, limit);
      if (first.isEmpty()) {
        return () -> new RecordFile(Outline.ofMatrix(0), () -> RecordReader.EMPTY);
      }
      List<String> notices = new ArrayList<>(table.notices());
      TableHeader header = TableHeader.find(first, options);
      if (header.number() > first.getFirst().number()) {
        notices.add(
            (header.isMissing() ? "The rows begin in %s" : "The columns are named in %s")
                    .formatted(table.place(header.number()))
                + "; what is above is left out.");
      }
      if (header.isDoubtful()) {
        notices.add(
            "warning: %s is read as the header. If it is a record, write a header above it"
                .formatted(table.place(header.number())));
      }
      TableColumns columns = TableColumns.find(table, header, first, options);
      notices.addAll(columns.notices());
      ColumnTypes types = new ColumnTypes(table, header, columns, options, scans);
      types.scan(limit, checked);
      Layout layout = new Layout(header, columns, types);
      return () ->
          new RecordFile(
              types.decide(notices), () -> new TableReader(input.open(), options, layout));
    }
  }

  private TableReader(TableInput table, ImportOptions options, Layout layout) throws IOException {
    this.table = table;
    this.options = options;
    this.layout = layout;
    this.metadata = new Metadata(options);
    this.rows = table.open();
  }

  private static List<TableInput.Row> firstRows(TableInput table, long limit) throws IOException {
    List<TableInput.Row> first = new ArrayList<>();
    try (TableInput.Rows rows = table.open()) {
      Optional<TableInput.Row> next = rows.next();
      while (next.isPresent() && first.size() < FIRST_ROWS) {
        if (!next.get().isBlank()) {
          first.add(next.get());
        }
        next = rows.next();
      }
    } catch (ImportException e) {
      // The scan reports the fault if a title pushes it among the wanted rows.
      if (first.size() <= limit) {
        throw e;
      }
    }
    return first;
  }

  @Override
  public Optional<Row> read() throws IOException {
    Optional<TableInput.Row> next = rows.next();
    while (next.isPresent() && (!layout.header().isAbove(next.get()) || next.get().isBlank())) {
      next = rows.next();
    }
    return next.map(cells -> {
      Place place = table.place(cells.number());
      Optional<String> id = cell(cells, layout.types().id());
      return new Row(place, id, () -> toRecord(cells, place, id));
    });
  }

  private ImportRecord toRecord(TableInput.Row cells, Place place, Optional<String> id) {
    TableColumns columns = layout.columns();
    String where = table.name() + ": " + place;
    if (options.skipBadRows()
        && !(options.skipEmpty() && columns.isEmpty(cells, options.shape()))) {
      layout.types().check(cells);
    }
    Optional<float[]> vector =
        columns.dimensions().isPresent()
            ? dimensions(cells, columns.dimensions().get(), layout, where)
            : cell(cells, columns.vector())
                .filter(text -> !TableColumns.isNoVector(text))
                .map(text -> Vectors.parse(text, where));
    Optional<String> text = vector.isPresent() ? Optional.empty() : cell(cells, columns.text());
    TargetShape shape = options.shape();
    if (vector.isEmpty()
        && text.isEmpty()
        && columns.isEmpty(cells, shape)
        && !shape.takes(List.of(), options.skipEmpty())) {
      throw new EmptyRecordException(where + " has " + columns.missing());
    }
    ObjectNode fields = JsonNodeFactory.instance.objectNode();
    for (int column = 0; column < columns.names().size(); column++) {
      String name = columns.names().get(column);
      if (!name.isEmpty() && column < cells.cells().size()) {
        Optional<JsonNode> value = layout.types().value(cells, column);
        value.ifPresent(json -> fields.set(name, json));
      }
    }
    Optional<String> named = shape.takeVectors(fields, where);
    List<String> warnings = metadata.unpack(fields, where);
    metadata.clean(fields, where);
    return new ImportRecord(
        place,
        id.orElse(""),
        id.isEmpty(),
        vector,
        shape.sent(text, fields),
        Metadata.bytes(fields),
        named,
        Optional.empty(),
        warnings);
  }

  private static Optional<String> cell(TableInput.Row row, OptionalInt column) {
    return column.isPresent() && column.getAsInt() < row.cells().size()
        ? Optional.of(row.cells().get(column.getAsInt()))
            .filter(cell -> !cell.isBlank() && !ColumnScan.isMissing(cell, Optional.empty()))
        : Optional.empty();
  }

  /** The vector of a row with a column for each dimension; empty when all are empty. */
  private static Optional<float[]> dimensions(
      TableInput.Row row, DimensionColumns dimensions, Layout layout, String where) {
    float[] vector = new float[dimensions.columns().size()];
    int missing = -1;
    int present = 0;
    for (int i = 0; i < vector.length; i++) {
      int column = dimensions.columns().get(i);
      String cell = column < row.cells().size() ? row.cells().get(column) : "";
      if (ColumnScan.isMissing(cell, Optional.of(FieldType.FLOAT))) {
        missing = column;
      } else {
        vector[i] = layout.types().dimension(cell, column, where);
        present++;
      }
    }
    if (missing >= 0 && present > 0) {
      throw new ImportException(
          "%s has no number in column %s, a dimension of the vector"
              .formatted(where, layout.header().names().get(missing)));
    }
    return present == 0 ? Optional.empty() : Optional.of(Vectors.checked(vector, where));
  }

  @Override
  public void close() throws IOException {
    rows.close();
    table.close();
  }
}
