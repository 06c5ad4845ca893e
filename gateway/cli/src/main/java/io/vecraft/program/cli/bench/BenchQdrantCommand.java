package io.vecraft.program.cli.bench;

import io.vecraft.bench.QdrantBench;
import io.vecraft.program.cli.output.ExitCodes;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Measures what Qdrant's API adds to a search. */
@Command(
    name = "qdrant",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measure the processor time of a search through Qdrant's API and of the same native search,"
            + " over REST and gRPC, on one server.")
final class BenchQdrantCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin RoundsOptions options = new RoundsOptions();

  @Override
  public Integer call() throws Exception {
    var report = QdrantBench.run(options.plan(), options.work(), BenchCommand.screen(spec));
    BenchCommand.save(report, options.json);
    return ExitCodes.OK;
  }
}
