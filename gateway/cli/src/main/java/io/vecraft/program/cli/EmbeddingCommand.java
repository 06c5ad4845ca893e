package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.journal.api.TextFields;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.Progress;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.imports.LabelledQueries;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Changes the model of a collection while it serves. */
@Command(
    name = "embedding",
    mixinStandardHelpOptions = true,
    description = "Change the model of a collection while it serves: prepare, compare, switch.",
    subcommands = {
      EmbeddingCommand.Prepare.class,
      EmbeddingCommand.Compare.class,
      EmbeddingCommand.Switch.class,
      EmbeddingCommand.DropStandby.class,
      CommandLine.HelpCommand.class
    })
final class EmbeddingCommand implements Runnable {
  private static final String STANDBY = "standby_embedding";

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  /** A command that changes one of the two embeddings. */
  abstract static class Change extends ClientCommand {
    @Parameters(index = "0", paramLabel = "COLLECTION", description = "Its name.")
    String name = "";

    JsonNode describe(RestClient api) {
      return api.get(RestClient.path(name));
    }

    JsonNode set(RestClient api, String field, JsonNode value) {
      ObjectNode body = RestClient.object().set(field, value);
      return api.send(RestClient.Call.of("PATCH", RestClient.path(name)).body(body)).body();
    }

    int done(Output out, JsonNode description, String message) {
      if (connection.json) {
        out.json(description);
      } else {
        out.line(message, name);
      }
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "prepare",
      description =
          "Embed all texts with a second model, the standby. The same command again waits for it.")
  static final class Prepare extends Change {
    private static final Duration POLL = Duration.ofMillis(500);

    @Parameters(
        index = "1",
        paramLabel = "MODEL",
        description = "A local model or its folder, hashing, or settings in JSON.")
    String model = "";

    @Option(
        names = "--passages",
        paramLabel = "true|false|TOKENS",
        description =
            "Whether it embeds long texts in passages, or their size. Default: true with a local model, and if the collection has passages.")
    Optional<String> passages = Optional.empty();

    @Option(names = "--no-wait", description = "Return at once; the server continues.")
    boolean noWait;

    @Override
    protected int run(RestClient api, Output out) throws InterruptedException {
      ObjectNode settings = CollectionCommand.embedding(model, Optional.empty());
      JsonNode serving = describe(api).path("embedding");
      JsonNode present = serving.path("passages");
      if (passages.isPresent()) {
        PassagesOption.set(settings, passages.get());
      } else if (settings.has("provider")
          && (present.isObject()
              || !serving.isObject()
              || settings.path("provider").asText().equals("onnx"))) {
        settings.putIfAbsent("passages", present.isObject() ? present : settings.booleanNode(true));
      }
      JsonNode started = set(api, STANDBY, settings);
      return noWait
          ? done(
              out,
              started,
              "Collection %s has a standby embedding; \"collection describe\" shows its progress.")
          : done(
              out,
              await(api, started),
              "The standby embedding of collection %s is ready; \"embedding switch\" lets it serve.");
    }

    private JsonNode await(RestClient api, JsonNode started) throws InterruptedException {
      JsonNode now = started;
      long left = started.path("records").asLong();
      var shown = new HashSet<>(Set.of(""));
      try (Progress progress = Progress.onStandardError("records", OptionalLong.of(left))) {
        while (!now.at("/standby/ready").asBoolean()) {
          Thread.sleep(POLL);
          now = describe(api);
          String error = now.has(STANDBY) ? now.at("/standby/error").asText() : "it was dropped";
          if (!now.has(STANDBY) || now.at("/standby/blocked").asBoolean()) {
            throw new ApiException(
                409, "conflict", "the standby embedding cannot become ready: " + error, "", "");
          }
          if (shown.add(error)) {
            commandLine().getErr().println("warning: " + TerminalText.printable(error));
          }
          long missing = Math.min(left, now.at("/standby/missing").asLong(left));
          progress.add(left - missing);
          left = missing;
        }
      }
      return now;
    }
  }

  @Command(
      name = "compare",
      description = "Search with both embeddings, by vector and at one timestamp.")
  static final class Compare extends RecordsCommand {
    @Parameters(index = "0", paramLabel = "COLLECTION", description = "Its name.")
    String name = "";

    @Parameters(
        index = "1",
        paramLabel = "QUERIES",
        description = "A file or folder of texts, with or without labels, as for evaluate.")
    Path queries = Path.of("");

    @Option(
        names = "-k",
        defaultValue = "10",
        paramLabel = "N",
        description = "Results of each search that count. Default: ${DEFAULT-VALUE}.")
    int k = 10;

    @Override
    protected RestClient open() {
      return connection.waitingByDefault(EvaluateCommand.TIMEOUT_SECONDS).open();
    }

    @Override
    protected int run(RestClient api, Output out) throws IOException {
      ObjectNode body =
          RestClient.object()
              .put("k", k)
              .put("consistency_level", "strong")
              .set("queries", LabelledQueries.read(queries));
      ArrayNode variants = body.putArray("variants");
      variants.addObject().put("name", "serving").put("mode", "vector");
      variants.addObject().put("name", "standby").put("mode", "vector").put("standby", true);
      JsonNode answer = api.post(RestClient.path(name) + "/evaluate", body);
      if (connection.json) {
        out.json(answer);
        return ExitCodes.OK;
      }
      out.line(
          "The two embeddings share %d%% of their first %d hits.",
          Math.round(100 * answer.at("/variants/1/overlap").asDouble()), k);
      if (answer.path("metric").asText().equals("ndcg")) {
        out.line("");
        EvaluateCommand.print(answer, body.path("queries"), k, out);
      } else {
        out.line("To see which is better, give the queries their relevant ids.");
      }
      if (answer.path("unknown_ids").asInt() > 0) {
        out.line("%d of the relevant ids have no record.", answer.path("unknown_ids").asInt());
      }
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "switch",
      description = "Let the two embeddings change places. The same command again is the rollback.")
  static final class Switch extends Change {
    @Override
    protected int run(RestClient api, Output out) {
      JsonNode standby = describe(api).path(STANDBY);
      if (!standby.isObject()) {
        throw new ApiException(
            409,
            "conflict",
            "collection " + name + " has no standby embedding: prepare one first",
            "",
            "");
      }
      JsonNode switched = set(api, "embedding", standby);
      String message = "Switched the embedding of collection %s.";
      if (switched.path(STANDBY).isObject()) {
        message += " Writes compute the former one too, until \"embedding drop-standby\".";
      }
      if (switched
          .path("annotations")
          .path(TextFields.SEARCH_MODE)
          .asText()
          .equals(TextFields.BY_WORDS)) {
        message +=
            " Searches still rank by words alone, until \"collection alter %<s --annotations "
                + TextFields.SEARCH_MODE
                + "=\".";
      }
      return done(out, switched, message);
    }
  }

  @Command(
      name = "drop-standby",
      description =
          "Remove the standby embedding with its vectors: this cancels a change, or finishes it after the switch.")
  static final class DropStandby extends Change {
    @Override
    protected int run(RestClient api, Output out) {
      return done(
          out,
          set(api, STANDBY, RestClient.object().nullNode()),
          "Collection %s has no standby embedding now.");
    }
  }
}
