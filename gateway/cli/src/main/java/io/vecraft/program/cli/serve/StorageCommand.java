package io.vecraft.program.cli.serve;

import io.vecraft.common.CloseStack;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.role.Node;
import io.vecraft.program.role.NodeSettings;
import io.vecraft.program.role.Roles;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a storage node of a cluster. */
@Command(
    name = "storage",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Run a storage node of a cluster: replays the journal into indexes.")
public final class StorageCommand extends RolesCommand {
  /** The limits that this process keeps. */
  public static final Set<EngineLimit> LIMITS =
      Set.of(
          EngineLimit.UNLINKED_VECTORS,
          EngineLimit.PINS,
          EngineLimit.DEDUP_WINDOW_S,
          EngineLimit.MEMORY_PERCENT);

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

  @Mixin StorageOptions storage = new StorageOptions();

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

  @Override
  Roles roles(NodeSettings common, CloseStack resources) {
    Optional<ArchiveSettings> own =
        archive.map(place ->
            new ArchiveSettings(place, ArchiveSettings.INTERVAL_DEFAULT, archiveCredentials)
                .withKeys(keys.file)
                .with(checkpoints.settings()));
    Optional<ArchiveSettings> source =
        restoreFrom.map(place ->
            new ArchiveSettings(place, ArchiveSettings.INTERVAL_DEFAULT, restoreCredentials)
                .withKeys(restoreKeyFile));
    return Roles.NONE.with(
        storage.settings(node.name, data, pool, own, source, LimitOptions.engine(spec)));
  }

  @Override
  void announce(Output out, Node started) {
    out.line("Vecraft storage node %s is ready at %s", node.name, started.address());
  }
}
