package io.vecraft.program.cli.bench;

import java.util.List;
import picocli.CommandLine.Option;

/** How often the databases of a comparison are measured. */
final class LineupOptions {
  @Option(
      names = "--rounds",
      defaultValue = "1",
      paramLabel = "N",
      description = "The figures are their medians. Default: ${DEFAULT-VALUE}.")
  int rounds = 1;

  @Option(
      names = "--once",
      split = ",",
      paramLabel = "NAME",
      description = "Peers that take part in the first round only, separated by commas.")
  List<String> once = List.of();
}
