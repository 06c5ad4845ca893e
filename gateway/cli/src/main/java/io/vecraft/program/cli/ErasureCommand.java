package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.journal.catalog.Findings;
import io.vecraft.program.cli.archive.ErasedArchive;
import io.vecraft.program.cli.archive.SnapshotCommand;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.rest.RestClient;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The erasures of a database. */
@Command(
    name = "erasure",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "List, follow and verify erasures.",
    subcommands = {
      ErasureCommand.ListAll.class,
      ErasureCommand.Show.class,
      ErasureCommand.Wait.class,
      ErasureCommand.Verify.class,
      CommandLine.HelpCommand.class
    })
final class ErasureCommand implements Runnable {

  static final String PATH = "/v1/erasures";

  private static final Duration POLL = Duration.ofMillis(500);

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  @Command(name = "list", description = "List the erasures, the newest first.")
  static final class ListAll extends ClientCommand {
    @Override
    protected int run(RestClient api, Output out) {
      ObjectNode answer = RestClient.object();
      ArrayNode all = answer.putArray("erasures");
      String query = "";
      do {
        JsonNode page = api.get(PATH + query);
        page.path("erasures").forEach(all::add);
        query =
            page.has("cursor") ? "?cursor=" + RestClient.encode(page.path("cursor").asText()) : "";
      } while (!query.isEmpty());
      if (connection.json) {
        out.json(answer);
      } else if (all.isEmpty()) {
        out.line("There is no erasure that this caller may see.");
      } else {
        table(
            all,
            out,
            "id",
            "state",
            "created",
            "collection",
            "scope",
            "tenant",
            "records",
            "reason");
      }
      return ExitCodes.OK;
    }
  }

  /** A command about one erasure. */
  abstract static class OfOne extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "Of the erasure.")
    String id = "";
  }

  @Command(
      name = "show",
      description = "Show which places are clean, and what the others wait for.")
  static final class Show extends OfOne {
    @Override
    protected int run(RestClient api, Output out) {
      print(api.get(path(id)), out, connection.json);
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "wait",
      description = "Wait until an erasure is done. Ends with 1 if it is blocked.")
  static final class Wait extends OfOne {
    @Override
    protected int run(RestClient api, Output out) throws InterruptedException {
      return await(api, id, commandLine(), connection.json);
    }
  }

  @Command(
      name = "verify",
      description =
          "Inspect every place again. Ends with 1, and names it, if something holds contents or cannot be inspected.")
  static final class Verify extends OfOne {
    @ArgGroup(
        exclusive = false,
        heading = "%nInspect an archive or its copy instead, without a server:%n")
    SnapshotCommand.@Nullable ArchiveSource source;

    @Override
    protected RestClient open() {
      return connection.open(Duration.ofMinutes(2));
    }

    @Override
    protected int run(RestClient api, Output out) {
      if (source != null) {
        return ErasedArchive.verify(source, id, commandLine(), connection.json);
      }
      JsonNode erasure = api.get(path(id) + "/verify");
      while (firstUnclean(erasure)
          .filter(place -> text(place, "detail").endsWith(Findings.IN_PROGRESS))
          .isPresent()) {
        new Output(commandLine().getErr()).line("Still reading ...");
        erasure = api.get(path(id) + "/verify");
      }
      print(erasure, out, connection.json);
      return firstUnclean(erasure).isEmpty() ? ExitCodes.OK : ExitCodes.FAILURE;
    }
  }

  static int await(RestClient api, String id, CommandLine command, boolean json)
      throws InterruptedException {
    JsonNode erasure = api.get(path(id));
    Optional<JsonNode> shown = Optional.empty();
    while (erasure.path("state").asText().equals("running")) {
      if (!firstUnclean(erasure).equals(shown)) {
        shown = firstUnclean(erasure);
        shown.ifPresent(place ->
            new Output(command.getErr())
                .line(
                    "Waiting for %s%s: %s",
                    text(place, "place"),
                    place.has("until") ? " until " + text(place, "until") : "",
                    text(place, "detail")));
      }
      Thread.sleep(POLL);
      erasure = api.get(path(id));
    }
    print(erasure, new Output(command.getOut()), json);
    return erasure.path("state").asText().equals("done") ? ExitCodes.OK : ExitCodes.FAILURE;
  }

  private static Optional<JsonNode> firstUnclean(JsonNode erasure) {
    return erasure
        .path("places")
        .valueStream()
        .filter(place -> !text(place, "state").equals("clean"))
        .findFirst();
  }

  private static void print(JsonNode erasure, Output out, boolean json) {
    if (json) {
      out.json(erasure);
      return;
    }
    out.line(
        "Erasure %s of %s is %s.", text(erasure, "id"), target(erasure), text(erasure, "state"));
    table(erasure.path("places"), out, "place", "state", "until", "detail");
    outside(erasure, out);
  }

  /** What an erasure or its preview covers, as a phrase. */
  static String target(JsonNode erasure) {
    String records = TextFormatter.records(erasure.path("records").asLong());
    String collection = text(erasure, "collection");
    String tenant = text(erasure, "tenant");
    return switch (text(erasure, "scope")) {
      case "collection" ->
          "the whole collection %s (id %s, %s)"
              .formatted(collection, text(erasure, "collection_id"), records);
      case "tenant" -> "the whole tenant %s in %s (%s)".formatted(tenant, collection, records);
      default -> {
        String place = (tenant.isEmpty() ? "" : " of tenant " + tenant) + " in " + collection;
        // The count leaves out deleted records, whose versions are erased all the same.
        yield erasure.path("records").asLong() == 0
            ? "the chosen records" + place + " (none is present)"
            : records + place;
      }
    };
  }

  static void outside(JsonNode erasure, Output out) {
    erasure
        .path("outside")
        .forEach(copy -> out.line("Out of reach: %s.", TerminalText.flat(copy.asText())));
  }

  private static void table(JsonNode rows, Output out, String... fields) {
    out.table(
        Stream.of(fields).map(field -> field.toUpperCase(Locale.ROOT)).toList(),
        rows.valueStream()
            .map(row -> Stream.of(fields).map(field -> text(row, field)).toList())
            .toList());
  }

  private static String text(JsonNode node, String field) {
    return TerminalText.flat(node.path(field).asText());
  }

  private static String path(String id) {
    return PATH + "/" + RestClient.encode(id);
  }
}
