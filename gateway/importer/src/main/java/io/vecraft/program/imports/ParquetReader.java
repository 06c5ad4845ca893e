package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.hardwood.metadata.CompressionCodec;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowReader;
import dev.hardwood.row.PqList;
import dev.hardwood.schema.ColumnProjection;
import dev.hardwood.schema.SchemaNode;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The rows of a Parquet file. */
final class ParquetReader implements RecordReader {
  private static final String RECOMPRESS = "save it with df.to_parquet(FILE, compression='gzip')";

  /** The first values of a column may be bad vectors. */
  private static final int SAMPLE_ROWS_MIN = 100;

  private final Path file;
  private final ParquetFileReader parquet;
  private final ImportOptions options;
  private final List<SchemaNode> fields;
  private final List<String> names;
  private int[] metadata;
  private final Optional<PandasFooter.Range> index;
  private final Optional<String> vector;
  private final Optional<DimensionColumns> dimensions;
  private final List<String> notices = new ArrayList<>();
  private final JsonRecords records;
  private final long count;
  private final boolean isExport;
  private @Nullable RowReader rows;
  private @Nullable FloatLists floats;
  private boolean readsIdsOnly;
  private boolean isProjected;
  private long row;

  /** Reads the footer, and rows only if no column of lists or numbers is plainly the vector. */
  static RecordFile scan(Path file, ImportOptions options) throws IOException {
    try (var reader = new ParquetReader(file, options, VectorColumns.UNKNOWN)) {
      VectorColumns columns =
          reader.vector.isPresent() || reader.dimensions.isPresent()
              ? VectorColumns.UNKNOWN
              : VectorColumns.of(reader.sample(), options);
      List<String> notices = new ArrayList<>(columns.notices());
      notices.addAll(reader.notices);
      return new RecordFile(
          new Outline(
              reader.count,
              reader.ids(),
              columns.isPresent(),
              notices,
              columns.others().passedOver()),
          () -> new ParquetReader(file, options, columns),
          () -> new ParquetReader(file, options, columns).forIds());
    }
  }

  private ParquetReader(Path file, ImportOptions options, VectorColumns columns)
      throws IOException {
    this.file = file;
    this.options = options;
    this.records = JsonRecords.ofRows(file, options, columns);
    this.parquet = open(file);
    try {
      refuseChunks();
      fields = parquet.getFileSchema().getRootNode().children();
      names = fields.stream().map(SchemaNode::name).toList();
      isExport = ExportedParquet.hasColumns(names);
      count = parquet.getFileMetaData().numRows();
      List<String> lists = lists(_ -> true);
      Optional<String> named =
          FieldNames.find(lists, options.vectorField())
              .or(() -> FieldNames.usualVector(lists, options));
      Optional<String> asked = new NestedField(options.vectorField()).column(names);
      boolean isNested =
          asked.filter(name -> !name.equalsIgnoreCase(options.vectorField())).isPresent();
      dimensions =
          named.isPresent() || isNested || !options.shape().hasVector()
              ? Optional.empty()
              : DimensionColumns.find(names);
      // A column with a name of vectors may hold them as text, which only its values show.
      boolean mayBeOther =
          dimensions.isEmpty()
              && asked.isEmpty()
              && FieldNames.usualVector(names, options).isEmpty();
      vector =
          named.or(() ->
              mayBeOther
                  ? OtherVectors.of(lists(ParquetValues::isFloat), names, options).taken()
                  : Optional.empty());
      metadata = IntStream.range(0, names.size()).filter(this::isMetadata).toArray();
      PandasFooter pandas = new PandasFooter(parquet.getFileMetaData().keyValueMetadata());
      refuseColumns(pandas);
      index = index(pandas);
      note(pandas);
    } catch (RuntimeException e) {
      parquet.close();
      throw e instanceof ImportException ? e : unreadable(e);
    }
  }

  private ParquetReader forIds() {
    readsIdsOnly = true;
    metadata =
        new NestedField(options.idField())
            .column(names).stream().mapToInt(names::indexOf).toArray();
    return this;
  }

  private List<String> lists(Predicate<SchemaNode> element) {
    return fields.stream()
        .filter(field -> field instanceof SchemaNode.GroupNode group && group.isList())
        .filter(list -> element.test(ParquetValues.element(list)))
        .map(SchemaNode::name)
        .toList();
  }

  private IdSource ids() {
    Optional<String> name = new NestedField(options.idField()).column(names);
    if (name.isEmpty()) {
      boolean isIndex =
          index.filter(range -> range.name().equalsIgnoreCase(options.idField())).isPresent();
      return isIndex ? IdSource.GIVEN : IdSource.ROW_NUMBERS;
    }
    boolean isFull =
        fields.get(names.indexOf(name.get())) instanceof SchemaNode.PrimitiveNode leaf
            && parquet.getFileMetaData().rowGroups().stream()
                .filter(group -> group.numRows() > 0)
                .map(group -> group.columns().get(leaf.columnIndex()).metaData().statistics())
                .allMatch(known ->
                    leaf.maxDefinitionLevel() == 0
                        || (known != null && Long.valueOf(0).equals(known.nullCount())));
    return isFull ? IdSource.GIVEN : IdSource.MIXED;
  }

