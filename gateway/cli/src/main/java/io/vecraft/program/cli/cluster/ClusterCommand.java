package io.vecraft.program.cli.cluster;

import io.vecraft.common.net.FreePorts;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.assembly.GatewayAssembly;
import io.vecraft.program.cli.arguments.ModelArgument;
import io.vecraft.program.cli.arguments.QdrantOptions;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.ModelDownloads;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.local.ClusterShape;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalDataNodes;
import io.vecraft.program.local.LocalProcess;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A whole cluster of processes on this machine. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description =
        "Run a cluster of processes on this machine, for trials and for tests of failures.",
    subcommands = {
      ClusterCommand.Up.class,
      ClusterCommand.Status.class,
      ClusterAdd.class,
      ClusterRemove.class,
      ClusterCommand.Kill.class,
      ClusterCommand.Pause.class,
      ClusterCommand.Resume.class,
      ClusterCommand.Restart.class,
      ClusterRoll.class,
      ClusterCommand.Partition.class,
      ClusterCommand.Heal.class,
      ClusterCommand.Down.class,
      CommandLine.HelpCommand.class
    })
public final class ClusterCommand implements Runnable {
  /** A storage node may warm up for five minutes after it has caught up. */
  static final Duration START_PATIENCE = Duration.ofMinutes(8);

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  /** Where the cluster is. */
  static final class Place {
    @Option(
        names = "--directory",
        paramLabel = "DIR",
        defaultValue = ".vecraft/cluster",
        description = "Where its data and logs are. Default: ${DEFAULT-VALUE}.")
    Path directory = Path.of(".vecraft/cluster");

    LocalCluster cluster() {
      try {
        return LocalCluster.find(directory)
            .orElseThrow(() ->
                new UsageException(
                    "there is no cluster in " + directory + "; 'vecraft cluster up' creates one"));
      } catch (IOException e) {
        throw new UncheckedIOException("the cluster in " + directory + " cannot be read", e);
      }
    }
  }

  /** What is done with a cluster that is there. */
  abstract static class Action implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();
    @Mixin Place place = new Place();

    abstract void run(LocalCluster cluster, Output out) throws IOException;

