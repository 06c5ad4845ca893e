package io.vecraft.program.cli.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Bench;
import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.ReportOutput;
import io.vecraft.bench.ServerStarter;
import io.vecraft.index.vector.Layout;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.replay.ReplayGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Measure this machine: what docs/benchmarks.md reports.",
    subcommands = {
      BenchMillionCommand.class,
      BenchMatrixCommand.class,
      BenchTextCommand.class,
      BenchHybridCommand.class,
      BenchRelevanceCommand.class,
      BenchAccessCommand.class,
      BenchQdrantCommand.class
    })
public final class BenchCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "PART",
      description = "Of ${COMPLETION-CANDIDATES}, separated by commas; all by default.")
  Set<BenchPlan.Part> only = EnumSet.noneOf(BenchPlan.Part.class);

  @Option(names = "--json", paramLabel = "FILE", description = "Write all figures to a file.")
  Optional<Path> json = Optional.empty();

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
      names = "--work",
      paramLabel = "DIR",
      description = "Where to write while measuring. Default: .vecraft/bench.")
  Optional<Path> work = Optional.empty();

  @Override
  public Integer call() throws Exception {
    var report =
        Bench.run(
            plan(), work.orElseGet(BenchCommand::usualWork), screen(spec), BenchCommand::start);
    save(report, json);
    return ExitCodes.OK;
  }

  private BenchPlan plan() {
    List<Integer> usual = quick ? List.of(32) : BenchPlan.DIMENSIONS;
    BenchPlan plan =
        new BenchPlan(
            only.isEmpty() ? EnumSet.allOf(BenchPlan.Part.class) : only,
            dimensions.isEmpty() ? usual : dimensions,
            vectors,
            layout,
            new BenchPlan.Comparison(
                sentences.orElse(quick ? 0 : BenchPlan.SENTENCES),
                sentences.orElse(quick ? 0 : BenchPlan.NOTEBOOK_SENTENCES),
                embeddings,
                quick && dimensions.isEmpty() ? List.of(64) : dimensions),
            seed,
            new BenchPlan.Size(quick, rounds));
    plan.problem()
        .ifPresent(problem -> {
          throw new UsageException(problem);
        });
    return plan;
  }

  /** Writes a report to the file of {@code --json}, if there is one. */
  static void save(JsonNode report, Optional<Path> json) throws IOException {
    if (json.isPresent()) {
      Files.write(
          json.get(), RestClient.JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(report));
    }
  }

  /** Where to write while measuring, unless told otherwise. */
  static Path usualWork() {
    return Path.of(System.getProperty("vecraft.work", ".vecraft"), "bench");
  }

  /** Starts a server whose replay can be held back. */
  static ServerStarter.Running start(Path data, ReplayGate gate) throws IOException {
    var config = StandaloneConfig.builder(data).port(0).gates(node -> gate).build();
    Standalone server = Standalone.start(config);
    return new ServerStarter.Running() {
      @Override
      public int port() {
        return server.port();
      }

      @Override
      public void close() {
        server.close();
      }
    };
  }

  /** What shows a report on the output of a command. */
  static ReportOutput screen(CommandSpec spec) {
    Output out = new Output(spec.commandLine().getOut());
    return new ReportOutput() {
      @Override
      public void line(String text) {
        out.line("%s", text);
      }

      @Override
      public void working(String text) {
        spec.commandLine().getErr().println(text);
      }

      @Override
      public void table(List<String> header, List<List<String>> rows) {
        out.table(header, rows);
      }
    };
  }
}