  /** Reads rows until each column that may hold the vectors has had a value. */
  private VectorColumns.Sample sample() {
    List<String> open =
        IntStream.of(metadata)
            .mapToObj(fields::get)
            .filter(field ->
                !(field instanceof SchemaNode.PrimitiveNode leaf)
                    || leaf.type() == PhysicalType.BYTE_ARRAY)
            .map(SchemaNode::name)
            .toList();
    var sample = new VectorColumns.Sample(options);
    try {
      while ((row < SAMPLE_ROWS_MIN || !sample.isComplete(open)) && row < count) {
        sample.add(object(nextRow()));
        row++;
      }
    } catch (IOException | RuntimeException e) {
      // The import reports the fault when it gets there, unless its limit ends it earlier.
    }
    return sample;
  }

  private static ParquetFileReader open(Path file) throws IOException {
    ParquetInput input = new ParquetInput(file);
    try {
      return ParquetFileReader.open(input, ParquetInput.DECODER);
    } catch (IOException | RuntimeException e) {
      input.close();
      throw new ImportException(file + " is not a whole Parquet file", e);
    }
  }

  private void refuseChunks() {
    for (var group : parquet.getFileMetaData().rowGroups()) {
      if (group.columns().stream()
          .anyMatch(column -> column.metaData().totalCompressedSize() > Integer.MAX_VALUE)) {
        throw new ImportException(
            "%s has a row group with 2 GiB or more in one column, which cannot be read; write it with a smaller row_group_size, such as 100000"
                .formatted(file));
      }
    }
    if (parquet.getFileMetaData().rowGroups().stream()
        .flatMap(group -> group.columns().stream())
        .anyMatch(column -> column.metaData().codec() == CompressionCodec.LZO)) {
      throw new ImportException(
          "%s is compressed with LZO, which cannot be read; %s".formatted(file, RECOMPRESS));
    }
  }

  private void refuseColumns(PandasFooter pandas) {
    if (Set.copyOf(names).size() < names.size()) {
      String twice =
          names.stream().filter(n -> names.indexOf(n) != names.lastIndexOf(n)).toList().getFirst();
      throw new ImportException(
          "%s has two columns named '%s': rename one of them".formatted(file, twice));
    }
    for (SchemaNode field : fields) {
      if (ParquetValues.isMisread(field)) {
        throw new ImportException(
            "%s: column %s is a map of structs that begin with nested lists, which cannot be read; use upload in Python, or save the table as JSON lines"
                .formatted(file, field.name()));
      }
    }
    for (String name : pandas.columnsOf("period[")) {
      if (names.contains(name) && isMetadata(names.indexOf(name))) {
        throw unknownType(name, "period");
      }
    }
  }

  private ImportException unknownType(String column, @Nullable String type) {
    return new ImportException(
        "%s: column %s has values of type %s, which metadata cannot hold; convert them to texts or numbers, or drop the column"
            .formatted(file, column, type));
  }

  private Optional<PandasFooter.Range> index(PandasFooter pandas) {
    Optional<PandasFooter.Range> range = pandas.range().filter(r -> !names.contains(r.name()));
    if (range.isPresent() && range.get().size() != count) {
      // Programs that filter a file copy its footer unchanged.
      notices.add(
          "The index %s is left out: it has %d values, the file %d rows."
              .formatted(range.get().name(), range.get().size(), count));
      return Optional.empty();
    }
    return range;
  }

  private void note(PandasFooter pandas) {
    vector
        .filter(lists(ParquetValues::isByte)::contains)
        .ifPresent(name ->
            notices.add(
                "warning: each byte in column %s becomes a dimension. If they are packed floats or bits, as Milvus writes them, convert them to lists of floats first"
                    .formatted(name)));
    vector
        .filter(name -> !name.equals(options.vectorField()))
        .ifPresent(name -> notices.add("The vectors are in column %s.".formatted(name)));
    dimensions.ifPresent(found ->
        notices.add(
            "The vectors are in the %d columns %s to %s."
                .formatted(found.columns().size(), found.first(), found.last())));
    if (names.stream().anyMatch(PandasFooter::isNamelessIndex)) {
      notices.add("The column of the index, which has no name, is left out.");
    }
    List<String> binary =
        IntStream.of(metadata)
            .mapToObj(fields::get)
            .filter(ParquetValues::hasBytes)
            .map(SchemaNode::name)
            .toList();
    if (!binary.isEmpty()) {
      notices.add(
          "Bytes are stored as text where they are UTF-8, else as base64: %s."
              .formatted(FieldNames.list(binary)));
    }
    List<String> durations = pandas.columnsOf("timedelta64");
    if (!durations.isEmpty()) {
      notices.add(
          "Durations are stored as integers, in the unit of their column: %s."
              .formatted(FieldNames.list(durations)));
    }
  }

