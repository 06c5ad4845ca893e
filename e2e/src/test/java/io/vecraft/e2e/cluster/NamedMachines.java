package io.vecraft.e2e.cluster;

import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A cluster whose processes have separate networks and find each other by name, so that a machine
 * can vanish and return with another address.
 */
final class NamedMachines implements AutoCloseable {
  private static final Pattern ADDRESS = Pattern.compile("\\d+\\.\\d+\\.\\d+\\.\\d+");

  private final Path directory;
  private final Path hosts;
  private LocalCluster cluster;
  private int nextAddress = 100;

  /** Creates it, without starting it. */
  NamedMachines(Path directory, ClusterSetup setup) throws IOException {
    this.directory = directory;
    this.hosts = directory.resolve("hosts");
    // Tests do not start processes with the launcher, which sets these times.
    String options =
        "JDK_JAVA_OPTIONS=-Dsun.net.inetaddr.ttl=5 -Dsun.net.inetaddr.negative.ttl=1"
            + " -Djdk.net.hosts.file="
            + hosts;
    cluster = setup.namespaces(true).environment(List.of(options)).create(directory);
    Map<String, String> names =
        cluster.processes().stream()
            .collect(Collectors.toMap(LocalProcess::host, LocalProcess::name));
    change(p -> with(p, p.command().stream().map(w -> named(p, w, names)).toList(), p.host()));
  }

  /** etcd listens only on addresses, and its lone member has no peer that must find it. */
  private static String named(LocalProcess process, String word, Map<String, String> names) {
    return process.role().equals("etcd")
        ? word.replace(process.host(), word.startsWith("--listen-client") ? "0.0.0.0" : "127.0.0.1")
        : ADDRESS.matcher(word).replaceAll(found -> names.getOrDefault(found.group(), "$0"));
  }

  LocalCluster processes() {
    return cluster;
  }

  /**
   * Ends a process whose peers receive nothing more from it, not even the end of a connection. Its
   * machine gets another address, but its name keeps the old one until {@link #bringBack}.
   */
  void vanish(String name) throws IOException {
    LocalProcess process = cluster.process(name);
    String network = SystemCommand.run("ip", "netns", "identify", process.pid());
    SystemCommand.run("ip", "-n", network, "addr", "flush", "dev", "eth0");
    cluster.signal(name, LocalCluster.Signal.KILL);
    SystemCommand.run(
        "ip", "-n", network, "addr", "add", newAddress(process) + "/24", "dev", "eth0");
  }

  /** Starts the process that has vanished last, at its new address. */
  void bringBack(String name) throws IOException {
    change(p -> p.name().equals(name) ? with(p, p.command(), newAddress(p)) : p);
    nextAddress++;
    cluster.start(name);
  }

  private String newAddress(LocalProcess process) {
    return process.host().replaceFirst("\\d+$", Integer.toString(nextAddress));
  }

  private static LocalProcess with(LocalProcess p, List<String> command, String host) {
    String health = p.health().replace(p.host(), host);
    return new LocalProcess(
        p.name(), p.role(), command, p.log(), health, host, p.pid(), p.startMillis());
  }

  /** Rewrites the cluster's file, and then the names, which each JVM reads at every lookup. */
  private void change(UnaryOperator<LocalProcess> change) throws IOException {
    var file = directory.resolve("cluster.json").toFile();
    LocalCluster.Saved saved = Rest.JSON.readValue(file, LocalCluster.Saved.class);
    List<LocalProcess> processes = saved.processes().stream().map(change).toList();
    Rest.JSON.writeValue(
        file, new LocalCluster.Saved(saved.shape(), saved.subnet(), processes, saved.endpoints()));
    cluster = LocalCluster.find(directory).orElseThrow();

    var lines = new ArrayList<String>();
    lines.add("127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName());
    processes.forEach(p -> lines.add(p.host() + " " + p.name()));
    Files.move(
        Files.write(directory.resolve("hosts.new"), lines), hosts, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void close() throws IOException {
    ClusterSetup.kill(cluster);
    cluster.down();
  }
}
