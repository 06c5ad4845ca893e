package io.vecraft.program.cli.serve;

import io.vecraft.program.assembly.CheckpointSettings;
import picocli.CommandLine.Option;

/** The options of a process that uploads checkpoints to the archive, or cleans them. */
final class CheckpointOptions {
  @Option(
      names = "--archive-checkpoints",
      paramLabel = "N",
      description =
          "Checkpoints of each shard that the archive keeps, so that a restore need not build the"
              + " indexes; 0 to 100. Journal and storage nodes need the same. Default: ${DEFAULT-VALUE}.")
  int kept = CheckpointSettings.DEFAULTS.kept();

  @Option(
      names = "--archive-checkpoint-records",
      hidden = true,
      paramLabel = "N",
      description = "For tests: the records of a shard from which on its checkpoints are archived.")
  int recordsMin = CheckpointSettings.DEFAULTS.recordsMin();

  CheckpointSettings settings() {
    return new CheckpointSettings(kept, recordsMin);
  }
}
