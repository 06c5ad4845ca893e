package io.vecraft.program.cli.serve;

import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.journal.archive.ArchiveRetention;
import io.vecraft.journal.log.server.SpaceSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.role.JournalMembers;
import io.vecraft.program.role.JournalRole;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the role journal. */
final class JournalOptions {
  @Option(
      names = "--members",
      paramLabel = "LIST",
      description =
          "The journal nodes that the cluster is made with, the same list on each:"
              + " NAME=HOST:PORT/HOST:PORT, separated by commas; internal services first, then"
              + " replication. A node that is not among them is a spare."
              + " Not needed in another pool than the shared one.")
  Optional<String> members = Optional.empty();

  @Option(
      names = "--join",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Let the journal grow: two nodes that are not among --members become further members"
              + " together, and are no spares. The value lists the internal services of all nodes"
              + " that may become members, separated by commas.")
  List<String> join = List.of();

  @Option(
      names = "--raft",
      paramLabel = "HOST:PORT",
      description =
          "Where this node replicates. Default: as --members says; needed in another pool.")
  Optional<String> raft = Optional.empty();

  @Option(
      names = "--data-partitions",
      paramLabel = "N",
      defaultValue = "2",
      description = "Journal partitions for data, in a new cluster. Default: 2.")
  int dataPartitions = 2;

  @Option(
      names = "--election-timeout-ms",
      paramLabel = "MS",
      defaultValue = "1000",
      description =
          "A replica that hears nothing from a leader stands for election: not before this long,"
              + " and after four times as long at the latest. Default: ${DEFAULT-VALUE}.")
  int electionTimeoutMs = 1_000;

  @Option(
      names = "--journal-bytes-max",
      paramLabel = "BYTES",
      defaultValue = "1099511627776",
      description = "Bytes of the journal on disk; above, writes are refused. Default: 1 TiB.")
  long journalBytesMax = 1L << 40;

  @Option(
      names = "--journal-disk-percent",
      paramLabel = "N",
      defaultValue = "60",
      description =
          "Once the journal takes more than this part of the space that it can have, its oldest"
              + " segments are removed, as far as nothing needs them; 100: never."
              + " Default: ${DEFAULT-VALUE}.")
  int journalDiskPercent = SpaceSettings.DEFAULTS.percent();

  @Option(
      names = "--journal-keep-bytes",
      paramLabel = "BYTES",
      defaultValue = "0",
      description =
          "Bytes of each partition that are kept: older segments are removed even while there is"
              + " space, as far as nothing needs them. Default: 0, no such limit.")
  long journalKeepBytes;

  @Option(
      names = "--journal-segment-bytes",
      paramLabel = "BYTES",
      defaultValue = "67108864",
      description =
          "A segment that has grown to this is sealed; whole segments are removed. Default: 64"
              + " MiB.")
  long journalSegmentBytes = 64L << 20;

  @Mixin ArchiveOptions archive = new ArchiveOptions();

  @Option(
      names = "--archive-cleaning-interval-ms",
      paramLabel = "MS",
      description =
          "How often the archive is checked for gaps and cleaned. Default: ${DEFAULT-VALUE}.")
  long archiveCleaningMs = ArchiveRetention.PAUSE.toMillis();

  @Mixin RestoreOptions restore = new RestoreOptions();

  JournalRole.Settings settings(Path data, String pool, Map<EngineLimit, Long> limits) {
    return new JournalRole.Settings(
        data,
        pool,
        members.map(JournalMembers::of),
        join.stream().map(HostAndPort::of).toList(),
        raft.map(HostAndPort::of),
        dataPartitions,
        Duration.ofMillis(electionTimeoutMs),
        limits,
        journalBytesMax,
        journalSegmentBytes,
        new SpaceSettings(journalDiskPercent, journalKeepBytes),
        archive.settings(),
        Duration.ofMillis(archiveCleaningMs),
        restore.settings(),
        restore.ifArchived);
  }
}
