package io.vecraft.program.imports;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Objects in JSON: one a line, or in one array, or one after the other over several lines. Empty
 * lines are passed over. An error in a file with one object a line is an error of that line alone.
 */
final class JsonReader implements RecordReader {
  static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          // Python writes missing numbers as NaN.
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /** Reads one of several values. */
  private static final ObjectReader ONE =
      MAPPER.reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  /** Where messages of the parser begin to speak of its own settings and classes. */
  private static final Pattern ADVICE =
      Pattern.compile(
          "(?s)(: enable| \\(start marker| \\(for | \\[Source|, from `|: maybe a"
              + " \\(non-standard|: (was expecting|expected a valid value) \\(JSON"
              + "|[^:;(]*(Feature|fasterxml|`[A-Za-z])).*");

  private static final Pattern CHARACTER_CODE =
      Pattern.compile("'(.)' \\(code [0-9]+(?: / 0x[0-9a-f]+)?\\)", Pattern.DOTALL);

  /** What Python prints for a dictionary is close to JSON. */
  private static final Pattern PYTHON = Pattern.compile("'(None|True|False)'|\\('''\\)");

  /** With a limit, at least so many rows decide what the fields are. */
  private static final int SCAN_ROWS_MIN = 10_000;

  private final Path file;
  private final ImportOptions options;
  private final TextFile text;
  private final JsonRecords records;
  private final boolean skims;
  private final Deque<ObjectNode> ofPage = new ArrayDeque<>();
  private final Set<String> notices = new LinkedHashSet<>();
  private Values values;
  private long ofPages;

  /** What holds the objects. */
  private interface Values {
    /** The next one; empty after the last. */
    Optional<JsonNode> next() throws IOException;

    Place place();

    void close() throws IOException;
  }

  /** An object with its place, or the fault of a line or value that is none. */
  private record Item(Place place, ObjectNode object, Optional<ImportException> fault) {}

  /**
   * Reads the file once, without converting its vectors, to count its objects and find their
   * fields.
   *
   * @param checked takes how much of the file has been read
   */
  static RecordFile scan(Path file, ImportOptions options, long limit, DoubleConsumer checked)
      throws IOException {
    TextFile text = new TextFile(file, options, false);
    NestedField id = new NestedField(options.idField());
    var sample = new VectorColumns.Sample(options);
    long most =
        options.skipEmpty() || options.skipBadRows()
            ? Long.MAX_VALUE
            : Math.max(limit, SCAN_ROWS_MIN);
    long rows = 0;
    long objects = 0;
    long withId = 0;
    List<String> notices = new ArrayList<>();
    try (var reader = new JsonReader(file, options, text, VectorColumns.UNKNOWN, true)) {
      for (var item = reader.skim(); item.isPresent() && rows < most; item = reader.skim()) {
        if (item.get().fault().isEmpty()) {
          objects++;
          withId += id.get(item.get().object()).isPresent() ? 1 : 0;
          sample.add(item.get().object());
        }
        if (++rows % 1_000 == 0) {
          checked.accept(text.fraction());
        }
      }
      notices.addAll(reader.notices);
    }
    VectorColumns columns = VectorColumns.of(sample, options);
    sample.first().ifPresent(first -> notices.addAll(JsonRecords.missingTexts(first, options)));
    notices.addAll(columns.notices());
    text.notice().ifPresent(notices::add);
    return new RecordFile(
        new Outline(
            rows,
            IdSource.of(withId, objects),
            columns.isPresent(),
            notices,
            columns.others().passedOver()),
        () -> new JsonReader(file, options, text, columns, false),
        () -> new JsonReader(file, options, text, columns, true));
  }

  private JsonReader(
      Path file, ImportOptions options, TextFile text, VectorColumns columns, boolean skims)
      throws IOException {
    this.file = file;
    this.options = options;
    this.text = text;
    this.records = JsonRecords.ofJson(file, options, columns);
    this.skims = skims;
    this.values = new Lines(new LineReader(file, text.open()));
  }

  /** The first line is not a value of its own. */
  private static final class WholeFileException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  /** A line that is not JSON, after which the next one can be read. */
  private static final class BadLineException extends ImportException {
    private static final long serialVersionUID = 1L;

    BadLineException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  @Override
  public Optional<Row> read() throws IOException {
    return next()
        .map(item ->
            item.fault()
                .map(fault -> Row.bad(item.place(), Optional.empty(), fault))
                .orElseGet(() -> records.row(item.object(), Optional.empty(), item.place())));
  }

  /** A fault ends the scan. The import reports it when it gets there, unless a limit ends it. */
  private Optional<Item> skim() throws IOException {
    try {
      return next();
    } catch (ImportException e) {
      return Optional.empty();
    }
  }

