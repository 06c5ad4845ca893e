package io.vecraft.program.cli.serve;

import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.cli.arguments.Moments;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.recovery.Past;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of a journal node whose cluster is created with the data of an archive. */
final class RestoreOptions {
  @Option(
      names = "--restore-from",
      paramLabel = "PLACE",
      description =
          "Create the cluster with the data of this archive, written as for --archive. All journal"
              + " nodes need the same. Ignored once the cluster exists.")
  Optional<String> place = Optional.empty();

  @Option(
      names = "--restore-cluster",
      paramLabel = "ID",
      description = "The cluster to restore, if the archive has several.")
  Optional<String> cluster = Optional.empty();

  @Option(
      names = "--restore-to",
      paramLabel = "MOMENT",
      defaultValue = "latest",
      description = Moments.HELP + " Also a snapshot's name, or latest. Default: ${DEFAULT-VALUE}.")
  String moment = "latest";

  @Option(
      names = "--restore-credentials",
      paramLabel = "DIR",
      description = "As --archive-credentials, for the archive that is restored.")
  Optional<Path> credentials = Optional.empty();

  @Option(
      names = "--restore-key-file",
      paramLabel = "FILE",
      description = "As --archive-key-file, for --restore-from.")
  Optional<Path> keyFile = Optional.empty();

  @Option(
      names = "--restore-if-archived",
      description =
          "Begin empty if the archive is empty, and else restore the newest descendant of its database, or of --restore-cluster.")
  boolean ifArchived;

  /** The moment; {@link UsageException} when the place cannot be an archive. */
  Optional<Past> settings() {
    if (ifArchived && (place.isEmpty() || !moment.equals("latest"))) {
      throw new UsageException(
          "--restore-if-archived needs --restore-from, and restores only the latest moment");
    }
    try {
      return place.map(p ->
          new Past(
              new ArchiveSettings(p, ArchiveSettings.INTERVAL_DEFAULT, credentials)
                  .withKeys(keyFile),
              moment,
              cluster));
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }
}
