package io.vecraft.e2e.cluster;

import io.vecraft.common.net.FreePorts;
import io.vecraft.e2e.program.Program;
import io.vecraft.program.local.ClusterShape;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings of a test's cluster by name; {@link ClusterShape} explains them. By default there is
 * one process of each role, one replica of each shard and one data partition.
 */
public final class ClusterSetup {
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final int FREE_PORTS = 0;

  /** CI uploads this directory after a failure. */
  private static final Path LOGS_OF_SUITES =
      Path.of("../target/suites").toAbsolutePath().normalize();

  private int journals = 1;
  private int storages = 1;
  private int queries = 1;
  private int gateways = 1;
  private int controls = 1;
  private int replicas = 1;
  private int graceSeconds = 300;
  private int dataPartitions = 1;
  private String heap = "192m";
  private int electionTimeoutMs = 1_000;
  private boolean namespaces;
  private boolean compact;
  private List<Integer> qdrantPorts = List.of();
  private List<String> environment = List.of();
  private List<String> program = List.of();
  private Step preparation = _ -> {};

  /** What a test does with its cluster. */
  public interface Step {
    void run(LocalCluster cluster) throws IOException;
  }

  public ClusterSetup journals(int value) {
    journals = value;
    return this;
  }

  /** Gives the journal nodes all roles, and a heap for these. */
  public ClusterSetup compact(boolean value) {
    compact = value;
    heap = value ? "512m" : heap;
    return this;
  }

  public ClusterSetup storages(int value) {
    storages = value;
    return this;
  }

  ClusterSetup queries(int value) {
    queries = value;
    return this;
  }

  ClusterSetup gateways(int value) {
    gateways = value;
    return this;
  }

  public ClusterSetup controls(int value) {
    controls = value;
    return this;
  }

  public ClusterSetup replicas(int value) {
    replicas = value;
    return this;
  }

  public ClusterSetup graceSeconds(int value) {
    graceSeconds = value;
    return this;
  }

  public ClusterSetup dataPartitions(int value) {
    dataPartitions = value;
    return this;
  }

  ClusterSetup heap(String value) {
    heap = value;
    return this;
  }

  ClusterSetup electionTimeoutMs(int value) {
    electionTimeoutMs = value;
    return this;
  }

  ClusterSetup namespaces(boolean value) {
    namespaces = value;
    return this;
  }

  /** Lets the first gateway serve Qdrant's API on a free port. */
  public ClusterSetup qdrant() {
    qdrantPorts = FreePorts.next(1);
    return this;
  }

  /** Sets variables of all processes, as {@code NAME=VALUE}. */
  public ClusterSetup environment(List<String> value) {
    environment = value;
    return this;
  }

  /** Sets the command that runs the program, in place of today's build. */
  public ClusterSetup program(List<String> value) {
    program = value;
    return this;
  }

  /** Sets what {@link #run} does before any process starts. */
  ClusterSetup preparation(Step value) {
    preparation = value;
    return this;
  }

  /** Creates the cluster in a new directory, without starting it. */
  public LocalCluster create(Path directory) throws IOException {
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
            FREE_PORTS,
            heap,
            electionTimeoutMs,
            namespaces,
            List.of(),
            qdrantPorts,
            compact);
    var command = new ArrayList<String>();
    if (!environment.isEmpty()) {
      command.add("env");
      command.addAll(environment);
    }
    command.addAll(program.isEmpty() ? Program.role(heap) : program);
    return LocalCluster.create(directory, shape, command, Program.etcd());
  }

  /** Starts the cluster, runs the test, and kills the cluster. A failure keeps the logs. */
  public void run(Path directory, Step test) throws IOException {
    LocalCluster cluster = create(directory);
    try {
      preparation.run(cluster);
      cluster.start();
      awaitReady(cluster);
      test.run(cluster);
    } catch (IOException | RuntimeException | Error e) {
      keepLogs(cluster);
      throw e;
    } finally {
      kill(cluster);
      cluster.down();
    }
  }

  /** Prints the end of each log, and copies the whole, because JUnit deletes the directory. */
  static void keepLogs(LocalCluster cluster) throws IOException {
    Path kept =
        Files.createTempDirectory(Files.createDirectories(LOGS_OF_SUITES), "failed-cluster-");
    for (LocalProcess process : cluster.processes()) {
      if (Files.exists(process.log())) {
        Path copy = Files.copy(process.log(), kept.resolve(process.log().getFileName()));
        System.out.println("== " + copy + "\n" + cluster.logEnd(process.name()));
      }
    }
  }

  /** Ends a cluster whose data is not needed. Stopped in order, each process waits for calls. */
  static void kill(LocalCluster cluster) {
    for (LocalProcess process : cluster.processes()) {
      process.handle().filter(ProcessHandle::destroyForcibly).ifPresent(p -> p.onExit().join());
    }
  }

  static void awaitReady(LocalCluster cluster) throws IOException {
    for (LocalProcess process : cluster.processes()) {
      cluster.awaitReady(process.name(), TIMEOUT);
    }
  }
}
