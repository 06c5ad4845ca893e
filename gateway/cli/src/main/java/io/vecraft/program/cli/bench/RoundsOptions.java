package io.vecraft.program.cli.bench;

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
}
