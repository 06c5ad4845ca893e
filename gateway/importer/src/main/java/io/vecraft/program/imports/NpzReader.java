package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Several arrays that NumPy saved together: one of vectors, and arrays of as many ids, texts and
 * metadata values. They are read in parallel, a row at a time.
 */
final class NpzReader implements RecordReader {
  private static final String ENDING = ".npy";
  private static final List<String> ID_NAMES = List.of("ids", "keys", "names");

  private final Path file;
  private final ZipFile zip;
  private final JsonRecords records;
  private final List<String> notices = new ArrayList<>();
  private final Map<String, Column> columns = new LinkedHashMap<>();
  private final Optional<Column> vectors;
  private final long rows;
  private long row;

  /** One array, read from its start. */
  private static final class Column implements AutoCloseable {
    private final String where;
    private final InputStream in;
    private final NpyHeader header;
    private final ByteBuffer value;

    Column(String where, InputStream in, NpyHeader header) {
      this.where = where;
      this.in = in;
      this.header = header;
      long bytes = header.bytes() * (header.isMatrix() ? (long) header.columns() : 1);
      this.value = ByteBuffer.allocate(Math.toIntExact(bytes)).order(header.order());
    }

    ByteBuffer next() throws IOException {
      if (in.readNBytes(value.array(), 0, value.capacity()) < value.capacity()) {
        throw new ImportException(where + " is cut short");
      }
      return value;
    }

    JsonNode json() throws IOException {
      ByteBuffer bytes = next();
      return switch (header.kind()) {
        case 'U' -> {
          boolean little = header.order() == java.nio.ByteOrder.LITTLE_ENDIAN;
          yield text(bytes.array(), Charset.forName(little ? "UTF-32LE" : "UTF-32BE"));
        }
        case 'S' -> text(bytes.array(), StandardCharsets.UTF_8);
        case 'b' -> BooleanNode.valueOf(bytes.get(0) != 0);
        case 'i' -> LongNode.valueOf(header.integer(bytes, 0));
        case 'u' -> Numbers.unsigned(header.unsigned(bytes, 0));
        default -> {
          double number = header.number(bytes, 0);
          yield header.bytes() == 8 ? Numbers.of(number) : Numbers.of((float) number);
        }
      };
    }

    private static JsonNode text(byte[] bytes, Charset charset) {
      String padded = new String(bytes, charset);
      int end = padded.length();
      while (end > 0 && padded.charAt(end - 1) == 0) {
        end--;
      }
      return TextNode.valueOf(padded.substring(0, end));
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }

  static RecordFile scan(Path file, ImportOptions options) throws IOException {
    try (NpzReader reader = new NpzReader(file, options)) {
      IdSource source =
          reader.columns.containsKey(options.idField()) ? IdSource.GIVEN : IdSource.ROW_NUMBERS;
      return new RecordFile(
          new Outline(
              reader.rows, source, reader.vectors.isPresent(), reader.notices, Optional.empty()),
          () -> new NpzReader(file, options));
    }
  }

  private NpzReader(Path file, ImportOptions options) throws IOException {
    this.file = file;
    this.records = JsonRecords.ofRows(file, options, VectorColumns.UNKNOWN);
    this.zip = new ZipFile(file.toFile());
    try {
      Map<String, Column> arrays = open();
      Optional<String> name = vectorName(arrays, options);
      vectors = name.map(arrays::remove);
      Optional<String> text =
          options.textField().flatMap(field -> FieldNames.find(arrays.keySet(), field));
      if (vectors.isEmpty() && text.isEmpty()) {
        throw new ImportException(
            file
                + " has no array of vectors with two axes; its arrays are "
                + FieldNames.list(arrays.keySet())
                + ". Name the one to use with --vector-field");
      }
      name.filter(n -> !n.equals(options.vectorField()))
          .ifPresent(n -> notices.add("The vectors are in array %s.".formatted(n)));
      rows = vectors.or(() -> text.map(arrays::get)).map(found -> found.header.rows()).orElse(0L);
      select(arrays, options);
    } catch (IOException | RuntimeException e) {
      zip.close();
      throw e;
    }
  }

  private Map<String, Column> open() throws IOException {
    Map<String, Column> arrays = new LinkedHashMap<>();
    for (ZipEntry entry : zip.stream().map(ZipEntry.class::cast).toList()) {
      if (!entry.getName().endsWith(ENDING)) {
        throw new ImportException(file + " is not an npz file: " + entry.getName() + " is in it");
      }
      String name = entry.getName().substring(0, entry.getName().length() - ENDING.length());
      String where = file + ": array " + name;
      InputStream in = new BufferedInputStream(zip.getInputStream(entry), 1 << 16);
      NpyHeader header = NpyHeader.read(where, in);
      arrays.put(name, new Column(where, in, header.isMatrix() ? header.matrix(where) : header));
    }
    return arrays;
  }

  private static Optional<String> vectorName(Map<String, Column> arrays, ImportOptions options) {
    List<String> matrices =
        arrays.entrySet().stream()
            .filter(array -> array.getValue().header.isMatrix())
            .map(Map.Entry::getKey)
            .toList();
    return FieldNames.find(matrices, options.vectorField())
        .or(() -> FieldNames.usualVector(matrices, options))
        .or(() -> matrices.size() == 1 ? Optional.of(matrices.getFirst()) : Optional.empty());
  }

  /** Keeps the arrays that have a value for each vector. */
  private void select(Map<String, Column> arrays, ImportOptions options) {
    vectors.ifPresent(found -> {
      if (found.header.fortranOrder() && found.header.rows() > 1) {
        throw new ImportException(
            found.where
                + " is stored by columns; save it with np.ascontiguousarray(a), or alone with"
                + " np.save");
      }
    });
    Optional<String> id =
        FieldNames.find(arrays.keySet(), options.idField())
            .or(() ->
                ID_NAMES.stream()
                    .flatMap(name -> FieldNames.find(arrays.keySet(), name).stream())
                    .findFirst());
    arrays.forEach((name, array) -> {
      if (array.header.shape().size() == 1 && array.header.rows() == rows) {
        columns.put(id.filter(name::equals).map(ids -> options.idField()).orElse(name), array);
      } else {
        notices.add("Array %s is left out: it has no value for each vector.".formatted(name));
      }
    });
  }

  @Override
  public Optional<Row> read() throws IOException {
    if (row == rows) {
      return Optional.empty();
    }
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (Map.Entry<String, Column> column : columns.entrySet()) {
      JsonNode value = column.getValue().json();
      if (!value.isNull()) {
        object.set(column.getKey(), value);
      }
    }
    Optional<float[]> vector = Optional.empty();
    if (vectors.isPresent()) {
      NpyHeader header = vectors.get().header;
      ByteBuffer bytes = vectors.get().next();
      float[] numbers = new float[header.columns()];
      for (int i = 0; i < numbers.length; i++) {
        numbers[i] = (float) header.number(bytes, i * header.bytes());
      }
      vector = Optional.of(numbers);
    }
    return Optional.of(records.row(object, vector, Place.row(row++)));
  }

  @Override
  public void close() throws IOException {
    zip.close();
  }
}
