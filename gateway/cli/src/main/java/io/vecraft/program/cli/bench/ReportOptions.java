package io.vecraft.program.cli.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of every command that measures. */
final class ReportOptions {
  @Spec(Spec.Target.MIXEE)
  CommandSpec spec = CommandSpec.create();

  @Option(names = "--json", paramLabel = "FILE", description = "Write all figures to a file.")
  Optional<Path> json = Optional.empty();

  @Option(
      names = "--work",
      paramLabel = "DIR",
      description = "Where to write while measuring. Default: .vecraft/bench.")
  Optional<Path> work = Optional.empty();

  /** Writes the report to the file of {@code --json}, if there is one; returns the exit code. */
  int save(JsonNode report) throws IOException {
    if (json.isPresent()) {
      Files.write(
          json.get(), RestClient.JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(report));
    }
    return ExitCodes.OK;
  }

  static void requireWithin(String option, int value, int least, int most) {
    if (value < least || value > most) {
      String range = most == Integer.MAX_VALUE ? "at least %,d" : "%,d to %,d";
      throw new UsageException(
          "%s must be %s, not %,d".formatted(option, range.formatted(least, most), value));
    }
  }
}
