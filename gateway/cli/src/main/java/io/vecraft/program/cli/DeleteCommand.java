package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.RecordCalls;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes records by their ids or by a filter. */
@Command(name = "delete", description = "Delete records by their ids or by a filter.")
final class DeleteCommand extends RecordsCommand {
  @Parameters(index = "0", paramLabel = "COLLECTION", description = "Where they are.")
  String collection = "";

  @Parameters(index = "1..*", arity = "0..*", paramLabel = "ID", description = "Their ids.")
  List<String> ids = List.of();

  @Option(
      names = "--filter",
      paramLabel = "FILTER",
      description = "All records that match now and do not change during the call.")
  Optional<String> filter = Optional.empty();

  @Option(
      names = "--if-version",
      paramLabel = "VERSION",
      description = "Only if this is its version; with one id.")
  Optional<String> ifVersion = Optional.empty();

  @Override
  protected int run(RestClient api, Output out) {
    if (ids.isEmpty() == filter.isEmpty()) {
      throw new UsageException("give ids or --filter, one of the two");
    }
    if (ifVersion.isPresent() && ids.size() != 1) {
      throw new UsageException("--if-version needs exactly one id");
    }
    JsonNode answer = ids.size() == 1 ? one(api) : several(api);
    if (connection.json) {
      out.json(answer);
    }
    requireAllDeleted(answer);
    if (connection.json) {
      return ExitCodes.OK;
    }
    if (answer.has("deleted")) {
      out.line(
          "Deleted %s; skipped %,d that changed during the call.",
          TextFormatter.records(answer.path("deleted").asLong()), answer.path("skipped").asLong());
    } else {
      out.line(
          "Deleted: %s",
          ids.size() == 1 ? TerminalText.printable(ids.getFirst()) : ids.size() + " records");
    }
    return ExitCodes.OK;
  }

  /** The answer to several ids has the status 200 even if a shard has not answered. */
  private static void requireAllDeleted(JsonNode answer) {
    List<String> left =
        answer
            .path("results")
            .valueStream()
            .filter(result -> !result.path("outcome").asText().equals("deleted"))
            .map(result -> result.path("id").asText())
            .toList();
    if (!left.isEmpty()) {
      String message =
          "%,d of the records may not be deleted, such as %s; repeat the command"
              .formatted(left.size(), TerminalText.printable(left.getFirst()));
      throw new ApiException(
          503, "outcome_unknown", message, "", answer.path("request_id").asText());
    }
  }

  private JsonNode one(RestClient api) {
    return api.send(RecordCalls.delete(collection, ids.getFirst(), ifVersion)).body();
  }

  private JsonNode several(RestClient api) {
    ObjectNode body = RestClient.object();
    if (filter.isPresent()) {
      body.set("filters", SearchCommand.filter(filter.get()));
    } else {
      ArrayNode list = body.putArray("ids");
      ids.forEach(list::add);
    }
    return api.post(RestClient.path(collection) + "/vectors/delete", body);
  }
}