    @Override
    public final Integer call() throws IOException {
      try {
        run(place.cluster(), new Output(spec.commandLine().getOut()));
      } catch (IllegalArgumentException e) {
        throw new UsageException(Optional.ofNullable(e.getMessage()).orElse("wrong argument"));
      }
      return ExitCodes.OK;
    }
  }

  /** What is done with one process. */
  abstract static class OneAction extends Action {
    @Parameters(paramLabel = "NAME", description = "The process, as 'status' names it.")
    String name = "";
  }

  @Command(
      name = "up",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = "Start etcd and the processes; those that run already are left alone.")
  static final class Up implements Callable<Integer> {
    private static final Duration ASKING = Duration.ofSeconds(10);

    @Spec CommandSpec spec = CommandSpec.create();
    @Mixin Place place = new Place();

    @Option(
        names = "--compact",
        description = "Give the journal nodes all roles, and start no other processes of Vecraft.")
    boolean compact;

    @Option(
        names = "--journal",
        defaultValue = "3",
        paramLabel = "N",
        description = "Journal nodes.")
    int journals = 3;

    @Option(
        names = "--data-nodes",
        paramLabel = "N",
        description =
            "Further journal nodes, 3 or more, which share the data partitions. A cluster that"
                + " exists gets the missing ones. Default: none.")
    Optional<Integer> dataNodes = Optional.empty();

    @Option(
        names = "--storage",
        defaultValue = "3",
        paramLabel = "N",
        description = "Storage nodes.")
    int storages = 3;

    @Option(
        names = "--query",
        defaultValue = "2",
        paramLabel = "N",
        description = "Query processors; with 0, each gateway has its own.")
    int queries = 2;

    @Option(names = "--gateways", defaultValue = "2", paramLabel = "N", description = "Gateways.")
    int gateways = 2;

    @Option(
        names = "--control",
        defaultValue = "1",
        paramLabel = "N",
        description = "Control processes, of which one controls; 0 for none.")
    int controls = 1;

    @Option(
        names = "--replicas",
        defaultValue = "2",
        paramLabel = "N",
        description =
            "Storage nodes that hold each shard, unless its collection sets another number.")
    int replicas = 2;

    @Option(
        names = "--grace-s",
        defaultValue = "300",
        paramLabel = "SECONDS",
        description =
            "How long a storage node may be away before its replicas are made elsewhere. Default:"
                + " ${DEFAULT-VALUE}.")
    int graceSeconds = 300;

    @Option(
        names = "--data-partitions",
        defaultValue = "2",
        paramLabel = "N",
        description = "Journal partitions for data.")
    int dataPartitions = 2;

    @Option(
        names = "--port",
        defaultValue = "8750",
        paramLabel = "PORT",
        description = "Public port of the first gateway; 0 picks free ones. Default: 8750.")
    int port = 8750;

    @Option(
        names = "--heap",
        paramLabel = "SIZE",
        description = "Heap of each process. Default: 384m, and 1g with --compact.")
    Optional<String> heap = Optional.empty();

    @Option(
        names = "--election-timeout-ms",
        defaultValue = "1000",
        paramLabel = "MS",
        description = "After so long without a leader a partition elects one. Default: 1000.")
    int electionTimeoutMs = 1_000;

    @Option(
        names = "--namespaces",
        description = "Give each process a separate network, which can be cut; needs root.")
    boolean namespaces;

    @Option(
        names = "--model",
        paramLabel = "MODEL",
        converter = ModelArgument.class,
        description = "Allow a local model on the gateways of a new cluster; may be repeated.")
    List<ModelSource> models = List.of();

    @Mixin QdrantOptions qdrant = new QdrantOptions();

    @Override
    public Integer call() throws IOException {
      Output out = new Output(spec.commandLine().getOut());
      LocalCluster cluster =
          dataNodes.isPresent() ? withDataNodes(dataNodes.get()) : findOrCreate();
      cluster.keepSettingsOf(System.getenv());
      cluster.start();
      for (LocalProcess process : cluster.processes()) {
        cluster.awaitReady(process.name(), START_PATIENCE);
        out.line("%-12s ready", process.name());
      }
      out.line("Vecraft is ready at %s", String.join(" ", cluster.endpoints()));
      String host = URI.create(cluster.endpoints().getFirst()).getHost();
      cluster.qdrantPorts().forEach(open -> out.line("Qdrant's API: http://%s:%d", host, open));
      cluster
          .adminKey()
          .ifPresent(key -> out.line("API keys are required; the first is in %s", key));
      warnIfOpen(cluster);
      return ExitCodes.OK;
    }

    /** The gateways warn too, but in their files. */
    private void warnIfOpen(LocalCluster cluster) {
      if (cluster.adminKey().isPresent()) {
        return;
      }
      URI gateway = URI.create(cluster.endpoints().getFirst());
      try (var keyless = new RestClient(gateway, Optional.empty(), ASKING, Duration.ZERO)) {
        if (!keyless.get("/v1/keys").path("keys").isEmpty()
            || !keyless.get("/v1/identities").path("identities").isEmpty()) {
          new Output(spec.commandLine().getErr())
              .line(
                  "warning: %s; start the gateways with VECRAFT_REQUIRE_KEYS=true and VECRAFT_ADMIN_KEY_FILE",
                  GatewayAssembly.OPEN);
        }
      } catch (ApiException closed) {
        // It requires keys, or its own log has the warning.
      }
    }

    private LocalCluster withDataNodes(int count) throws IOException {
      if (namespaces || compact || controls == 0) {
        throw new UsageException(
            "--data-nodes cannot be combined with --namespaces, --compact or --control 0");
      }
      try {
        LocalDataNodes.requireCount(count);
        LocalCluster cluster = findOrCreate();
        LocalDataNodes.growTo(cluster, count);
        return cluster;
      } catch (IllegalArgumentException e) {
        throw new UsageException(Optional.ofNullable(e.getMessage()).orElse("wrong argument"));
      }
    }

    private LocalCluster findOrCreate() throws IOException {
      Optional<LocalCluster> found = LocalCluster.find(place.directory);
      List<String> wanted = models.stream().map(ModelSource::text).toList();
      if (found.isPresent()) {
        if (compact && !found.get().isCompact()) {
          throw new UsageException(
              "--compact: the cluster in %s was created with separate roles; name another --directory"
                  .formatted(place.directory));
        }
        if (!found.get().models().containsAll(wanted)) {
          throw new UsageException(
              "--model: the cluster in %s was created with the models %s; name another --directory"
                  .formatted(place.directory, found.get().models()));
        }
        List<Integer> served = found.get().qdrantPorts();
        if (!qdrant.ports().stream()
            .allMatch(p -> p == 0 ? !served.isEmpty() : served.contains(p))) {
          throw new UsageException(
              "--qdrant: the cluster in %s was created with Qdrant's API on the ports %s; name another --directory"
                  .formatted(place.directory, served));
        }
        return found.get();
      }
      // Once for all gateways, and where the user sees the progress.
      for (ModelSource model : models) {
        ModelDownloads.prepare(model);
      }
      try {
        var shape =
            new ClusterShape(
                journals,
                storages,
                queries,
                gateways,
                controls,
                replicas,
                graceSeconds,
                dataPartitions,
                port,
                heap.orElse(compact ? "1g" : "384m"),
                electionTimeoutMs,
                namespaces,
                wanted,
                qdrant.ports().stream().map(p -> p == 0 ? FreePorts.next() : p).toList(),
                compact);
        return LocalCluster.create(place.directory, shape, List.of(launcher().toString()), etcd());
      } catch (IllegalArgumentException e) {
        throw new UsageException(Optional.ofNullable(e.getMessage()).orElse("wrong argument"));
      }
    }

    private static Path launcher() {
      return Path.of(System.getProperty("vecraft.launcher", "vecraft")).toAbsolutePath();
    }

    private static Path etcd() {
      String named = System.getenv("VECRAFT_ETCD");
      if (named != null) {
        return Path.of(named);
      }
      return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
          .map(directory -> Path.of(directory, "etcd"))
          .filter(Files::isExecutable)
          .findFirst()
          .orElseThrow(() ->
              new UsageException(
                  "a cluster needs etcd: install it, or name the program in VECRAFT_ETCD"));
    }
  }

  @Command(
      name = "status",
      mixinStandardHelpOptions = true,
      description = "Show the processes, whether they are ready, and where replicas are.")
  static final class Status extends Action {
    @Override
    void run(LocalCluster cluster, Output out) {
      var rows = new ArrayList<List<String>>();
      for (LocalProcess process : cluster.processes()) {
        boolean runs = process.handle().isPresent();
        rows.add(
            List.of(
                process.name(),
                process.role(),
                runs ? Long.toString(process.pid()) : "-",
                !runs ? "down" : cluster.isReady(process.name()) ? "ready" : "not ready",
                process.log().toString()));
      }
      out.table(List.of("NAME", "ROLE", "PID", "STATE", "LOG"), rows);
      ClusterPlacement.show(cluster, out);
    }
  }

  @Command(
      name = "kill",
      mixinStandardHelpOptions = true,
      description = "End a process at once, as a crash does; 'restart' brings it back.")
  static final class Kill extends OneAction {
    @Override
    void run(LocalCluster cluster, Output out) throws IOException {
      cluster.signal(name, LocalCluster.Signal.KILL);
      out.line("%s is killed", name);
    }
  }

  @Command(
      name = "pause",
      mixinStandardHelpOptions = true,
      description = "Stop a process where it is.")
  static final class Pause extends OneAction {
    @Override
    void run(LocalCluster cluster, Output out) throws IOException {
      cluster.signal(name, LocalCluster.Signal.STOP);
      out.line("%s is paused", name);
    }
  }

  @Command(
      name = "resume",
      mixinStandardHelpOptions = true,
      description = "Resume a paused process.")
  static final class Resume extends OneAction {
    @Override
    void run(LocalCluster cluster, Output out) throws IOException {
      cluster.signal(name, LocalCluster.Signal.CONT);
      out.line("%s is resumed", name);
    }
  }

  @Command(
      name = "restart",
      mixinStandardHelpOptions = true,
      description = "End a process in order if it runs, start it and wait until it is ready.")
  static final class Restart extends OneAction {
    @Override
    void run(LocalCluster cluster, Output out) throws IOException {
      cluster.stop(name, Duration.ofMinutes(1));
      cluster.start(name);
      cluster.awaitReady(name, START_PATIENCE);
      out.line("%s is ready", name);
    }
  }

  @Command(
      name = "partition",
      mixinStandardHelpOptions = true,
      description = "Cut a process from the network; needs a cluster made with --namespaces.")
  static final class Partition extends OneAction {
    @Option(
        names = "--from",
        paramLabel = "NAME",
        description = "Cut it from this process alone; may be repeated.")
    List<String> others = List.of();

    @Option(names = "--one-way", description = "It is heard and hears nothing itself.")
    boolean oneWay;

    @Override
    void run(LocalCluster cluster, Output out) throws IOException {
      List<String> cut =
          others.isEmpty()
              ? cluster.processes().stream()
                  .map(LocalProcess::name)
                  .filter(other -> !other.equals(name))
                  .toList()
              : others;
      for (String other : cut) {
        cluster.cut(other, name);
        if (!oneWay) {
          cluster.cut(name, other);
        }
      }
      out.line("%s is cut from %s", name, String.join(", ", cut));
    }
  }

  @Command(
      name = "heal",
      mixinStandardHelpOptions = true,
      description = "Undo all cuts of the network.")
  static final class Heal extends Action {
    @Override
    void run(LocalCluster cluster, Output out) throws IOException {
      cluster.heal();
      out.line("the network is whole");
    }
  }

  @Command(name = "down", mixinStandardHelpOptions = true, description = "End all processes.")
  static final class Down extends Action {
    @Option(names = "--delete", description = "Delete the data and the logs as well.")
    boolean delete;

    @Override
    void run(LocalCluster cluster, Output out) throws IOException {
      if (!cluster.down()) {
        out.line("warning: the archive is behind, and may lack the last writes");
      }
      if (delete) {
        try (Stream<Path> files = Files.walk(cluster.directory())) {
          for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(file);
          }
        }
      }
      out.line(delete ? "the cluster is down and deleted" : "the cluster is down");
    }
  }
}
