package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.cluster.ClusterBench;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.EmbeddingSets;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures what requests cost in each topology. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measure the processor time, rate and latency of searches, strong searches and writes on a"
            + " single server, compact clusters, separate roles and OpenSearch. It needs Linux and"
            + " etcd.")
final class BenchClusterCommand implements Callable<Integer> {
  private static final int VECTORS = 20_000;
  private static final int QUERIES = 2_000;
  private static final int QUICK_DIVISOR = 40;
  private static final int DIMENSION = 384;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "SYSTEM",
      description =
          "Of single, compact-1, compact-3, separate, query-in-gateway and opensearch, separated"
              + " by commas; all by default.")
  List<String> only = List.of();

  @Option(
      names = "--embeddings",
      paramLabel = "FILE",
      description =
          "Take 20,000 vectors and 2,000 queries from this .npy file. Default: embed sentences of"
              + " the JDK's documentation.")
  Optional<Path> embeddings = Optional.empty();

  @Option(
      names = "--opensearch",
      paramLabel = "DIR",
      description = "An installation of OpenSearch with the plugin opensearch-knn, and no other.")
  Optional<Path> openSearch = Optional.empty();

  @Option(
      names = "--warm-up-s",
      defaultValue = "300",
      paramLabel = "SECONDS",
      description =
          "How long each kind of request may run until the compilers rest. Default:"
              + " ${DEFAULT-VALUE}.")
  int warmUpSeconds;

  @Option(names = "--quick", description = "Only see that it works: the figures are worth nothing.")
  boolean quick;

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    Harnesses.requireKnown("--only", only, ClusterBench.SYSTEMS);
    ReportOptions.requireWithin("--warm-up-s", warmUpSeconds, 0, 3_600);
    if (!Files.isDirectory(Path.of("/proc/self/task"))) {
      throw new UsageException("this measurement needs Linux");
    }
    if (openSearch
        .filter(home -> !Files.isExecutable(home.resolve("bin/opensearch")))
        .isPresent()) {
      throw new UsageException("--opensearch: " + openSearch.get() + " has no bin/opensearch");
    }
    var plan =
        new ClusterBench.Plan(
            only.isEmpty() ? ClusterBench.SYSTEMS : only,
            quick ? Duration.ofMillis(300) : Duration.ofSeconds(15),
            Duration.ofSeconds(quick ? 0 : warmUpSeconds),
            openSearch);
    int divisor = quick ? QUICK_DIVISOR : 1;
    try (Harness harness = Harnesses.open(report)) {
      harness.put("quick", quick).put("warm_up_s_max", plan.warmUpMax().toSeconds());
      Path data =
          EmbeddingSets.one(harness, embeddings, VECTORS / divisor, QUERIES / divisor, DIMENSION);
      new ClusterBench(harness, plan, DataSet.load(data)).run();
      return report.save(harness.finish());
    }
  }
}
