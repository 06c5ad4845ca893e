package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.large.LargeGrowth;
import io.vecraft.bench.large.LargeImport;
import io.vecraft.bench.large.LargeRestore;
import io.vecraft.bench.large.LargeRun;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Imports many vectors and measures what comes of it. */
@Command(
    name = "million",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Import a million generated vectors into servers of this command's own: measures the import,",
      "restarts and memory, and imports again after kill -9 in the midst."
    })
final class BenchMillionCommand implements Callable<Integer> {
  @Option(
      names = "--vectors",
      defaultValue = "1000000",
      paramLabel = "N",
      description = "At least 10,000. Default: ${DEFAULT-VALUE}.")
  int vectors = 1_000_000;

  @Option(
      names = "--dimension",
      defaultValue = "128",
      paramLabel = "N",
      description = "Default: ${DEFAULT-VALUE}.")
  int dimension = 128;

  @Option(
      names = "--seed",
      defaultValue = "1",
      paramLabel = "N",
      description = "Of the vectors and of the moment of the kill. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Option(
      names = "--restore",
      description = "Measure the restore from an archive instead, and the import before it.")
  boolean restore;

  @Option(
      names = "--growth",
      description =
          "Measure search and memory at a hundredth, a tenth and all of the vectors instead.")
  boolean growth;

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    ReportOptions.requireWithin("--vectors", vectors, 10_000, Integer.MAX_VALUE);
    ReportOptions.requireWithin("--dimension", dimension, 2, Integer.MAX_VALUE);
    if (restore && growth) {
      throw new UsageException("--restore and --growth are separate measurements; choose one");
    }
    try (Harness harness = Harnesses.open(report)) {
      var run = new LargeRun(harness, vectors, dimension, seed);
      if (restore) {
        LargeRestore.run(run);
      } else if (growth) {
        new LargeGrowth(run).run();
      } else {
        new LargeImport(run).run();
      }
      return report.save(harness.finish());
    }
  }
}
