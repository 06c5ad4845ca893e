package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.data.EmbeddingSets;
import io.vecraft.bench.python.LiveBench;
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

/** Measures filters and changing data. */
@Command(
    name = "live",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measure the processor time and recall of filters and changing data, beside qdrant-edge-py"
            + " and PostgreSQL with pgvector, and alone on 500,000 generated vectors. It needs Linux and Python.")
final class BenchLiveCommand implements Callable<Integer> {
  private static final int VECTORS = 50_000;
  private static final int QUICK_VECTORS = 1_500;
  private static final int QUERIES = 100;
  private static final int DIMENSION = 384;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "SYSTEM",
      description = "Of vecraft, qdrant-edge-py and pgvector, separated by commas; all by default.")
  List<String> only = List.of();

  @Option(
      names = "--embeddings",
      paramLabel = "FILE",
      description =
          "Take 50,000 vectors and 100 queries from this .npy file. Default: embed sentences of the"
              + " JDK's documentation.")
  Optional<Path> embeddings = Optional.empty();

  @Option(
      names = "--postgres",
      paramLabel = "URL",
      description =
          "A database on this machine that has the extension vector. The bench creates a table"
              + " with a random name there, and drops it.")
  Optional<String> postgres = Optional.empty();

  @Option(names = "--quick", description = "Only see that it works: the figures are worth nothing.")
  boolean quick;

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    Harnesses.requireKnown("--only", only, LiveBench.SYSTEMS);
    if (!Files.isDirectory(Path.of("/proc/self/task"))) {
      throw new UsageException("this measurement needs Linux");
    }
    try (Harness harness = Harnesses.open(report)) {
      int vectors = quick ? QUICK_VECTORS : VECTORS;
      harness.put("quick", quick).put("vectors", vectors);
      Path data = EmbeddingSets.one(harness, embeddings, vectors, QUERIES, DIMENSION);
      new LiveBench(harness, data, quick ? 0 : 3)
          .run(only.isEmpty() ? LiveBench.SYSTEMS : only, postgres);
      return report.save(harness.finish());
    }
  }
}
