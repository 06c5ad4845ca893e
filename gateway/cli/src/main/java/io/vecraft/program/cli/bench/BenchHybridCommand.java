package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Lineup;
import io.vecraft.bench.python.HybridBench;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares text and hybrid queries with those of other embedded databases. */
@Command(
    name = "hybrid",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Time text and hybrid queries from Python beside other embedded databases, on generated"
            + " documents and vectors. Needs python3, and installs the peers with pip.")
final class BenchHybridCommand implements Callable<Integer> {
  @Option(
      names = "--documents",
      defaultValue = "100000",
      paramLabel = "N",
      description = "Of 80 words on average, 500 to 10,000,000. Default: ${DEFAULT-VALUE}.")
  int documents = 100_000;

  @Option(
      names = "--texts",
      paramLabel = "FILE",
      description =
          "A corpus.jsonl as in BEIR, whose first sentences replace the generated documents.")
  Optional<Path> texts = Optional.empty();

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
  List<String> peers = List.of();

  @Mixin LineupOptions turns = new LineupOptions();

  @Option(
      names = "--seed",
      defaultValue = "1",
      paramLabel = "N",
      description = "Of everything that is generated. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    ReportOptions.requireWithin("--documents", documents, 500, 10_000_000);
    ReportOptions.requireWithin("--dimension", dimension, 8, 4_096);
    ReportOptions.requireWithin("--queries", queries, 10, 100_000);
    if (texts.isPresent() && !Files.isRegularFile(texts.get())) {
      throw new UsageException("--texts: " + texts.get() + " is not a file");
    }
    Lineup lineup = Harnesses.lineup(turns.rounds, peers, turns.once, HybridBench.PEERS);
    try (Harness harness = Harnesses.open(report)) {
      List<String> chosen = lineup.among(HybridBench.PEERS);
      new HybridBench(documents, dimension, queries, chosen, seed).run(harness, lineup, texts);
      return report.save(harness.finish());
    }
  }
}
