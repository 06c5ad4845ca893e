package io.vecraft.program.imports;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.LineNumberReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The queries of an evaluation: a file of JSON lines or of plain texts, or a folder in the form of
 * BEIR.
 */
public final class LabelledQueries {
  private static final ObjectReader JSON =
      new ObjectMapper()
          .reader()
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
  private static final int QUERIES_MAX = 1_000;

  private LabelledQueries() {}

  /**
   * The field {@code queries} of the request.
   *
   * @throws ImportException with the file and the line of a mistake
   */
  public static ArrayNode read(Path path) throws IOException {
    ArrayNode queries = JsonNodeFactory.instance.arrayNode();
    Consumer<ObjectNode> add =
        query -> {
          if (queries.add(query).size() > QUERIES_MAX) {
            throw new ImportException(
                "%s has more than %d queries; evaluate a part of them"
                    .formatted(path, QUERIES_MAX));
          }
        };
    if (Files.isDirectory(path)) {
      beir(path, add);
    } else {
      boolean plain = path.toString().toLowerCase(Locale.ROOT).endsWith(".txt");
      lines(
          path,
          (line, place) ->
              add.accept(
                  plain ? queries.objectNode().put("text", line) : query(object(line, place))));
    }
    if (queries.isEmpty()) {
      throw new ImportException(path + " has no queries");
    }
    return queries;
  }

  /** The ids of records may be numbers, as in an import; the server takes only texts. */
  public static void idsAsTexts(JsonNode list) {
    if (list instanceof ArrayNode ids) {
      for (int i = 0; i < ids.size(); i++) {
        if (ids.get(i).isIntegralNumber()) {
          ids.set(i, ids.get(i).asText());
        }
      }
    }
  }

  /** A query may have an id for its author's use. */
  private static ObjectNode query(ObjectNode line) {
    idsAsTexts(line.path("relevant"));
    return line.remove(List.of("id", "_id"));
  }

  private static void beir(Path folder, Consumer<ObjectNode> add) throws IOException {
    Path labels =
        Stream.of("qrels.tsv", "qrels/test.tsv")
            .map(folder::resolve)
            .filter(Files::isRegularFile)
            .findFirst()
            .orElseThrow(
                () -> new ImportException(folder + " has neither qrels.tsv nor qrels/test.tsv"));
    var grades = new LinkedHashMap<String, ObjectNode>();
    var first = new AtomicBoolean(true);
    lines(
        labels,
        (line, place) -> {
          String[] cells = line.split(line.contains("\t") ? " *\t *" : " +", -1);
          boolean mayBeHeader = first.getAndSet(false);
          if (cells.length == 3 && cells[2].matches("-?[0-9]{1,9}(\\.[0-9]+)?")) {
            double grade = Double.parseDouble(cells[2]);
            if (grade > 0) {
              grades
                  .computeIfAbsent(cells[0], _ -> JsonNodeFactory.instance.objectNode())
                  .put(cells[1], grade);
            }
          } else if (!mayBeHeader) {
            throw new ImportException(place + ": expected a query id, a document id and a grade");
          }
        });
    // BEIR keeps the queries of all splits in one file.
    lines(
        folder.resolve("queries.jsonl"),
        (line, place) -> {
          ObjectNode query = object(line, place);
          ObjectNode relevant = grades.remove(query.path("_id").asText());
          if (relevant != null) {
            add.accept(query.retain("text", "vector").set("relevant", relevant));
          }
        });
    if (!grades.isEmpty()) {
      throw new ImportException(
          "%s names the query %s, which queries.jsonl lacks"
              .formatted(labels, grades.firstEntry().getKey()));
    }
  }

  private static ObjectNode object(String line, String place) {
    String expected =
        place + ": expected one JSON object, such as {\"text\": \"boots\", \"relevant\": [\"a\"]}";
    try {
      if (JSON.readTree(line) instanceof ObjectNode object) {
        return object;
      }
      throw new ImportException(expected);
    } catch (JsonProcessingException e) {
      throw new ImportException(expected + ": " + e.getOriginalMessage());
    }
  }

  /** Hands over each line that is not blank, with its place. */
  private static void lines(Path file, BiConsumer<String, String> each) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new ImportException(file + " does not exist, or is not a regular file");
    }
    Encodings.Found found = encoding(file);
    try (InputStream bytes = Files.newInputStream(file);
        var lines = new LineNumberReader(new InputStreamReader(bytes, found.charset()))) {
      bytes.skipNBytes(found.markBytes());
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!line.isBlank()) {
          each.accept(line.strip(), file + ", line " + lines.getLineNumber());
        }
      }
    }
  }

  private static Encodings.Found encoding(Path file) throws IOException {
    try {
      return Encodings.find(
          file.toString(), () -> Files.newInputStream(file), Optional.empty(), false);
    } catch (ImportException e) {
      // Its advice names an option that only imports have.
      throw new ImportException(file + " is not a text in UTF-8 or UTF-16; save it as UTF-8");
    }
  }
}
