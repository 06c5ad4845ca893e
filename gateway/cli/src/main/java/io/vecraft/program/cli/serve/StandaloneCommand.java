package io.vecraft.program.cli.serve;

import com.google.common.base.Suppliers;
import io.vecraft.common.CloseStack;
import io.vecraft.common.Deadline;
import io.vecraft.edge.GatewayConfig;
import io.vecraft.inference.model.AllowedModels;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.journal.archive.store.ArchiveKeys;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.MovedClock;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.EndpointFile;
import io.vecraft.program.standalone.Lingering;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a server until it is told to stop. */
@Command(
    name = "standalone",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Run a single-node server.")
public final class StandaloneCommand implements Callable<Integer> {
  private static final long CLEAN_CLOSE_MS = 10_000;

  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = ".vecraft/data",
      description = "Everything durable is kept below it. Default: ${DEFAULT-VALUE}.")
  Path data = Path.of(".vecraft/data");

  @Mixin EdgeOptions edge = new EdgeOptions();
  @Mixin AuditOptions audit = new AuditOptions();

  @Option(
      names = "--replicas",
      paramLabel = "N",
      defaultValue = "1",
      description = "Storage nodes in the process, each with every shard. Default: 1.")
  int replicas = 1;

  @Option(
      names = "--data-partitions",
      paramLabel = "N",
      defaultValue = "2",
      description = "Journal partitions for data, in a new data directory. Default: 2.")
  int dataPartitions = 2;

  @Option(
      names = "--journal-bytes-max",
      paramLabel = "BYTES",
      defaultValue = "1099511627776",
      description = "Bytes of the journal on disk; above, writes are refused. Default: 1 TiB.")
  long journalBytesMax = 1L << 40;

  @Option(
      names = "--checkpoint-interval-ms",
      paramLabel = "MS",
      defaultValue = "60000",
      description =
          "How often what has changed is written to checkpoints; a restart replays what came"
              + " later. An import makes it up to six times as long. Default: 60000.")
  long checkpointIntervalMs = StandaloneConfig.CHECKPOINT_INTERVAL_DEFAULT.toMillis();

  @Option(
      names = "--journal-keep-bytes",
      paramLabel = "BYTES",
      description =
          "Remove the oldest segments of a journal partition beyond this, once two checkpoints of every shard and the time-travel windows have passed them; 0 keeps all, auto what fits the data and the disk. Default: auto if the directory was created with an archive and has one, else 0.")
  Optional<String> journalKeepBytes = Optional.empty();

  @Option(
      names = "--warm-up-s",
      paramLabel = "SECONDS",
      defaultValue = "20",
      description =
          "How long the idle server may take for 20,000 searches of its own data, which make the"
              + " first searches of clients fast; 0 for none. Default: 20.")
  int warmUpSeconds = 20;

  @Mixin ArchiveOptions archive = new ArchiveOptions();

  @Option(
      names = "--at",
      paramLabel = "MOMENT",
      description =
          "Show the data of the archive as it was at a moment, read-only: a time such as"
              + " 2026-01-31T12:00:00Z, a version, a snapshot's name, or latest. The data directory"
              + " is not read.")
  Optional<String> at = Optional.empty();

  @Option(
      names = "--archive-cluster",
      paramLabel = "ID",
      description = "With --at: the cluster to show, if the archive has several.")
  Optional<String> archiveCluster = Optional.empty();

  @Option(
      names = "--rebuild-indexes",
      description = "With --at: replay the whole journal, without the archive's checkpoints.")
  boolean rebuildIndexes;

  @Option(
      names = "--accept-loss",
      description = "Start although the journal is damaged, without the damaged records.")
  boolean acceptLoss;

  @Option(
      names = "--exit-when-unused",
      description =
          "Stop as soon as no process uses the data directory through vecraft.connect(DIR) of the"
              + " Python package, which starts servers with this option.")
  boolean exitWhenUnused;

  @Option(
      names = "--linger-s",
      paramLabel = "SECONDS",
      defaultValue = "0",
      description =
          "With --exit-when-unused: how long the process waits for the next script, with the"
              + " database closed. vecraft.connect sets it. Default: 0.")
  long lingerSeconds;

  @Option(
      names = "--linger-settings",
      hidden = true,
      paramLabel = "DIGEST",
      description = "Stands for the program and the environment that the next script must have.")
  String lingerSettings = "";

  @Option(
      names = "--clock-offset-file",
      hidden = true,
      paramLabel = "FILE",
      description =
          "For experiments with wrong clocks only: FILE holds milliseconds that the server's view"
              + " of the machine's clock is moved by; it may change at any time.")
  Optional<Path> clockOffset = Optional.empty();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "File of settings, one NAME=VALUE a line; flags and the environment win.")
  Optional<Path> configFile = Optional.empty();

  /** They belong to the process, so that a server that lingers keeps them for the next script. */
  private final Supplier<LocalModels> models =
      Suppliers.memoize(() -> edge.loadModels(Optional.of(new AllowedModels(data))));

  @Override
  public Integer call() throws IOException, InterruptedException {
    ServerLog.install();
    StandaloneConfig config = config();
    // A journal node starts without its key file, whose Secret may come later.
    config.archive().flatMap(ArchiveSettings::keyFile).ifPresent(ArchiveKeys::read);
    skipUnusedLibraries(config);
    Output out = new Output(spec.commandLine().getOut());
    if (at.isPresent()) {
      return showPast(config, out);
    }
    if (exitWhenUnused) {
      config.gateway().models().preload();
    }

    var opened = new CloseStack();
    Standalone server = Standalone.start(config);
    var address = new EndpointFile(config.dataDirectory());
    Running running = Running.closing(opened);
    publish(server, config, address, opened, out);
    if (!exitWhenUnused) {
      return running.await();
    }
    var lingering = new Lingering(config.dataDirectory(), address, lingerSettings);
    boolean isCold = true;
    while (address.awaitUnused() && lingerSeconds > 0 && Lingering.hasRoom()) {
      isCold &= server.isCold();
      Rehearsal.Shape shape = Rehearsal.Shape.of(server.collections());
      if (!closesCleanly(opened)) {
        break;
      }
      // Even a line in server.log would disturb a copy of the folder.
      Runnable logAgain = ServerLog.quieten();
      lingering.begin();
      Optional<Rehearsal> rehearsal =
          isCold
              ? Optional.of(opened.add(new Rehearsal(config.warmUp(), shape)))
              : Optional.empty();
      if (!lingering.awaitScript(Duration.ofSeconds(lingerSeconds))) {
        break;
      }
      isCold = rehearsal.filter(started -> !started.cancel()).isPresent();
      logAgain.run();
      config = config();
      server = Standalone.start(config);
      publish(server, config, address, opened, out);
    }
    opened.close();
    return ExitCodes.OK;
  }

  /** A part that fails to close, or is given up, may leave a thread that writes to the folder. */
  private static boolean closesCleanly(CloseStack opened) {
    Deadline limit = Deadline.afterMillis(CLEAN_CLOSE_MS);
    return !ServerLog.warnsDuring(opened::close) && limit.remainingNanos() > 0;
  }

  private StandaloneConfig config() {
    // This command words the refusal like those of its other ranges, and a cluster's gateway does
    // not.
    if (!GatewayConfig.isPort(edge.port)) {
      throw new UsageException("port " + edge.port + " not in 0.." + GatewayConfig.PORT_MAX);
    }
    try {
      return StandaloneConfig.builder(data)
          .gateway(edge.settings())
          .dataPartitions(dataPartitions)
          .replicas(replicas)
          .models(models.get().retain())
          .limits(LimitOptions.edge(spec))
          .engineLimits(LimitOptions.engine(spec))
          .journalBytesMax(journalBytesMax)
          .checkpointInterval(Duration.ofMillis(checkpointIntervalMs))
          .journalKeepBytes(
              journalKeepBytes.stream().mapToLong(StandaloneCommand::keepBytes).findAny())
          .archive(at.isPresent() ? Optional.empty() : archive.settings())
          .past(past())
          .acceptLoss(acceptLoss)
          .audit(audit.settings())
          .warmUp(Duration.ofSeconds(warmUpSeconds))
          .time(clockOffset.<MachineTime>map(MovedClock::new).orElse(MachineTime.SYSTEM))
          .build();
    } catch (IllegalArgumentException e) {
      throw new UsageException(Optional.ofNullable(e.getMessage()).orElse("bad setting"));
    }
  }

  /** Lets other processes find the server, and has {@code opened} close it. */
  private void publish(
      Standalone server,
      StandaloneConfig config,
      EndpointFile address,
      CloseStack opened,
      Output out)
      throws IOException {
    Path directory = config.dataDirectory();
    var watch = DirectoryWatch.start(directory.resolve("journal"), directory.resolve("nodes"));
    opened.add(
        watch.guarding(() -> {
          address.withdraw();
          server.close();
        }));
    if (exitWhenUnused) {
      opened.add(new IdleHeap(server).start());
    }
    String endpoint = edge.endpoint(server.port());
    address.publish(endpoint, exitWhenUnused);
    out.line("Vecraft is ready at %s", endpoint);
    edge.announceConsole(out, server.port());
    edge.announceQdrant(out, server.qdrantPorts());
    out.line("Data: %s", config.dataDirectory());
    archive.place.ifPresent(place -> out.line("Archive: %s", place));
    announceKeys(config, out);
  }

  /** Netty's flight recorder events and OpenSSL delay the start even if they are not used. */
  private static void skipUnusedLibraries(StandaloneConfig config) {
    System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
    if (config.gateway().tls().isEmpty()) {
      System.getProperties().putIfAbsent("com.linecorp.armeria.tlsEngineType", "JDK");
    }
  }

  private Optional<Past> past() {
    if (rebuildIndexes && at.isEmpty()) {
      throw new UsageException(
          "--rebuild-indexes needs --at; 'vecraft snapshot restore' has it too");
    }
    if (at.isEmpty()) {
      return Optional.empty();
    }
    ArchiveSettings from =
        archive
            .settings()
            .orElseThrow(() -> new UsageException("--at needs --archive, which has the past"));
    var past = new Past(from, at.get(), archiveCluster);
    return Optional.of(rebuildIndexes ? past.withoutCheckpoints() : past);
  }

  /** A server of the past is no server of the data directory: it is not published there. */
  private Integer showPast(StandaloneConfig config, Output out) throws InterruptedException {
    out.line("Reading the archive %s ...", archive.place.orElse(""));
    Standalone server = Standalone.start(config);
    Running running = Running.closing(server::close);
    out.line("Vecraft is ready at %s", edge.endpoint(server.port()));
    edge.announceConsole(out, server.port());
    edge.announceQdrant(out, server.qdrantPorts());
    out.line("It shows the data of %s and accepts no writes.", server.now());
    announceKeys(config, out);
    return running.await();
  }

  private void announceKeys(StandaloneConfig config, Output out) {
    if (config.gateway().requireKeys()) {
      out.line("API keys are required; the first one is in %s", data.resolve("admin.key"));
    }
  }

  private static long keepBytes(String text) {
    try {
      return text.equalsIgnoreCase("auto") ? StandaloneConfig.KEEP_AUTO : Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new UsageException(
          "--journal-keep-bytes " + text + ": it needs a number of bytes, or auto");
    }
  }
}
