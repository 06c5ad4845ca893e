package io.vecraft.program.cli.serve;

import io.vecraft.common.error.VecraftException;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.journal.archive.ArchiveRetention;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.log.server.SpaceSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.role.JournalMembers;
import io.vecraft.program.role.JournalProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a journal node of a cluster. */
@Command(
    name = "serve",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Run a journal node of a cluster: a replica of every partition, and of the clock; or of the"
            + " partitions of a pool.")
public final class JournalServeCommand implements Callable<Integer> {
  /** The limits that this process keeps. */
  public static final Set<EngineLimit> LIMITS =
      Set.of(
          EngineLimit.APPEND_BYTES,
          EngineLimit.JOURNAL_IN_FLIGHT_BYTES,
          EngineLimit.DISK_RESERVE_BYTES,
          EngineLimit.TAIL_CACHE_BYTES,
          EngineLimit.JOURNAL_TAILS,
          EngineLimit.DEDUP_WINDOW_S,
          EngineLimit.DEDUP_BYTES,
          EngineLimit.AUDIT_KEEP_DAYS);

  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin NodeOptions node = new NodeOptions();

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "Where the journal is kept.")
  Path data = Path.of("");

  @Option(
      names = "--pool",
      paramLabel = "NAME",
      defaultValue = NodePool.SHARED,
      description =
          "Pool that it is in: in another than the shared one it has replicas of the partitions"
              + " that are wanted there, and of no others. Default: ${DEFAULT-VALUE}.")
  String pool = NodePool.SHARED;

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

  @Override
  public Integer call() throws InterruptedException {
    ServerLog.install();
    JournalProcess process;
    try {
      process =
          JournalProcess.start(
              node.settings(),
              new JournalProcess.Settings(
                  data,
                  pool,
                  members.map(JournalMembers::of),
                  raft.map(HostAndPort::of),
                  dataPartitions,
                  Duration.ofMillis(electionTimeoutMs),
                  LimitOptions.engine(spec),
                  journalBytesMax,
                  journalSegmentBytes,
                  new SpaceSettings(journalDiskPercent, journalKeepBytes),
                  archive.settings(),
                  Duration.ofMillis(archiveCleaningMs),
                  restore.settings(),
                  restore.ifArchived));
    } catch (IllegalArgumentException e) {
      throw new UsageException(Optional.ofNullable(e.getMessage()).orElse("bad setting"));
    } catch (VecraftException | StoreException | UncheckedIOException e) {
      leaveForKubernetes(String.valueOf(e.getMessage()));
      throw e;
    }
    Running running = Running.closing(DirectoryWatch.start(data).guarding(process));
    new Output(spec.commandLine().getOut())
        .line("Vecraft journal node %s is ready at %s", node.name, process.address());
    return running.await();
  }

  /** Kubernetes puts this file into the Pod's status, from where the operator reports it. */
  private static void leaveForKubernetes(String reason) {
    try {
      Files.writeString(
          Path.of("/dev/termination-log"), reason, StandardOpenOption.TRUNCATE_EXISTING);
    } catch (IOException _) {
      // Elsewhere there is no such file, and the reason is printed anyway.
    }
  }
}
