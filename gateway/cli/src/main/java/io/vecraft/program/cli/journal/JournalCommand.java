package io.vecraft.program.cli.journal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.vecraft.program.cli.arguments.Moments;
import io.vecraft.program.cli.audit.EventText;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.cli.serve.JournalServeCommand;
import io.vecraft.program.rest.RestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Looks into the journal; without a subcommand, shows its partitions. */
@Command(
    name = "journal",
    description = "Look into the journal: its partitions, its records, what a request did.",
    subcommands = {
      JournalServeCommand.class,
      JournalCommand.Records.class,
      JournalCommand.Tail.class,
      JournalCommand.Operation.class,
      JournalChanges.class,
      JournalRepairCommand.class,
      JournalCommand.Grow.class,
      JournalMove.class,
      JournalPlaceCommand.class,
      JournalSpread.class,
      CommandLine.HelpCommand.class
    })
public final class JournalCommand extends ClientCommand {
  @Override
  protected int run(RestClient api, Output out) {
    JsonNode answer = api.get("/v1/journal");
    if (connection.json) {
      out.json(answer);
    } else {
      ArrayNode partitions = (ArrayNode) answer.path("partitions");
      if (answer.has("audit")) {
        partitions.add(answer.get("audit"));
      }
      out.objects(partitions);
    }
    return ExitCodes.OK;
  }

  @Command(
      name = "grow",
      description =
          "Let a cluster have more data partitions; returns when new collections get shards in"
              + " them. They never become fewer.")
  static final class Grow extends ClientCommand {
    private static final long LOOK_MS = 200;

    @Parameters(paramLabel = "N", description = "How many there are to be in all.")
    int partitions;

    @Option(
        names = "--wait",
        defaultValue = "60",
        paramLabel = "SECONDS",
        description =
            "How long to wait; their creation continues after that. Default: ${DEFAULT-VALUE}.")
    long waitSeconds = 60;

    @Override
    protected int run(RestClient api, Output out) throws InterruptedException {
      JsonNode now =
          api.send(
                  RestClient.Call.of("PUT", "/v1/journal")
                      .body(RestClient.object().put("data_partitions", partitions)))
              .body();
      long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
      while (now.path("data_partitions").asInt() < partitions) {
        if (System.nanoTime() - until > 0) {
          System.err.printf(
              "vecraft: %s of %d data partitions are open; the journal's nodes and a control"
                  + " process are needed%n",
              now.path("data_partitions").asText(), partitions);
          return ExitCodes.UNAVAILABLE;
        }
        Thread.sleep(LOOK_MS);
        now = api.get("/v1/journal");
      }
      if (connection.json) {
        out.json(RestClient.object().put("data_partitions", now.path("data_partitions").asInt()));
      } else {
        out.line("%s data partitions are open.", now.path("data_partitions").asText());
      }
      return ExitCodes.OK;
    }
  }

  @Command(name = "records", description = "Show records of one partition.")
  static final class Records extends ClientCommand {
    @Parameters(paramLabel = "PARTITION", description = "Its id.")
    int partition;

    @Option(names = "--from", paramLabel = "OFFSET", description = "The first one to show.")
    Optional<Long> from = Optional.empty();

    @Option(
        names = "--limit",
        defaultValue = "20",
        paramLabel = "N",
        description = "At most so many. Default: ${DEFAULT-VALUE}.")
    int limit = 20;

    @Override
    protected int run(RestClient api, Output out) {
      StringBuilder path =
          new StringBuilder("/v1/journal/" + partition + "/records?limit=" + limit);
      from.ifPresent(offset -> path.append("&from=").append(offset));
      JsonNode answer = api.get(path.toString());
      if (connection.json) {
        out.json(answer);
      } else {
        List<List<String>> rows = new ArrayList<>();
        answer.path("records").forEach(record -> rows.add(row(record)));
        out.table(List.of("OFFSET", "STAMP", "TIME", "BY", "REQUEST", "OPERATIONS"), rows);
      }
      long next = answer.path("next_offset").asLong();
      long last = answer.path("last_offset").asLong();
      if (next > 0 && next <= last) {
        new Output(commandLine().getErr())
            .line(
                "warning: the partition has records up to %d; continue with --from %d", last, next);
      }
      return ExitCodes.OK;
    }

