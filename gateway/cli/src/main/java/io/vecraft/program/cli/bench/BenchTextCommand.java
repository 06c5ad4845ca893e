package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.text.TextBench;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the text index with plain Lucene. */
@Command(
    name = "text",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Compare the text index of a shard with plain Lucene, on generated documents.")
final class BenchTextCommand implements Callable<Integer> {
  @Option(
      names = "--documents",
      defaultValue = "100000",
      paramLabel = "N",
      description = "Of 80 words on average, 1,000 to 10,000,000. Default: ${DEFAULT-VALUE}.")
  int documents = 100_000;

  @Option(
      names = "--queries",
      defaultValue = "2000",
      paramLabel = "N",
      description = "For each row of the result. Default: ${DEFAULT-VALUE}.")
  int queries = 2_000;

  @Option(
      names = "--seed",
      defaultValue = "1",
      paramLabel = "N",
      description = "Of the documents and queries. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    ReportOptions.requireWithin("--documents", documents, 1_000, 10_000_000);
    ReportOptions.requireWithin("--queries", queries, 1, Integer.MAX_VALUE);
    try (Harness harness = Harnesses.open(report)) {
      TextBench.run(harness, new TextBench.Plan(documents, queries, seed));
      return report.save(harness.finish());
    }
  }
}