  private Optional<Item> next() throws IOException {
    while (ofPage.isEmpty()) {
      Optional<JsonNode> value;
      try {
        value = values.next();
      } catch (WholeFileException e) {
        values.close();
        values = new Tokens(text.open());
        continue;
      } catch (BadLineException e) {
        return faulty(e);
      }
      if (value.isEmpty()) {
        return Optional.empty();
      }
      if (!(value.get() instanceof ObjectNode object)) {
        return faulty(new ImportException(file + ": " + values.place() + " is not a JSON object"));
      }
      if (!ChromaPage.isOne(object)) {
        return Optional.of(new Item(values.place(), object, Optional.empty()));
      }
      notices.add(object.hasNonNull("embeddings") ? ChromaPage.NOTICE : ChromaPage.WITHOUT_VECTORS);
      ofPage.addAll(ChromaPage.records(object, options, file + ": " + values.place()));
    }
    return Optional.of(new Item(new Place("record", ++ofPages), ofPage.remove(), Optional.empty()));
  }

  private Optional<Item> faulty(ImportException fault) {
    return Optional.of(new Item(values.place(), MAPPER.createObjectNode(), Optional.of(fault)));
  }

  private JsonParser parser(JsonParser whole) {
    return skims ? new Skimming(whole) : whole;
  }

  /** Shortens the runs of numbers in arrays, whose conversion takes most of the time of reading. */
  private static final class Skimming extends JsonParserDelegate {
    Skimming(JsonParser whole) {
      super(whole);
    }

    @Override
    public @Nullable JsonToken nextToken() throws IOException {
      JsonToken before = delegate.currentToken();
      JsonToken token = delegate.nextToken();
      while (token != null
          && token == before
          && token.isNumeric()
          && delegate.getParsingContext().getCurrentIndex() > 1) {
        token = delegate.nextToken();
      }
      return token;
    }
  }

  /** One value a line. */
  private final class Lines implements Values {
    private final LineReader lines;
    private boolean started;

    Lines(LineReader lines) {
      this.lines = lines;
    }

    @Override
    public Optional<JsonNode> next() throws IOException {
      Optional<String> line = lines.next();
      while (line.isPresent() && line.get().isBlank()) {
        line = lines.next();
      }
      if (line.isEmpty()) {
        return Optional.empty();
      }
      boolean isFirst = !started;
      started = true;
      if (isFirst && line.get().stripLeading().startsWith("[")) {
        throw new WholeFileException();
      }
      try (JsonParser json = parser(MAPPER.createParser(line.get()))) {
        return Optional.of(MAPPER.readValue(json, JsonNode.class));
      } catch (JsonEOFException e) {
        if (isFirst) {
          throw new WholeFileException();
        }
        throw new BadLineException(lines.where() + " is not JSON: it ends too early", e);
      } catch (JsonProcessingException e) {
        throw new BadLineException(lines.where() + " is not JSON: " + reason(e), e);
      }
    }

    @Override
    public Place place() {
      return Place.line(lines.number());
    }

    @Override
    public void close() throws IOException {
      lines.close();
    }
  }

  /** Values over several lines, or in an array. */
  private final class Tokens implements Values {
    private final JsonParser parser;
    private boolean started;
    private boolean inArray;
    private long line;
    private long record;
    private boolean sameLine;

    Tokens(Reader reader) throws IOException {
      parser = parser(MAPPER.createParser(reader));
    }

    @Override
    public Optional<JsonNode> next() throws IOException {
      try {
        JsonToken token = parser.nextToken();
        if (!started && token == JsonToken.START_ARRAY) {
          inArray = true;
          token = parser.nextToken();
        }
        started = true;
        if (token == null || (inArray && token == JsonToken.END_ARRAY)) {
          if (token != null && parser.nextToken() != null) {
            throw new ImportException(
                file + ": " + here() + " has more text after the end of the JSON array");
          }
          return Optional.empty();
        }
        long now = parser.currentTokenLocation().getLineNr();
        sameLine = now == line;
        line = now;
        record++;
        return Optional.of(ONE.readTree(parser));
      } catch (JsonEOFException e) {
        throw new ImportException(
            file + ": " + here() + " is not JSON: the file ends too early", e);
      } catch (JsonProcessingException e) {
        throw new ImportException(
            "%s: line %d is not JSON: %s"
                .formatted(
                    file, e.getLocation() == null ? line : e.getLocation().getLineNr(), reason(e)),
            e);
      }
    }

    private String here() {
      return "line " + parser.currentLocation().getLineNr();
    }

    /** The line, or the number of the record where several are in one line. */
    @Override
    public Place place() {
      return sameLine || (record == 1 && isOneLine())
          ? new Place("record", record)
          : Place.line(line);
    }

    private boolean isOneLine() {
      return inArray && parser.currentLocation().getLineNr() == 1;
    }

    @Override
    public void close() throws IOException {
      parser.close();
    }
  }

  /** What is wrong, without the parser's own settings. */
  static String reason(JsonProcessingException e) {
    String message = e.getOriginalMessage();
    if (message.startsWith("Trailing token")) {
      message = "more text follows after its end";
    } else if (message.contains("CTRL-CHAR")) {
      message = "a text has a line break or tab in it; write them as \\n and \\t";
    }
    message = CHARACTER_CODE.matcher(message).replaceAll("'$1'");
    message = ADVICE.matcher(message).replaceFirst("");
    String hint = PYTHON.matcher(message).find() ? "; in Python, write it with json.dumps" : "";
    String column =
        e.getLocation() == null ? "" : " (column " + e.getLocation().getColumnNr() + ")";
    return message + column + hint;
  }

  @Override
  public void close() throws IOException {
    values.close();
  }
}
