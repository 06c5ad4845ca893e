package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.rest.RestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** What the commands that erase share: they show what would be erased, ask, and erase it. */
final class EraseOptions {

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "Kept for ever with the erasure, such as the number of a ticket.")
  Optional<String> reason = Optional.empty();

  @Option(names = "--yes", description = "Do not ask.")
  boolean yes;

  @Option(names = "--dry-run", description = "Only show what would be erased.")
  boolean dryRun;

  @Option(names = "--wait", description = "Wait until no file holds the contents.")
  boolean waits;

  int erase(RestClient api, ObjectNode body, CommandLine command, boolean json)
      throws IOException, InterruptedException {
    var out = new Output(command.getOut());
    var notes = new Output(command.getErr());
    reason.ifPresent(text -> body.put("reason", text));
    JsonNode preview = api.post(ErasureCommand.PATH + "/preview", body);
    if (dryRun && json) {
      out.json(preview);
    } else {
      describe(preview, dryRun ? out : notes);
    }
    if (dryRun) {
      return ExitCodes.OK;
    }
    if (!yes && !isConfirmed(notes)) {
      notes.line("Nothing was erased. To erase without a question, add --yes.");
      return ExitCodes.FAILURE;
    }
    // By now the name may stand for another collection, and the filter match other records.
    body.set("collection_id", preview.path("collection_id"));
    body.set("ids_hash", preview.path("ids_hash"));
    JsonNode erasure = api.post(ErasureCommand.PATH, body);
    String id = erasure.path("id").asText();
    (json ? notes : out).line("Erasure %s hides %s.", id, ErasureCommand.target(erasure));
    if (waits) {
      return ErasureCommand.await(api, id, command, json);
    }
    if (json) {
      out.json(erasure);
    } else {
      out.line("The files are cleaned later. To wait for that: vecraft erasure wait %s", id);
    }
    return ExitCodes.OK;
  }

  private static void describe(JsonNode preview, Output out) {
    out.line("This erases %s, with all earlier versions.", ErasureCommand.target(preview));
    preview.path("ids").forEach(id -> out.line("  " + TerminalText.flat(id.asText())));
    if (!preview.path("ids").isEmpty()
        && preview.path("records").asLong() > preview.path("ids").size()) {
      out.line("  ...");
    }
    out.line("No undo, time travel or snapshot brings them back.");
    out.line("Ids, the names of tenants, the definition of the collection and the reason stay.");
    if (!preview.path("archived").asBoolean()) {
      out.line(
          "There is no archive, so the older journal records of all collections go too: their history before the time-travel window, and the second copy of their data.");
    }
    ErasureCommand.outside(preview, out);
  }

  private static boolean isConfirmed(Output notes) throws IOException {
    notes.line("Type \"erase\" to continue:");
    String answer =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    return answer != null && answer.strip().equalsIgnoreCase("erase");
  }
}
