package io.vecraft.program.cli.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.bench.LargeGrowth;
import io.vecraft.bench.LargeImport;
import io.vecraft.bench.LargeRestore;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Imports many vectors and measures what comes of it. */
@Command(
    name = "million",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Import a million generated vectors into servers of this command's own: measures the import,",
      "restarts and memory, and imports again after kill -9 in the midst."
    })
final class BenchMillionCommand implements Callable<Integer> {
  private static final int VECTORS_MIN = 10_000;

  @Spec CommandSpec spec = CommandSpec.create();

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
      description = "Of the vectors and of the moment of the kill. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Option(
      names = "--restore",
      description = "Measure the restore from an archive instead, and the import before it.")
  boolean restore;

  @Option(
      names = "--growth",
      description =
          "Measure search and memory at a hundredth, a tenth and all of the vectors instead.")
  boolean growth;

  @Option(names = "--json", paramLabel = "FILE", description = "Write all figures to a file.")
  Optional<Path> json = Optional.empty();

  @Option(
      names = "--work",
      paramLabel = "DIR",
      description = "Where to write meanwhile. Default: .vecraft/bench.")
  Optional<Path> work = Optional.empty();

  @Override
  public Integer call() throws Exception {
    if (vectors < VECTORS_MIN || dimension < 2) {
      throw new UsageException("--vectors must be at least 10,000 and --dimension at least 2");
    }
    if (restore && growth) {
      throw new UsageException("--restore and --growth are separate measurements; choose one");
    }
    var plan = new LargeImport.Plan(vectors, dimension, seed);
    Path directory = work.orElseGet(BenchCommand::usualWork);
    ObjectNode report;
    if (restore) {
      report = LargeRestore.run(plan, directory, BenchCommand.screen(spec));
    } else if (growth) {
      report = LargeGrowth.run(plan, directory, BenchCommand.screen(spec));
    } else {
      report = LargeImport.run(plan, directory, BenchCommand.screen(spec));
    }
    if (json.isPresent()) {
      Files.write(
          json.get(), RestClient.JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(report));
    }
    return ExitCodes.OK;
  }
}
