package io.vecraft.program.cli.serve;

import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.CheckpointSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.role.StorageRole;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.node.config.CompactionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of the role storage, but for those that a journal node has too. */
final class StorageOptions {
  @Option(
      names = "--checkpoint-interval-ms",
      paramLabel = "MS",
      defaultValue = "60000",
      description =
          "How often what has changed is written to checkpoints; a restart replays what came"
              + " later. An import makes it up to six times as long. Default: 60000.")
  long checkpointIntervalMs = StandaloneConfig.CHECKPOINT_INTERVAL_DEFAULT.toMillis();

  @Option(
      names = "--compaction-interval-ms",
      paramLabel = "MS",
      description =
          "How often shards are checked for old versions to remove. Default: ${DEFAULT-VALUE}.")
  long compactionIntervalMs = CompactionSettings.DEFAULTS.interval().toMillis();

  @Option(
      names = "--rebuild-indexes",
      description =
          "In a restored cluster: replay the whole journal, without the original's checkpoints.")
  boolean rebuildIndexes;

  @Option(
      names = "--warm-up-s",
      paramLabel = "SECONDS",
      defaultValue = "20",
      description =
          "How long it may search its own data before it is ready, while other nodes serve its"
              + " shards; 0 for none. Default: ${DEFAULT-VALUE}.")
  int warmUpSeconds;

  /**
   * @param archive of the cluster
   * @param source the archive that the cluster was restored from, if that is another
   */
  StorageRole.Settings settings(
      String name,
      Path data,
      String pool,
      Optional<ArchiveSettings> archive,
      Optional<ArchiveSettings> source,
      Map<EngineLimit, Long> limits) {
    CheckpointSettings restored =
        rebuildIndexes ? CheckpointSettings.NONE : CheckpointSettings.DEFAULTS;
    return new StorageRole.Settings(
        name,
        data,
        pool,
        Duration.ofMillis(checkpointIntervalMs),
        CompactionSettings.DEFAULTS.withInterval(Duration.ofMillis(compactionIntervalMs)),
        archive,
        source.or(() -> archive).map(from -> from.with(restored)),
        Duration.ofSeconds(warmUpSeconds),
        limits);
  }
}
