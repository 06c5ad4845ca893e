package io.vecraft.bench.large;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Programs;
import io.vecraft.common.net.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The processes of a single server or of a compact cluster, started as users start them. Their logs
 * remain after the run, and their data does not.
 */
final class Deployment implements AutoCloseable {
  static final String ARCHIVE = "archive";
  static final String ETCD = "etcd";

  /** The node that the clients of a cluster call. */
  static final String GATEWAY = "node-1";

  private static final int CLUSTER_REPLICAS = 2;
  private static final int REVIVALS_MAX = 3;

  private final List<String> program;
  private final LargeLoad.Plan plan;
  private final Path root;
  private final Path logs;
  private final Map<String, String> variables = new HashMap<>();
  private final Map<String, ProcessHandle> processes = new ConcurrentHashMap<>();
  private final Thread atExit = new Thread(this::remove);
  private volatile String endpoint = "http://127.0.0.1:" + FreePorts.next();
  private volatile List<String> healthChecks = List.of(endpoint + "/readyz");
  private volatile boolean shouldRun;
  private volatile boolean givenUp;
  private int revivals;

  Deployment(Harness harness, String name, List<String> program, LargeLoad.Plan plan)
      throws IOException {
    this.program = program;
    this.plan = plan;
    this.root = Files.createDirectories(harness.scratch(name));
    this.logs = Files.createTempDirectory(harness.kept(""), "logs-");
    // A file applies to all processes of a cluster, and unlike a variable it is checked for typos.
    List<String> lines = plan.settings().entrySet().stream().map(Object::toString).toList();
    if (!lines.isEmpty()) {
      variables.put("VECRAFT_CONFIG", Files.write(logs.resolve("settings"), lines).toString());
    }
    if (plan.cluster() && plan.faults()) {
      variables.put("VECRAFT_ARCHIVE", root.resolve(ARCHIVE).toString());
    }
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  Path root() {
    return root;
  }

  Path logs() {
    return logs;
  }

  String endpoint() {
    return endpoint;
  }

  /** The addresses that answer once all processes are ready. */
  List<String> healthChecks() {
    return healthChecks;
  }

  boolean isCluster() {
    return plan.cluster();
  }

  int replicas() {
    return plan.cluster() ? CLUSTER_REPLICAS : 1;
  }

  List<ProcessHandle> processes() {
    return List.copyOf(processes.values());
  }

  /** A server also keeps deleted records for so long, whatever the time-travel window is. */
  Duration longestRequest() {
    return setting("max-timeout-ms", 300_000);
  }

  Duration checkpointInterval() {
    return setting("checkpoint-interval-ms", 60_000);
  }

  private Duration setting(String name, long usualMillis) {
    String variable = "VECRAFT_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    String inFile = plan.settings().getOrDefault(name, Long.toString(usualMillis));
    return Duration.ofMillis(Long.parseLong(System.getenv().getOrDefault(variable, inFile)));
  }

  /** Starts the processes that do not run. They need not be ready when it returns. */
  synchronized void start() {
    if (givenUp) {
      throw new IllegalStateException("the servers have ended");
    }
    try {
      if (plan.cluster()) {
        startCluster();
      } else {
        String port = endpoint.substring(endpoint.lastIndexOf(':') + 1);
        processes.put(
            "server", run("standalone", "--port", port, "--data", directory()).toHandle());
      }
      shouldRun = true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path directory() {
    return root.resolve("servers");
  }

  /** The command fails if a large node is not ready in time, but leaves its processes running. */
  private void startCluster() throws IOException {
    var shape = List.of("--compact", "--port=0", "--replicas=" + CLUSTER_REPLICAS);
    Programs.exitCode(run("cluster", "up", shape, "--directory", directory()));
    Path file = directory().resolve("cluster.json");
    if (!Files.exists(file)) {
      throw new IOException("the cluster was not created; its logs are in " + logs);
    }
    JsonNode saved = Harness.JSON.readTree(file.toFile());
    var checks = new ArrayList<String>();
    for (JsonNode process : saved.required("processes")) {
      checks.add(process.required("health").asText());
      String name = process.required("name").asText();
      long pid = process.required("pid").asLong();
      ProcessHandle.of(pid).filter(_ -> pid > 0).ifPresent(handle -> processes.put(name, handle));
    }
    healthChecks = checks;
    endpoint = saved.at("/endpoints/0").asText();
    if (processes.size() < checks.size()) {
      throw new IOException("the cluster has not started; its logs are in " + logs);
    }
  }

  private Process run(Object... arguments) throws IOException {
    var builder = new ProcessBuilder(Programs.words(program, Programs.words(arguments)));
    builder.environment().putAll(variables);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(logs.resolve("server.log").toFile()));
    return builder.redirectErrorStream(true).start();
  }

  /** Starts processes again that have ended by themselves, and returns whether there were any. */
  boolean revive() {
    if (!shouldRun || processes().stream().allMatch(ProcessHandle::isAlive)) {
      return false;
    }
    synchronized (this) {
      if (!shouldRun || processes().stream().allMatch(ProcessHandle::isAlive)) {
        return false;
      }
      if (++revivals > REVIVALS_MAX) {
        shouldRun = false;
        givenUp = true;
      } else {
        start();
      }
      return true;
    }
  }

  boolean isGivenUp() {
    return givenUp;
  }

  /** Ends all processes of Vecraft as {@code kill -9} does. */
  synchronized void kill() {
    shouldRun = false;
    end(processes.keySet().stream().filter(name -> !name.equals(ETCD)).toList());
  }

  /** Kills a node of the cluster, and deletes its directory. */
  synchronized void lose(String node) {
    shouldRun = false;
    end(List.of(node));
    delete(directory().resolve("data").resolve(node));
  }

  /** Ends the cluster, and deletes all but its archive, from which the next start restores it. */
  synchronized void loseAllButArchive() {
    shouldRun = false;
    end(List.copyOf(processes.keySet()));
    keepLogs("lost-");
    delete(directory());
    variables.remove("VECRAFT_ARCHIVE");
    variables.put("VECRAFT_RESTORE_FROM", root.resolve(ARCHIVE).toString());
  }

  private void end(List<String> names) {
    var ending = new ArrayList<ProcessHandle>();
    names.forEach(name -> Optional.ofNullable(processes.remove(name)).ifPresent(ending::add));
    ending.forEach(ProcessHandle::destroyForcibly);
    ending.forEach(process -> process.onExit().orTimeout(2, TimeUnit.MINUTES).join());
  }

  private void keepLogs(String prefix) {
    Path from = directory().resolve("logs");
    try {
      if (Files.exists(from)) {
        Files.move(from, logs.resolve(prefix + "cluster"));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path directory) {
    try {
      Harness.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private synchronized void remove() {
    shouldRun = false;
    givenUp = true;
    end(List.copyOf(processes.keySet()));
    keepLogs("");
    delete(root);
  }

  @Override
  public void close() {
    remove();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
