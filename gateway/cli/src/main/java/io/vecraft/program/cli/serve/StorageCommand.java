package io.vecraft.program.cli.serve;

import io.vecraft.journal.catalog.NodePool;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.CheckpointSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.role.StorageProcess;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.node.config.CompactionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a storage node of a cluster. */
@Command(
    name = "storage",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Run a storage node of a cluster: replays the journal into indexes.")
public final class StorageCommand implements Callable<Integer> {
  /** The limits that this process keeps. */
  public static final Set<EngineLimit> LIMITS =
      Set.of(
          EngineLimit.UNLINKED_VECTORS,
          EngineLimit.PINS,
          EngineLimit.DEDUP_WINDOW_S,
          EngineLimit.MEMORY_PERCENT);

  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin NodeOptions node = new NodeOptions();

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "Where its checkpoints are kept.")
  Path data = Path.of("");

  @Option(
      names = "--pool",
      paramLabel = "NAME",
      defaultValue = NodePool.SHARED,
      description =
          "Pool that it is in: it has replicas of the collections of that pool, and of no others."
              + " Default: ${DEFAULT-VALUE}.")
  String pool = NodePool.SHARED;

  @Option(
      names = "--checkpoint-interval-ms",
      paramLabel = "MS",
      defaultValue = "60000",
      description =
          "How often what has changed is written to checkpoints; a restart replays what came"
              + " later. Default: 60000.")
  long checkpointIntervalMs = StandaloneConfig.CHECKPOINT_INTERVAL_DEFAULT.toMillis();

  @Option(
      names = "--compaction-interval-ms",
      paramLabel = "MS",
      description =
          "How often shards are checked for old versions to remove. Default: ${DEFAULT-VALUE}.")
  long compactionIntervalMs = CompactionSettings.DEFAULTS.interval().toMillis();

  @Option(
      names = "--archive",
      paramLabel = "PLACE",
      description =
          "The archive of the cluster, as its journal nodes have it. Shards that no storage node"
              + " has any more are rebuilt from it, and checkpoints are uploaded to it.")
  Optional<String> archive = Optional.empty();

  @Option(
      names = "--archive-credentials",
      paramLabel = "DIR",
      description = "As for 'vecraft journal serve'.")
  Optional<Path> archiveCredentials = Optional.empty();

  @Mixin KeyFileOption keys = new KeyFileOption();

  @Mixin CheckpointOptions checkpoints = new CheckpointOptions();

  @Option(
      names = "--restore-from",
      paramLabel = "PLACE",
      description =
          "The archive that the cluster was restored from, with the checkpoints and records of shards."
              + " Default: that of --archive.")
  Optional<String> restoreFrom = Optional.empty();

  @Option(
      names = "--restore-credentials",
      paramLabel = "DIR",
      description = "As --archive-credentials, for --restore-from.")
  Optional<Path> restoreCredentials = Optional.empty();

  @Option(
      names = "--restore-key-file",
      paramLabel = "FILE",
      description = "As --archive-key-file, for --restore-from.")
  Optional<Path> restoreKeyFile = Optional.empty();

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

  @Override
  public Integer call() throws InterruptedException {
    ServerLog.install();
    StorageProcess process = StorageProcess.start(node.settings(), settings());
    Running running = Running.closing(DirectoryWatch.start(data).guarding(process));
    new Output(spec.commandLine().getOut())
        .line("Vecraft storage node %s is ready at %s", node.name, process.address());
    return running.await();
  }

  private StorageProcess.Settings settings() {
    try {
      Optional<ArchiveSettings> own =
          archive.map(place ->
              new ArchiveSettings(place, ArchiveSettings.INTERVAL_DEFAULT, archiveCredentials)
                  .withKeys(keys.file)
                  .with(checkpoints.settings()));
      Optional<ArchiveSettings> restored =
          restoreFrom
              .map(place ->
                  new ArchiveSettings(place, ArchiveSettings.INTERVAL_DEFAULT, restoreCredentials)
                      .withKeys(restoreKeyFile))
              .or(() -> own)
              .map(source ->
                  source.with(
                      rebuildIndexes ? CheckpointSettings.NONE : CheckpointSettings.DEFAULTS));
      return new StorageProcess.Settings(
          data,
          pool,
          Duration.ofMillis(checkpointIntervalMs),
          CompactionSettings.DEFAULTS.withInterval(Duration.ofMillis(compactionIntervalMs)),
          own,
          restored,
          Duration.ofSeconds(warmUpSeconds),
          LimitOptions.engine(spec));
    } catch (IllegalArgumentException e) {
      throw new UsageException(Optional.ofNullable(e.getMessage()).orElse("bad setting"));
    }
  }
}
