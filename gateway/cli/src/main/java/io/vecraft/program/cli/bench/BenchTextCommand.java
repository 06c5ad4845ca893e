package io.vecraft.program.cli.bench;

import io.vecraft.bench.TextBench;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.failure.UsageException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Compares the text index with plain Lucene. */
@Command(
    name = "text",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Compare the text index of a shard with plain Lucene, on generated documents.")
final class BenchTextCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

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

  @Option(names = "--json", paramLabel = "FILE", description = "Write all figures to a file.")
  Optional<Path> json = Optional.empty();

  @Option(
      names = "--work",
      paramLabel = "DIR",
      description = "Where to write meanwhile. Default: .vecraft/bench.")
  Optional<Path> work = Optional.empty();

  @Override
  public Integer call() throws Exception {
    if (documents < 1_000 || documents > 10_000_000) {
      throw new UsageException("--documents must be 1,000 to 10,000,000, not " + documents);
    }
    if (queries < 1) {
      throw new UsageException("--queries must be at least 1, not " + queries);
    }
    var report =
        TextBench.run(
            new TextBench.Plan(documents, queries, seed),
            work.orElseGet(BenchCommand::usualWork),
            BenchCommand.screen(spec));
    BenchCommand.save(report, json);
    return ExitCodes.OK;
  }
}
