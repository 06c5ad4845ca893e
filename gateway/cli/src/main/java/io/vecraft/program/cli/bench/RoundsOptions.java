package io.vecraft.program.cli.bench;

import io.vecraft.bench.RoundsPlan;
import io.vecraft.program.failure.UsageException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of the commands that compare several ways to search on one server. */
final class RoundsOptions {
  @Option(
      names = "--vectors",
      defaultValue = "20000",
      paramLabel = "N",
      description = "100 to 200,000. Default: ${DEFAULT-VALUE}.")
  int vectors = 20_000;

  @Option(
      names = "--dimension",
      defaultValue = "384",
      paramLabel = "N",
      description = "2 to 1,024. Default: ${DEFAULT-VALUE}.")
  int dimension = 384;

  @Option(
      names = "--seconds",
      defaultValue = "90",
      paramLabel = "N",
      description =
          "Of the rounds that count, 1 to 3,600; half as many warm the server up before them."
              + " Default: ${DEFAULT-VALUE}.")
  int seconds = 90;

  @Option(
      names = "--seed",
      defaultValue = "1",
      paramLabel = "N",
      description = "Of the vectors and the order of cases. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Option(names = "--json", paramLabel = "FILE", description = "Write all figures to a file.")
  Optional<Path> json = Optional.empty();

  @Option(
      names = "--work",
      paramLabel = "DIR",
      description = "Where to write meanwhile. Default: .vecraft/bench.")
  Optional<Path> work = Optional.empty();

  RoundsPlan plan() {
    require("--vectors", vectors, 100, 200_000);
    require("--dimension", dimension, 2, 1_024);
    require("--seconds", seconds, 1, 3_600);
    return new RoundsPlan(vectors, dimension, seconds, seed);
  }

  Path work() {
    return work.orElseGet(BenchCommand::usualWork);
  }

  private static void require(String option, int value, int least, int most) {
    if (value < least || value > most) {
      throw new UsageException("%s %d is not in %d..%d".formatted(option, value, least, most));
    }
  }
}