  private ImportException unreadable(Throwable e) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof OutOfMemoryError) {
        return new ImportException(
            "%s has pages or rows that are too large for the importer's memory; give it more, as with VECRAFT_CLIENT_HEAP=4g, or write smaller row groups"
                .formatted(file),
            e);
      }
      if (cause instanceof LinkageError) {
        return new ImportException(
            "%s: the native library for its compression does not load (%s); %s"
                .formatted(file, cause.getMessage(), RECOMPRESS),
            e);
      }
    }
    return new ImportException(
        "%s: the Parquet data after row %d is damaged".formatted(file, row), e);
  }

  @Override
  public Optional<Row> read() {
    if (row == count) {
      return Optional.empty();
    }
    try {
      RowReader values = nextRow();
      ObjectNode object = object(values);
      if (isExport) {
        ExportedParquet.parseTexts(object);
      }
      Row read =
          records.row(object, readsIdsOnly ? Optional.empty() : vector(values), Place.row(row));
      row++;
      return Optional.of(read);
    } catch (ImportException e) {
      throw e;
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      throw unreadable(e);
    }
  }

  private RowReader nextRow() throws IOException {
    if (rows == null) {
      rows = start();
    }
    if (!rows.hasNext()) {
      throw new EOFException();
    }
    rows.next();
    return rows;
  }

  /** The library names the columns of a projection by paths, so one with a dot needs all read. */
  private RowReader start() throws IOException {
    Optional<SchemaNode.PrimitiveNode> leaf =
        vector.map(name -> fields.get(names.indexOf(name))).flatMap(FloatLists::leafOf);
    List<String> others = IntStream.of(metadata).mapToObj(names::get).toList();
    if ((leaf.isEmpty() && !readsIdsOnly)
        || others.isEmpty()
        || names.stream().anyMatch(name -> name.contains(".") || name.isBlank())) {
      return parquet.rowReader();
    }
    isProjected = true;
    if (!readsIdsOnly) {
      floats = new FloatLists(parquet, leaf.orElseThrow());
    }
    return parquet
        .buildRowReader()
        .projection(ColumnProjection.columns(others.toArray(String[]::new)))
        .build();
  }

  private ObjectNode object(RowReader rows) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    index.ifPresent(range -> object.put(range.name(), range.at(row)));
    for (int i = 0; i < metadata.length; i++) {
      int column = metadata[i];
      int at = isProjected ? i : column;
      try {
        JsonNode value =
            ParquetValues.json(rows.isNull(at) ? null : rows.getValue(at), fields.get(column));
        if (!value.isNull()) {
          object.set(names.get(column), value);
        }
      } catch (ParquetValues.UnknownTypeException e) {
        throw unknownType(names.get(column), e.getMessage());
      }
    }
    return object;
  }

  private boolean isMetadata(int column) {
    String name = names.get(column);
    return !PandasFooter.isNamelessIndex(name)
        && vector.filter(name::equals).isEmpty()
        && dimensions.filter(found -> found.columns().contains(column)).isEmpty();
  }

  private Optional<float[]> vector(RowReader rows) throws IOException {
    if (floats != null) {
      return floats.next();
    }
    if (dimensions.isPresent()) {
      List<Integer> columns = dimensions.get().columns();
      float[] numbers = new float[columns.size()];
      for (int i = 0; i < numbers.length; i++) {
        int column = columns.get(i);
        numbers[i] = number(rows.getValue(column), fields.get(column));
      }
      return Optional.of(numbers);
    }
    int column = vector.map(names::indexOf).orElse(-1);
    if (column < 0 || rows.isNull(column)) {
      return Optional.empty();
    }
    PqList list = rows.getList(column);
    SchemaNode element = ParquetValues.element(fields.get(column));
    float[] numbers = new float[list.size()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = number(list.get(i), element);
    }
    return Optional.of(numbers);
  }

  /** NaN for what is no number, so that the row is refused and the reader continues. */
  private static float number(@Nullable Object value, SchemaNode node) {
    if (value instanceof Float number) {
      return number;
    }
    if (value instanceof Number number) {
      return ParquetValues.isUnsigned(node)
          ? ParquetValues.json(number, node).floatValue()
          : number.floatValue();
    }
    return Float.NaN;
  }

  @Override
  public void close() throws IOException {
    if (rows != null) {
      rows.close();
    }
    if (floats != null) {
      floats.close();
    }
    parquet.close();
  }
}
