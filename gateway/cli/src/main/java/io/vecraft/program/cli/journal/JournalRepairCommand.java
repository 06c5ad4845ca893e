package io.vecraft.program.cli.journal;

import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.serve.KeyFileOption;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.recovery.OfflineRepair;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Repairs a damaged journal from its archive. */
@Command(
    name = "repair",
    mixinStandardHelpOptions = true,
    description =
        "Check the journal of a stopped single-node server, and replace damaged records by those"
            + " of its archive.")
final class JournalRepairCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "Its data directory.")
  Path data = Path.of("");

  @Option(names = "--from", required = true, paramLabel = "PLACE", description = "Its archive.")
  String from = "";

  @Mixin KeyFileOption keys = new KeyFileOption();

  @Override
  public Integer call() {
    ArchiveSettings archive;
    try {
      archive = new ArchiveSettings(from).withKeys(keys.file);
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
    var out = new Output(spec.commandLine().getOut());
    out.line("Reading the journal in %s ...", data);
    List<Integer> repaired = OfflineRepair.run(data, archive);
    repaired.forEach(partition -> out.line("Partition %d is repaired.", partition));
    out.line("All records are intact.");
    return ExitCodes.OK;
  }
}
