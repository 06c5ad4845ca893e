package io.vecraft.program.cli.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.large.LargeComparison;
import io.vecraft.bench.large.LargeGrowth;
import io.vecraft.bench.large.LargeLoad;
import io.vecraft.bench.large.LargeRestore;
import io.vecraft.bench.large.LargeRun;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
      "Load generated vectors into a server that this command starts, and measure the load, memory,",
      "disk, searches and a restart after kill -9. Exit with 1 if a record is lost.",
      "With --embeddings, compare loading and searching with other systems instead."
    })
final class BenchMillionCommand implements Callable<Integer> {
  private static final String NO_PEERS = "none";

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
      description = "Of the vectors. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Option(
      names = "--cluster",
      description = "Load a compact cluster of three processes, with two replicas.")
  boolean cluster;

  @Option(names = "--searches", description = "Search twice a second during the load.")
  boolean searches;

  @Option(
      names = "--faults",
      description =
          "Also kill the servers during a split. Then a single server deletes a tenth and compacts;"
              + " a cluster has an archive, rebuilds a lost node, and is restored.")
  boolean faults;

  @Option(
      names = "--server",
      paramLabel = "NAME=VALUE",
      description = "A setting of the servers, such as split-records=5000000; may be repeated.")
  Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--restore",
      description = "Measure the restore from an archive instead, and the import before it.")
  boolean restore;

  @Option(
      names = "--growth",
      description =
          "Measure search and memory at a hundredth, a tenth and all of the vectors instead.")
  boolean growth;

  @Option(
      names = "--embeddings",
      paramLabel = "FILE",
      description =
          "Take the vectors and 500 queries from this .npy file, and compare the processor time of"
              + " loading and searching them instead. It needs Linux and Python.")
  Optional<Path> embeddings = Optional.empty();

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "NAME",
      description =
          "Paths of other programs vecraft to measure too, separated by commas. With --embeddings"
              + " also hnswlib, qdrant-edge-py and lancedb, which are its default, or none.")
  List<String> peers = List.of();

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    ReportOptions.requireWithin("--vectors", vectors, 10_000, Integer.MAX_VALUE);
    ReportOptions.requireWithin("--dimension", dimension, 2, Integer.MAX_VALUE);
    if (restore && growth) {
      throw new UsageException("--restore and --growth are separate measurements; choose one");
    }
    if (!restore && !growth && embeddings.isEmpty()) {
      return load();
    }
    if (cluster || searches || faults || !settings.isEmpty()) {
      throw new UsageException(
          "--cluster, --searches, --faults and --server are not for --restore, --growth or"
              + " --embeddings");
    }
    if (embeddings.isPresent()) {
      return compare(embeddings.get());
    }
    if (!peers.isEmpty()) {
      throw new UsageException("--peers is not for --restore or --growth");
    }
    try (Harness harness = Harnesses.open(report)) {
      var run = new LargeRun(harness, vectors, dimension, seed);
      if (restore) {
        LargeRestore.run(run);
      } else {
        new LargeGrowth(run).run();
      }
      return report.save(harness.finish());
    }
  }

  private int load() throws IOException {
    for (String peer : peers) {
      if (!isProgram(peer)) {
        throw new UsageException(
            "without --embeddings, --peers must be paths of other programs vecraft, not " + peer);
      }
    }
    try (Harness harness = Harnesses.open(report)) {
      var plan = new LargeLoad.Plan(vectors, dimension, seed, cluster, searches, faults, settings);
      var load = new LargeLoad(harness, plan, this::saveSoFar);
      boolean complete = load.run(peers.stream().distinct().toList());
      int code = report.save(harness.finish());
      return complete ? code : ExitCodes.FAILURE;
    }
  }

  private void saveSoFar(JsonNode soFar) {
    try {
      var _ = report.save(soFar);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isProgram(String peer) {
    Path path = Path.of(peer);
    return peer.contains("/") && Files.isRegularFile(path) && Files.isExecutable(path);
  }

  private int compare(Path file) throws IOException {
    for (String other : List.of("--restore", "--growth", "--dimension")) {
      if (report.spec.commandLine().getParseResult().hasMatchedOption(other)) {
        throw new UsageException(other + " is for generated vectors, not for --embeddings");
      }
    }
    List<String> chosen = chosenPeers();
    if (!Files.isRegularFile(file)) {
      throw new UsageException("--embeddings: there is no file " + file);
    }
    if (!Files.isDirectory(Path.of("/proc/self/task"))) {
      throw new UsageException("this measurement needs Linux");
    }
    Path launcher = Path.of(System.getProperty("vecraft.launcher", "vecraft"));
    try (Harness harness = Harnesses.open(report)) {
      new LargeComparison(harness, file, vectors, seed).run(launcher, chosen);
      return report.save(harness.finish());
    }
  }

  private List<String> chosenPeers() {
    if (peers.equals(List.of(NO_PEERS))) {
      return List.of();
    }
    for (String peer : peers) {
      if (!isProgram(peer) && !LargeComparison.PEERS.contains(peer)) {
        throw new UsageException(
            "--peers must be some of %s and paths of other programs vecraft, or %s alone, not %s"
                .formatted(String.join(", ", LargeComparison.PEERS), NO_PEERS, peer));
      }
    }
    return peers.isEmpty() ? LargeComparison.PEERS : peers.stream().distinct().toList();
  }
}
