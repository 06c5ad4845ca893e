package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.consistency.Matrix;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the cells of the performance matrix. */
@Command(
    name = "matrix",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measure reads at each level by dimension, shards and lag of the replicas: the 20 cells of"
          + " the",
      "performance matrix, each with the figure that was expected there, and up to 50 shards."
    })
final class BenchMatrixCommand implements Callable<Integer> {
  @Option(
      names = "--divisor",
      defaultValue = "10",
      paramLabel = "N",
      description =
          "The matrix is of 1,000,000 x 128, 500,000 x 512 and 100,000 x 1536 vectors; here are so"
              + " many times fewer, 1 to 100. Default: ${DEFAULT-VALUE}.")
  int divisor = 10;

  @Option(
      names = "--seconds",
      defaultValue = "0",
      paramLabel = "S",
      description =
          "Read at the rates of the matrix (100, 50 and 20 reads/s) for so long in each row, a"
              + " quarter at each level, such as 60. Default: 0, one read at a time.")
  int seconds;

  @Option(
      names = "--shards",
      defaultValue = "1,3,5,10,20,50",
      split = ",",
      paramLabel = "N",
      description = "The rows of the table by shards. Default: ${DEFAULT-VALUE}.")
  List<Integer> shards = new ArrayList<>();

  @Option(
      names = "--keep",
      paramLabel = "DIR",
      description = "Keep the collections here, so that a later run need not store them again.")
  Optional<Path> keep = Optional.empty();

  @Option(
      names = "--seed",
      defaultValue = "1",
      paramLabel = "N",
      description = "Of the vectors. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Option(names = "--quick", description = "Only see that it works: the figures are worth nothing.")
  boolean quick;

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    ReportOptions.requireWithin("--divisor", divisor, 1, 100);
    ReportOptions.requireWithin("--seconds", seconds, 0, 3_600);
    shards.forEach(count -> ReportOptions.requireWithin("--shards", count, 1, 50));
    try (Harness harness = Harnesses.open(report)) {
      var plan = new Matrix.Plan(divisor, Duration.ofSeconds(seconds), shards, keep, seed, quick);
      new Matrix(harness, Harnesses::startServer, plan).run();
      return report.save(harness.finish());
    }
  }
}
