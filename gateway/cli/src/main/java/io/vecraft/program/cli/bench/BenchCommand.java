package io.vecraft.program.cli.bench;

import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Lineup;
import io.vecraft.bench.consistency.ConsistencyPart;
import io.vecraft.bench.journal.ClockPart;
import io.vecraft.bench.journal.JournalPart;
import io.vecraft.bench.journal.RatisPart;
import io.vecraft.bench.python.NotebookPart;
import io.vecraft.bench.vectors.ComparisonPart;
import io.vecraft.bench.vectors.FilterPart;
import io.vecraft.bench.vectors.LibraryPart;
import io.vecraft.bench.vectors.ServerOverhead;
import io.vecraft.bench.vectors.ServerPart;
import io.vecraft.index.vector.Layout;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Measure this machine: what docs/reference/benchmarks.md reports.",
    subcommands = {
      BenchFolderCommand.class,
      BenchMillionCommand.class,
      BenchMatrixCommand.class,
      BenchTextCommand.class,
      BenchHybridCommand.class,
      BenchRelevanceCommand.class,
      BenchTyposCommand.class,
      BenchAccessCommand.class,
      BenchQdrantCommand.class,
      BenchClusterCommand.class,
      BenchLiveCommand.class
    })
public final class BenchCommand implements Callable<Integer> {
  /** The measurements, in the order in which they run. */
  enum Part {
    JOURNAL,
    REPLICATION,
    INGEST,
    SEARCH,
    PROTOCOL,
    FILTERS,
    CONSISTENCY,
    /** The comparison with several libraries, of which hnswlib was the first. */
    HNSWLIB,
    /** The comparison with embedded databases, from Python. */
    NOTEBOOK
  }

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "PART",
      description = "Of ${COMPLETION-CANDIDATES}, separated by commas; all by default.")
  Set<Part> only = EnumSet.noneOf(Part.class);

  @Option(
      names = "--quick",
      description = "Only see that everything works: the figures are worth nothing.")
  boolean quick;

  @Option(
      names = "--dimensions",
      split = ",",
      paramLabel = "N",
      description =
          "Of the generated data sets. Default: 128,384,784,1536; none in the comparison with"
              + " other libraries.")
  List<Integer> dimensions = List.of();

  @Option(
      names = "--vectors",
      paramLabel = "N",
      description = "Vectors of each data set. Default: 100,000, fewer of long ones.")
  Optional<Integer> vectors = Optional.empty();

  @Option(
      names = "--seed",
      defaultValue = "1",
      paramLabel = "N",
      description = "Of everything that is generated. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Option(
      names = "--rounds",
      defaultValue = "3",
      paramLabel = "N",
      description = "Rounds of hnswlib and notebook. Default: ${DEFAULT-VALUE}.")
  int rounds = 3;

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "NAME",
      description =
          "Of hnswlib, rabitqlib, rabitqlib:8-bit and pyglass-portable, and for notebook of"
              + " qdrant-edge-py, chromadb, lancedb and zvec, separated by commas; all by default.")
  List<String> peers = List.of();

  @Option(
      names = "--once",
      split = ",",
      paramLabel = "NAME",
      description = "Peers that take part in the first round only, separated by commas.")
  List<String> once = List.of();

  @Option(
      names = "--sentences",
      paramLabel = "N",
      description =
          "Sentences to embed for the comparison with other libraries, 0 for none. Default:"
              + " 10,000, and 60,000 for notebook.")
  Optional<Integer> sentences = Optional.empty();

  @Option(
      names = "--embeddings",
      paramLabel = "FILE",
      description =
          "Measure hnswlib, notebook, ingest and protocol on the rows of this .npy file, by cosine"
              + " similarity.")
  Optional<Path> embeddings = Optional.empty();

  @Option(
      names = "--layout",
      paramLabel = "LAYOUT",
      description =
          "Of the indexes of search and filters, and of those that protocol measures in addition"
              + " to the default one: compact (default) or fast.")
  Layout layout = Layout.COMPACT;

  @Option(
      names = "--only-default",
      description = "In hnswlib and protocol, measure only the index of a default collection.")
  boolean onlyDefault;

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    check();
    List<String> known =
        Stream.concat(ComparisonPart.PEERS.stream(), NotebookPart.PEERS.stream()).toList();
    Lineup lineup = Harnesses.lineup(rounds, peers, once, known);
    var plan =
        new BenchPlan(
            dimensions, vectors, layout, sentences, embeddings, seed, quick, onlyDefault, lineup);
    Set<Part> parts = only.isEmpty() ? EnumSet.allOf(Part.class) : EnumSet.copyOf(only);
    if (parts.contains(Part.PROTOCOL)) {
      // Its first server measures the ingest too.
      parts.remove(Part.INGEST);
    }
    try (Harness harness = Harnesses.open(report)) {
      harness.seed(seed).put("quick", quick).put("layout", layout.name().toLowerCase(Locale.ROOT));
      for (Part part : parts) {
        switch (part) {
          case JOURNAL -> JournalPart.run(harness, quick);
          case REPLICATION -> {
            RatisPart.run(harness, quick);
            ClockPart.run(harness, quick);
          }
          case INGEST, PROTOCOL -> ServerPart.run(harness, plan, part == Part.PROTOCOL);
          case SEARCH -> LibraryPart.run(harness, plan);
          case FILTERS -> FilterPart.run(harness, plan);
          case CONSISTENCY -> ConsistencyPart.run(harness, plan, Harnesses::startServer);
          case HNSWLIB -> ComparisonPart.run(harness, plan);
          case NOTEBOOK -> NotebookPart.run(harness, plan, parts.size() == 1);
        }
      }
      ServerOverhead.add(harness);
      return report.save(harness.finish());
    }
  }

  private void check() {
    dimensions.forEach(one -> ReportOptions.requireWithin("--dimensions", one, 2, 65_536));
    vectors.ifPresent(count -> ReportOptions.requireWithin("--vectors", count, 1_000, 50_000_000));
    if (sentences.filter(count -> count != 0 && count < 2_000).isPresent()) {
      throw new UsageException("--sentences must be 0 or at least 2,000, not " + sentences.get());
    }
    if (embeddings.filter(file -> !Files.isRegularFile(file)).isPresent()) {
      throw new UsageException("--embeddings: no file " + embeddings.get());
    }
  }
}
