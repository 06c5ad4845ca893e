package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.ConsistencyOptions;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.LabelledQueries;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures how well a collection ranks. */
@Command(
    name = "evaluate",
    sortOptions = false,
    description =
        "Measure the recall of the index, how well variants of a search rank labelled queries, or the overlap with the rankings of another system.")
final class EvaluateCommand extends RecordsCommand {
  private static final int WORST_SHOWN = 3;
  static final int TIMEOUT_SECONDS = 300;

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "Where to search.")
  String collection = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "QUERIES",
      description =
          "JSON lines such as {\"text\": \"boots\", \"relevant\": [\"a\"]}, a .txt file with a text on each line, or a folder in the form of BEIR. Default: 100 stored vectors.")
  Optional<Path> queries = Optional.empty();

  @Option(
      names = "--variants",
      paramLabel = "JSON",
      description =
          "Options of a search to compare, or a file with them: [{\"name\": \"now\"}, {\"name\": \"new\", \"ef\": 400}]. Default: with labels, each mode.")
  Optional<String> variants = Optional.empty();

  @Option(
      names = "-k",
      defaultValue = "10",
      paramLabel = "N",
      description = "Results of each search that count. Default: ${DEFAULT-VALUE}.")
  int k = 10;

  @Option(
      names = "--at-least",
      paramLabel = "MEAN",
      description = "Exit with 1 if the mean of any variant is lower; 0 to 1.")
  double atLeast;

  @Mixin ConsistencyOptions read = new ConsistencyOptions();

  @Override
  protected RestClient open() {
    return connection.waitingByDefault(TIMEOUT_SECONDS).open();
  }

  @Override
  protected int run(RestClient api, Output out) throws IOException {
    if (!(atLeast >= 0 && atLeast <= 1)) {
      throw new UsageException("--at-least is " + atLeast + "; it must be 0 to 1");
    }
    ObjectNode body = RestClient.object().put("k", k);
    if (variants.isPresent()) {
      body.set("variants", TreeArgument.list(variants.get(), "--variants"));
      body.path("variants")
          .forEach(variant -> variant.path("rankings").forEach(LabelledQueries::idsAsTexts));
    }
    if (queries.isPresent()) {
      body.set("queries", LabelledQueries.read(queries.get()));
    }
    read.body(body);
    var notes = new Output(commandLine().getErr());
    notes.line(
        "Searching for %s...",
        queries.isPresent() ? count(body.path("queries").size()) : "stored vectors");
    JsonNode answer =
        api.send(
                read.headers(
                    RestClient.Call.of("POST", RestClient.path(collection) + "/evaluate")
                        .body(body)))
            .body();
    if (connection.json) {
      out.json(answer);
    } else {
      print(answer, body.path("queries"), k, out);
    }
    if (answer.path("unknown_ids").asInt() > 0) {
      notes.line(
          "warning: %d of the %s ids have no record, and count as missed",
          answer.path("unknown_ids").asInt(),
          answer.path("metric").asText().equals("overlap") ? "ranked" : "relevant");
    }
    List<JsonNode> below =
        answer
            .path("variants")
            .valueStream()
            .filter(variant -> variant.path("mean").asDouble() < atLeast)
            .toList();
    below.forEach(variant ->
        notes.line(
            "error: variant %s has a mean of %s, below --at-least %s",
            name(variant), variant.path("mean").asDouble(), atLeast));
    return below.isEmpty() ? ExitCodes.OK : ExitCodes.FAILURE;
  }

  static void print(JsonNode answer, JsonNode asked, int k, Output out) {
    String metric = answer.path("metric").asText().toUpperCase(Locale.ROOT) + "@" + k;
    var means = new ArrayList<List<String>>();
    var worst = new ArrayList<List<String>>();
    for (JsonNode variant : answer.path("variants")) {
      boolean first = means.isEmpty();
      means.add(
          List.of(
              name(variant),
              number(variant, "mean"),
              first ? "-" : number(variant, "gain"),
              first ? "-" : number(variant, "margin"),
              number(variant, "median_ms")));
      variant
          .path("worst")
          .valueStream()
          .filter(query -> query.path("value").asDouble() < 1)
          .limit(WORST_SHOWN)
          .forEach(query ->
              worst.add(
                  List.of(
                      name(variant),
                      number(query, "value"),
                      label(query.path("query").asInt(), asked, answer),
                      Output.brief(TextFormatter.join(query.path("missed")), 30))));
    }
    out.table(List.of("VARIANT", metric, "GAIN", "MARGIN", "MEDIAN MS"), means);
    out.line("");
    out.line(
        count(answer.at("/variants/0/values").size())
            + (means.size() > 1 ? "; a gain within its margin may be chance" : ""));
    if (!worst.isEmpty()) {
      out.line("");
      out.table(List.of("VARIANT", metric, "WORST QUERIES", "MISSED"), worst);
    }
  }

  private static String label(int query, JsonNode asked, JsonNode answer) {
    return Output.brief(
        answer.has("sample")
            ? "like " + answer.path("sample").path(query).asText()
            : asked.path(query).path("text").asText("queries[" + query + "]"),
        50);
  }

  private static String count(int queries) {
    return queries + (queries == 1 ? " query" : " queries");
  }

  private static String name(JsonNode variant) {
    return Output.brief(variant.path("name").asText(), 30);
  }

  private static String number(JsonNode object, String field) {
    return String.format(Locale.ROOT, "%.3f", object.path(field).asDouble());
  }
}
