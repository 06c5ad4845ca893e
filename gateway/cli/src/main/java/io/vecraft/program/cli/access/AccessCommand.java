package io.vecraft.program.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Keep roles, users and groups in one file; check what is allowed. */
@Command(
    name = "access",
    mixinStandardHelpOptions = true,
    description = "Keep roles, users and groups in one file; check what is allowed.",
    subcommands = {
      AccessCommand.Apply.class,
      AccessCommand.Export.class,
      AccessCheckCommand.class,
      CommandLine.HelpCommand.class
    })
public final class AccessCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  @Command(
      name = "apply",
      description =
          "Make roles, users and groups equal to a file; what it does not list is deleted.")
  static final class Apply extends AccessCall {
    @Parameters(
        paramLabel = "FILE",
        description = "JSON, as export prints it; - for standard input.")
    Path file = Path.of("-");

    @Option(names = "--dry-run", description = "Only check the file, and show the difference.")
    boolean dryRun;

    @Override
    protected int run(RestClient api, Output out) throws IOException {

      byte[] document =
          file.toString().equals("-") ? System.in.readAllBytes() : Files.readAllBytes(file);
      JsonNode answer =
          api.send(RestClient.Call.of("PUT", "/v1/access?dry_run=" + dryRun).bytes(document))
              .body();
      int status = table(out, answer, "changes", "No changes.", "action", "kind", "name", "fields");
      if (dryRun && !connection.json && !answer.path("changes").isEmpty()) {
        out.line("Nothing was changed (--dry-run).");
      }
      return status;
    }
  }

  @Command(
      name = "export",
      description = "Print the roles, users and groups that no Kubernetes resource manages.")
  static final class Export extends AccessCall {

    @Override
    protected int run(RestClient api, Output out) {

      out.json(api.get("/v1/access"));
      return ExitCodes.OK;
    }
  }
}
