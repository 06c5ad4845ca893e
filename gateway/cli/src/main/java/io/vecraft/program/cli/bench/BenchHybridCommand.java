package io.vecraft.program.cli.bench;

import io.vecraft.bench.HybridBench;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Compares text and hybrid queries with those of other embedded databases. */
@Command(
    name = "hybrid",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Time text and hybrid queries from Python beside other embedded databases, on generated"
            + " documents and vectors. Needs python3, and installs the peers with pip.")
final class BenchHybridCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--documents",
      defaultValue = "100000",
      paramLabel = "N",
      description = "Of 80 words on average, 500 to 10,000,000. Default: ${DEFAULT-VALUE}.")
  int documents = 100_000;

  @Option(
      names = "--dimension",
      defaultValue = "128",
      paramLabel = "N",
      description = "Of the vectors, 8 to 4,096. Default: ${DEFAULT-VALUE}.")
  int dimension = 128;

  @Option(
      names = "--queries",
      defaultValue = "1000",
      paramLabel = "N",
      description =
          "Timed of each kind, 10 to 100,000, after twice as many that warm up. Default:"
              + " ${DEFAULT-VALUE}.")
  int queries = 1_000;

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "NAME",
      description =
          "Of lancedb, zvec, qdrant-edge-py (BM25 of its text index) and qdrant-edge-py:sparse (BM25"
              + " as sparse vectors), separated by commas; all by default.")
  List<String> peers = HybridBench.PEERS;

  @Option(
      names = "--seed",
      defaultValue = "1",
      paramLabel = "N",
      description = "Of everything that is generated. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Option(names = "--json", paramLabel = "FILE", description = "Write all figures to a file.")
  Optional<Path> json = Optional.empty();

  @Option(
      names = "--work",
      paramLabel = "DIR",
      description = "Where to write meanwhile. Default: .vecraft/bench.")
  Optional<Path> work = Optional.empty();

  @Override
  public Integer call() throws IOException {
    requireWithin("--documents", documents, 500, 10_000_000);
    requireWithin("--dimension", dimension, 8, 4_096);
    requireWithin("--queries", queries, 10, 100_000);
    for (String peer : peers) {
      if (!HybridBench.PEERS.contains(peer)) {
        throw new UsageException(
            "--peers must be some of " + String.join(", ", HybridBench.PEERS) + ", not " + peer);
      }
    }
    var plan =
        new HybridBench.Plan(
            documents, dimension, queries, peers.stream().distinct().toList(), seed);
    var report =
        HybridBench.run(plan, work.orElseGet(BenchCommand::usualWork), BenchCommand.screen(spec));
    BenchCommand.save(report, json);
    return ExitCodes.OK;
  }

  private static void requireWithin(String option, int value, int least, int most) {
    if (value < least || value > most) {
      throw new UsageException(
          "%s must be %,d to %,d, not %,d".formatted(option, least, most, value));
    }
  }
}
