package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.cost.QdrantBench;
import io.vecraft.bench.driver.Rounds;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Measures what Qdrant's API adds to a search. */
@Command(
    name = "qdrant",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measure the processor time of a search through Qdrant's API and of the same native search,"
            + " over REST and gRPC, on one server.")
final class BenchQdrantCommand implements Callable<Integer> {
  @Mixin RoundsOptions options = new RoundsOptions();
  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    Rounds.Plan plan = Harnesses.plan(options);
    try (Harness harness = Harnesses.open(report)) {
      QdrantBench.run(harness, plan);
      return report.save(harness.finish());
    }
  }
}
