package io.vecraft.program.cli.archive;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.journal.archive.store.ArchiveKeys;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands for the keys of an encrypted archive. */
final class ArchiveKeyCommands {

  private ArchiveKeyCommands() {}

  @Command(
      name = "keygen",
      mixinStandardHelpOptions = true,
      description = {
        "Add a new first key to a key file, or create the file.",
        "A server with that --archive-key-file encrypts with the first key, and decrypts with all."
      })
  static final class Keygen implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "FILE", description = "The key file.")
    Path file = Path.of("");

    @Override
    public Integer call() {
      List<String> ids;
      try {
        ids = ArchiveKeys.generate(file).ids();
      } catch (IOException e) {
        throw new UsageException("the key file %s cannot be written: %s".formatted(file, e));
      }
      var out = new Output(spec.commandLine().getOut());
      out.line(
          "Added key %s to %s. Keep a copy of the file on another machine: no restore works without it.",
          ids.getFirst(), file);
      if (ids.size() > 1) {
        out.line("The other keys are needed until 'vecraft archive rekey' has ended.");
      }
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "rekey",
      sortOptions = false,
      description = {
        "Encrypt all objects of the server's archive with its first key, and wait for that.",
        "It also encrypts an archive that was plain. The server continues if this command is interrupted."
      })
  static final class Rekey extends ClientCommand {
    @Override
    protected int run(RestClient api, Output out) {
      RestClient.Call call = RestClient.Call.of("POST", "/v1/archive/rekey");
      JsonNode answer = api.send(call).body();
      while (!answer.path("done").asBoolean()) {
        new Output(commandLine().getErr())
            .line("%d objects so far ...", answer.path("objects").asLong());
        answer = api.send(call).body();
      }
      if (connection.json) {
        out.json(answer);
      } else {
        out.line(
            "All %d objects of this database are encrypted with key %s.",
            answer.path("objects").asLong(), answer.path("key").asText());
        answer
            .path("other_databases")
            .forEach(id ->
                out.line(
                    "The archive also has database %s, which may need the other keys.",
                    id.asText()));
      }
      return ExitCodes.OK;
    }
  }
}
