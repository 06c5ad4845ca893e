package io.vecraft.program.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.ConsistencyOptions;
import io.vecraft.program.cli.connection.RecordCalls;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.PageText;
import io.vecraft.program.cli.output.ResultTable;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Finds records by words, by a vector, or by a query tree. */
@Command(
    name = "search",
    sortOptions = false,
    description = "Find the records of a collection by words, by a vector, or by both.")
final class SearchCommand extends RecordsCommand {
  /** What a search ranks by. */
  enum Mode {
    TEXT,
    VECTOR,
    HYBRID;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Which of the words a record must have. */
  enum Match {
    ANY,
    ALL;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "Where to search.")
  String collection = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TEXT",
      description =
          "What to search for, in the text fields and by the embedding of the collection.")
  Optional<String> text = Optional.empty();

  @Option(
      names = "--vector",
      paramLabel = "NUMBERS",
      description =
          "Search for this vector: 0.1,0.2,... or JSON, also of a sparse one or a multivector.")
  Optional<String> vector = Optional.empty();

  @Option(
      names = "--like",
      paramLabel = "ID",
      description = "Search for the vector of this record of the collection.")
  Optional<String> like = Optional.empty();

  @Option(
      names = "--query",
      paramLabel = "TREE",
      description = "Run a query tree: JSON, a file with it, or - for standard input.")
  Optional<String> query = Optional.empty();

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = "Rank by: ${COMPLETION-CANDIDATES}. Default: all that the collection has.")
  Optional<Mode> mode = Optional.empty();

  @Option(
      names = "--text-weight",
      paramLabel = "SHARE",
      description = "The share of the words in a hybrid score, 0 to 1. Default: 0.5.")
  Optional<Double> textWeight = Optional.empty();

  @Option(
      names = "--match",
      paramLabel = "WORDS",
      description = "Which of the words a record needs: ${COMPLETION-CANDIDATES}. Default: any.")
  Optional<Match> match = Optional.empty();

  @Mixin WordOptions words = new WordOptions();

  @Option(
      names = "--candidates",
      paramLabel = "N",
      description = "Records that the words and the vector each pass on. Default: 100.")
  Optional<Integer> candidates = Optional.empty();

  @Option(
      names = "--boost",
      paramLabel = "JSON",
      description =
          "Prefer records by their fields: {\"field\": \"added\", \"half\": \"30d\"}, a list of such, or a file with it.")
  Optional<String> boost = Optional.empty();

  @Option(names = "--using", paramLabel = "NAME", description = "Compare with this named vector.")
  Optional<String> using = Optional.empty();

  @Option(
      names = "-k",
      defaultValue = "10",
      paramLabel = "N",
      description = "How many. Default: ${DEFAULT-VALUE}.")
  int k = 10;

  @Option(
      names = "--filter",
      paramLabel = "FILTER",
      description = "Only what matches: \"year >= 2020 AND category = 'a'\", or a JSON filter.")
  Optional<String> filter = Optional.empty();

  @Mixin PageOptions page = new PageOptions();

  @Mixin ConsistencyOptions read = new ConsistencyOptions();

  @Option(names = "--exact", description = "Compare with every record, without the index.")
  boolean exact;

  @Option(names = "--standby", description = "Search with the standby embedding.")
  boolean standby;

  @Option(names = "--ef", paramLabel = "N", description = "Candidates to keep: more finds more.")
  Optional<Integer> ef = Optional.empty();

  @Option(
      names = "--score-threshold",
      paramLabel = "SCORE",
      description = "Leave out what the vector finds with a lower score.")
  Optional<Double> scoreThreshold = Optional.empty();

  @Option(names = "--with-vectors", description = "Include vectors in the JSON answer.")
  boolean withVectors;

  @Option(
      names = "--fields",
      paramLabel = "FIELD",
      split = ",",
      description = "Metadata fields to show, such as title,year. Default: what fits the terminal.")
  List<String> fields = List.of();

  @Option(
      names = {"-v", "--verbose"},
      description = "Also show how fresh the answer is and how it was found.")
  boolean verbose;

  @Override
  protected int run(RestClient api, Output out) throws IOException {
    ObjectNode body = query.isPresent() ? tree(query.get()) : search(api);
    filter.ifPresent(f -> body.set("filters", filter(f)));
    page.addTo(body);
    if (standby) {
      if (like.isPresent()) {
        throw new UsageException(
            "--like reads a vector of the serving embedding, so it excludes --standby");
      }
      body.put("standby", true);
    }
    read.body(body);
    if (withVectors) {
      body.putArray("include").add("metadata").add("vector");
    }
    String path = RestClient.path(collection) + (query.isPresent() ? "/query" : "/search");
    JsonNode answer = api.send(read.headers(RestClient.Call.of("POST", path).body(body))).body();
    if (connection.json) {
      out.json(answer);
    } else {
      print(answer, out);
    }
    return ExitCodes.OK;
  }

  private ObjectNode search(RestClient api) throws IOException {
    if (Stream.of(text, vector, like).noneMatch(Optional::isPresent)) {
      throw new UsageException("give one of TEXT, --vector and --like to search for, or --query");
    }
    if (vector.isPresent() && like.isPresent()) {
      throw new UsageException("--vector and --like exclude each other");
    }
    ObjectNode body = RestClient.object();
    text.ifPresent(t -> body.put("text", t));
    vector.ifPresent(v -> body.set("vector", vector(v)));
    like.ifPresent(id -> body.set("vector", vectorOf(api, id)));
    body.put("k", k);
    mode.ifPresent(m -> body.put("mode", m.toString()));
    textWeight.ifPresent(share -> body.put("text_weight", share));
    match.ifPresent(m -> body.put("match", m.toString()));
    words.addTo(body);
    candidates.ifPresent(n -> body.put("candidates", n));
    if (boost.isPresent()) {
      body.set("boost", TreeArgument.list(boost.get(), "--boost"));
    }
    using.ifPresent(name -> body.put("using", name));
    if (exact) {
      body.put("exact", true);
    }
    ef.ifPresent(n -> body.put("ef", n));
    scoreThreshold.ifPresent(s -> body.put("score_threshold", s));
    return body;
  }

  /** The options that are given replace the fields of the tree. */
  private ObjectNode tree(String argument) throws IOException {
    if (exact
        || Stream.of(
                text,
                vector,
                like,
                mode,
                textWeight,
                match,
                candidates,
                boost,
                using,
                ef,
                scoreThreshold)
            .anyMatch(Optional::isPresent)) {
      throw new UsageException(
          "--query excludes TEXT, --vector, --like, --mode, --text-weight, --match, --candidates,"
              + " --boost, --using, --exact, --ef and --score-threshold; the nodes of the tree have these");
    }
    words.refuseWithTree();
    ObjectNode body = TreeArgument.body(argument);
    return commandLine().getParseResult().hasMatchedOption("-k") ? body.put("k", k) : body;
  }

  private JsonNode vectorOf(RestClient api, String id) {
    JsonNode record = api.send(RecordCalls.get(collection, id, read)).body();
    String name = using.orElse("");
    JsonNode found = name.isEmpty() ? record.path("vector") : record.path("vectors").path(name);
    if (found.isEmpty()) {
      throw new UsageException(
          "--like: record " + id + " has no vector" + (name.isEmpty() ? "" : " " + name));
    }
    return found;
  }

  private void print(JsonNode answer, Output out) {
    JsonNode pages = answer.path("queries");
    if (pages.isMissingNode()) {
      print(answer, answer, out);
    }
    for (int i = 0; i < pages.size(); i++) {
      out.line((i == 0 ? "" : "\n") + "Query " + (i + 1));
      print(pages.get(i), answer, out);
    }
    if (verbose) {
      out.line(freshness(answer));
    }
  }

  /** Prints the results of a page as a table, and how many there are. */
  private void print(JsonNode found, JsonNode answer, Output out) {
    JsonNode results = found.path("results");
    if (results.isEmpty()) {
      out.line("No results.");
      PageText.print(found, out);
    } else {
      ResultTable table = new ResultTable(results, fields, TerminalText.width());
      table.print(out);
      PageText.print(found, out);
      out.line("");
      out.line(summary(results.size(), answer, table.omitted()));
    }
  }

  private static String summary(int count, JsonNode answer, List<String> omitted) {
    double ms = answer.path("search_info").path("took_us").asLong() / 1000.0;
    return String.format(
            Locale.ROOT,
            ms < 10 ? "%d %s, %.1f ms" : "%d %s, %.0f ms",
            count,
            count == 1 ? "result" : "results",
            ms)
        + (omitted.isEmpty()
            ? ""
            : "; not shown: "
                + Output.brief(String.join(", ", omitted), 60)
                + " (--fields selects, --json shows all)");
  }

  /** How fresh an answer is and how it was found, on one line. */
  static String freshness(JsonNode answer) {
    JsonNode info = answer.path("consistency_info");
    JsonNode search = answer.path("search_info");
    return String.format(
        Locale.ROOT,
        "%s, at most %d ms old, as of %s (%s), %s, %.1f ms in the server",
        info.path("level_achieved").asText(),
        info.path("staleness_ms").asLong(),
        info.path("as_of").asText(),
        TextFormatter.time(info.path("as_of").asText()),
        search.path("exact").asBoolean() ? "exact" : "approximate",
        search.path("took_us").asLong() / 1000.0);
  }

  /** A filter as the API takes it: an object when it looks like JSON, else a text. */
  static JsonNode filter(String text) {
    return text.strip().startsWith("{")
        ? json(text, "--filter")
        : RestClient.JSON.getNodeFactory().textNode(text);
  }

  static JsonNode json(String text, String option) {
    try {
      return RestClient.JSON.readTree(text);
    } catch (JsonProcessingException e) {
      throw new UsageException(option + " is not JSON: " + e.getOriginalMessage());
    }
  }

  /**
   * Numbers separated by commas or by blanks, in brackets or without; or an object or rows as JSON.
   */
  static JsonNode vector(String text) {
    String numbers = text.strip();
    if (numbers.matches("(?s)(\\{|\\[\\s*\\[).*")) {
      return json(numbers, "--vector");
    }
    if (numbers.startsWith("[") && numbers.endsWith("]")) {
      numbers = numbers.substring(1, numbers.length() - 1).strip();
    }
    ArrayNode vector = RestClient.JSON.createArrayNode();
    for (String part : numbers.split(numbers.contains(",") ? "," : "\\s+", -1)) {
      String number = part.strip();
      if (number.isEmpty()) {
        throw new UsageException(
            "--vector: number " + (vector.size() + 1) + " is missing in '" + text + "'");
      }
      vector.add(number(number));
    }
    return vector;
  }

  private static float number(String text) {
    float number;
    try {
      // Not parseFloat, which also reads 1f, 0x1p3 and NaN.
      number = new BigDecimal(text).floatValue();
    } catch (NumberFormatException e) {
      throw new UsageException("--vector: not a number: '" + text + "'");
    }
    if (Float.isInfinite(number)) {
      throw new UsageException("--vector: " + text + " is out of the range of 32-bit floats");
    }
    return number;
  }
}
