package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.hardwood.metadata.CompressionCodec;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowReader;
import dev.hardwood.row.PqList;
import dev.hardwood.schema.SchemaNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The rows of a Parquet file. */
final class ParquetReader implements RecordReader {
  private static final String RECOMPRESS = "save it with df.to_parquet(FILE, compression='gzip')";

  /** The library logs which instructions it uses; held here so that its level stays. */
  private static final Logger LIBRARY = Logger.getLogger("dev.hardwood");

  static {
    LIBRARY.setLevel(Level.WARNING);
  }

  private final Path file;
  private final ParquetFileReader parquet;
  private final RowReader rows;
  private final JsonRecords records;
  private final List<SchemaNode> fields;
  private final List<String> names;
  private final int[] metadata;
  private final Optional<PandasFooter.Range> index;
  private final Optional<String> vector;
  private final Optional<String> passedOver;
  private final Optional<DimensionColumns> dimensions;
  private final List<String> notices = new ArrayList<>();
  private final long count;
  private long row;

  ParquetReader(Path file, ImportOptions options) throws IOException {
    this.file = file;
    this.records = JsonRecords.ofRows(options);
    this.parquet = open(file);
    try {
      refuseCompression();
      fields = parquet.getFileSchema().getRootNode().children();
      names = fields.stream().map(SchemaNode::name).toList();
      count = parquet.getFileMetaData().numRows();
      List<SchemaNode> lists =
          fields.stream()
              .filter(field -> field instanceof SchemaNode.GroupNode group && group.isList())
              .toList();
      List<String> listNames = lists.stream().map(SchemaNode::name).toList();
      Optional<String> named =
          FieldNames.find(listNames, options.vectorField())
              .or(() -> FieldNames.usualVector(listNames, options));
      dimensions =
          named.isPresent() || !options.shape().hasVector()
              ? Optional.empty()
              : DimensionColumns.find(names);
      List<String> floats =
          named.isPresent() || dimensions.isPresent()
              ? List.of()
              : lists.stream()
                  .filter(list -> ParquetValues.isFloat(ParquetValues.element(list)))
                  .map(SchemaNode::name)
                  .toList();
      OtherVectors others = OtherVectors.of(floats, names, options);
      vector = named.or(others::taken);
      passedOver = others.passedOver();
      others.notice().ifPresent(notices::add);
      metadata = IntStream.range(0, names.size()).filter(this::isMetadata).toArray();
      PandasFooter pandas = new PandasFooter(parquet.getFileMetaData().keyValueMetadata());
      refuseColumns(pandas);
      index = index(pandas);
      note(options, pandas);
      rows = parquet.rowReader();
    } catch (IOException | RuntimeException e) {
      parquet.close();
      throw e instanceof ImportException known ? known : unreadable(e);
    }
  }

  private static ParquetFileReader open(Path file) throws IOException {
    ParquetInput input = new ParquetInput(file);
    try {
      return ParquetFileReader.open(input);
    } catch (IOException | RuntimeException e) {
      input.close();
      throw new ImportException(file + " is not a whole Parquet file", e);
    }
  }

  private void refuseCompression() {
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

  private void note(ImportOptions options, PandasFooter pandas) {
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

  private ImportException unreadable(Exception e) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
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
  public Optional<ImportRecord> read() {
    Place place = Place.row(row);
    String where = file + ": " + place;
    ObjectNode object;
    Optional<float[]> numbers;
    try {
      if (!rows.hasNext()) {
        return Optional.empty();
      }
      rows.next();
      numbers = vector(where);
      object = object();
    } catch (ImportException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw unreadable(e);
    }
    row++;
    return Optional.of(records.toRecord(object, numbers, place, where));
  }

  private ObjectNode object() {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    index.ifPresent(range -> object.put(range.name(), range.at(row)));
    for (int column : metadata) {
      try {
        JsonNode value =
            ParquetValues.json(
                rows.isNull(column) ? null : rows.getValue(column), fields.get(column));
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

  private Optional<float[]> vector(String where) {
    if (dimensions.isPresent()) {
      List<Integer> columns = dimensions.get().columns();
      float[] numbers = new float[columns.size()];
      for (int i = 0; i < numbers.length; i++) {
        int column = columns.get(i);
        numbers[i] = number(rows.getValue(column), fields.get(column), i, where);
      }
      return Optional.of(Vectors.checked(numbers, where));
    }
    int column = vector.map(names::indexOf).orElse(-1);
    if (column < 0 || rows.isNull(column)) {
      return Optional.empty();
    }
    PqList list = rows.getList(column);
    SchemaNode element = ParquetValues.element(fields.get(column));
    float[] numbers = new float[list.size()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = number(list.get(i), element, i, where);
    }
    return Optional.of(Vectors.checked(numbers, where));
  }

  private static float number(@Nullable Object value, SchemaNode node, int at, String where) {
    if (value instanceof Number number) {
      return ParquetValues.isUnsigned(node)
          ? ParquetValues.json(number, node).floatValue()
          : number.floatValue();
    }
    throw new ImportException(where + ": number " + at + " of the vector is not a number");
  }

  @Override
  public Optional<String> passedOver() {
    return passedOver;
  }

  @Override
  public double fraction() {
    return count == 0 ? 1 : (double) row / count;
  }

  @Override
  public OptionalLong total() {
    return OptionalLong.of(count);
  }

  @Override
  public List<String> notices() {
    return notices;
  }

  @Override
  public void close() throws IOException {
    rows.close();
    parquet.close();
  }
}
