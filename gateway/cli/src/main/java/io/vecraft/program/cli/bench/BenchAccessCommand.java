package io.vecraft.program.cli.bench;

import io.vecraft.bench.AccessBench;
import io.vecraft.program.cli.output.ExitCodes;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Measures what credentials and the audit log cost. */
@Command(
    name = "access",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measure the processor time of a search without a credential, with a key, a session token and"
            + " a signed token, and with auditing of reads, on one server.")
final class BenchAccessCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin RoundsOptions options = new RoundsOptions();

  @Override
  public Integer call() throws Exception {
    var report =
        AccessBench.run(
            options.plan(), options.work(), BenchAccessServer.class, BenchCommand.screen(spec));
    BenchCommand.save(report, options.json);
    return ExitCodes.OK;
  }
}