    private static List<String> row(JsonNode record) {
      String stamp = record.path("hlc").asText(record.path("stamp").asText());
      List<String> operations = new ArrayList<>();
      for (JsonNode operation : record.path("operations")) {
        operations.add(
            (operation.path("kind").asText()
                    + " "
                    + operation.path("collection").asText()
                    + (operation.has("id") ? "/" + operation.path("id").asText() : ""))
                .strip());
      }
      return List.of(
          record.path("offset").asText(),
          stamp,
          TextFormatter.time(stamp),
          record.path("principal").asText(),
          record.path("request_id").asText(),
          Output.brief(String.join(", ", operations), 80));
    }
  }

  @Command(
      name = "tail",
      description = "Follow the records of all partitions in their order, until interrupted.")
  static final class Tail extends RecordsCommand {
    @Option(names = "--collection", paramLabel = "NAME", description = "Only this collection's.")
    Optional<String> collection = Optional.empty();

    @Option(
        names = "--from",
        paramLabel = "MOMENT",
        description = "Start at this moment. " + Moments.HELP)
    Optional<String> from = Optional.empty();

    @Option(names = "--limit", paramLabel = "N", description = "Stop after so many.")
    Optional<Long> limit = Optional.empty();

    @Override
    protected int run(RestClient api, Output out) throws IOException {
      List<String> query = new ArrayList<>();
      collection.ifPresent(name -> query.add("collection=" + RestClient.encode(name)));
      from.ifPresent(stamp -> query.add("from=" + RestClient.encode(stamp)));
      String path = "/v1/journal/tail" + (query.isEmpty() ? "" : "?" + String.join("&", query));
      long left = limit.orElse(Long.MAX_VALUE);
      try (BufferedReader events =
          new BufferedReader(new InputStreamReader(api.stream(path), StandardCharsets.UTF_8))) {
        StringBuilder data = new StringBuilder();
        for (String line = events.readLine(); line != null && left > 0; line = events.readLine()) {
          if (line.startsWith("data:")) {
            data.append(line.substring("data:".length()).strip());
          } else if (line.isEmpty() && !data.isEmpty()) {
            out.line(compact(data.toString()));
            data.setLength(0);
            left--;
          }
        }
      }
      return ExitCodes.OK;
    }

    private static String compact(String json) throws JsonProcessingException {
      return RestClient.JSON.readTree(json).toString();
    }
  }

  @Command(
      name = "operation",
      description = "Show what a request wrote and which replicas have it, and what it read.")
  static final class Operation extends ClientCommand {
    @Parameters(paramLabel = "REQUEST", description = "The request's id.")
    String requestId = "";

    @Override
    protected int run(RestClient api, Output out) throws IOException {
      // As the end of a path these two would be taken for steps in it.
      JsonNode answer =
          requestId.equals(".") || requestId.equals("..")
              ? api.post("/v1/operations/get", RestClient.object().put("request_id", requestId))
              : api.get("/v1/operations/" + RestClient.encode(requestId));
      if (answer.path("reads_incomplete").asBoolean()) {
        new Output(commandLine().getErr())
            .line(
                "warning: the request may have more reads: see `vecraft audit query --request-id`");
      }
      if (connection.json) {
        out.line(EventText.json(answer));
        return ExitCodes.OK;
      }
      out.line("request    %s", answer.path("request_id").asText(requestId));
      out.line("by         %s", answer.path("principal").asText());
      if (!answer.path("operations").isEmpty()) {
        out.line("");
        out.objects(answer.path("operations"));
      }
      for (JsonNode read : answer.path("reads")) {
        out.line("");
        EventText.printRead(read, out);
      }
      return ExitCodes.OK;
    }
  }
}
