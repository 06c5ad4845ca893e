package io.vecraft.program.imports;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Objects in JSON: one a line, or in one array, or one after the other over several lines. Empty
 * lines are passed over. An error in a file with one object a line is an error of that line alone.
 */
final class JsonReader implements RecordReader {
  private static final JsonMapper MAPPER =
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

  private final Path file;
  private final TextFile text;
  private final JsonRecords records;
  private final Values values;
  private final Optional<ObjectNode> first;
  private boolean started;

  /** What holds the objects. */
  private interface Values {
    /** The next one; empty after the last. */
    Optional<JsonNode> next() throws IOException;

    Place place();

    void close() throws IOException;
  }

  JsonReader(Path file, ImportOptions options) throws IOException {
    this.file = file;
    this.text = new TextFile(file, options, false);
    this.records = JsonRecords.ofJson(options);
    Values found = new Lines(new LineReader(file, text.open()));
    Optional<ObjectNode> ahead;
    try {
      ahead = next(found);
    } catch (WholeFileException e) {
      found.close();
      found = new Tokens(text.open());
      ahead = next(found);
    }
    this.values = found;
    this.first = ahead;
    ahead.ifPresent(records::note);
  }

  /** The first line is not a value of its own. */
  private static final class WholeFileException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private Optional<ObjectNode> next(Values from) throws IOException {
    Optional<JsonNode> value = from.next();
    if (value.isPresent() && !(value.get() instanceof ObjectNode)) {
      throw new ImportException(file + ": " + from.place() + " is not a JSON object");
    }
    return value.map(ObjectNode.class::cast);
  }

  @Override
  public Optional<ImportRecord> read() throws IOException {
    Optional<ObjectNode> object = started ? next(values) : first;
    started = true;
    return object.map(found ->
        records.toRecord(found, Optional.empty(), values.place(), file + ": " + values.place()));
  }

  /** One value a line. */
  private static final class Lines implements Values {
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
      try {
        return Optional.of(MAPPER.readTree(line.get()));
      } catch (JsonEOFException e) {
        if (isFirst) {
          throw new WholeFileException();
        }
        throw new ImportException(lines.where() + " is not JSON: it ends too early", e);
      } catch (JsonProcessingException e) {
        throw new ImportException(lines.where() + " is not JSON: " + reason(e), e);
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
      parser = MAPPER.createParser(reader);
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
  public Optional<String> passedOver() {
    return records.passedOver();
  }

  @Override
  public double fraction() {
    return text.fraction();
  }

  @Override
  public List<String> notices() {
    List<String> notices = new java.util.ArrayList<>(records.notices());
    text.notice().ifPresent(notices::add);
    return notices;
  }

  @Override
  public void close() throws IOException {
    values.close();
  }
}
