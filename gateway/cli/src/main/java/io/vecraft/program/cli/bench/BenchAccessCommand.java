package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.cost.AccessBench;
import io.vecraft.bench.driver.Rounds;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Measures what credentials and the audit log cost. */
@Command(
    name = "access",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measure the processor time of a search without a credential, with a key, a session token and"
            + " a signed token, and with auditing of reads, on one server.")
final class BenchAccessCommand implements Callable<Integer> {
  @Mixin RoundsOptions options = new RoundsOptions();
  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    Rounds.Plan plan = Harnesses.plan(options);
    try (Harness harness = Harnesses.open(report)) {
      AccessBench.run(harness, plan, BenchAccessServer.class);
      return report.save(harness.finish());
    }
  }
}
