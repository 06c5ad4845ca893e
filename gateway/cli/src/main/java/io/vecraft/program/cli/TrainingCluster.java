package io.vecraft.program.cli;

import io.vecraft.common.Threads;
import io.vecraft.program.local.ClusterShape;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs every role of a cluster in this process, so that the JVM records the classes of all. */
final class TrainingCluster {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(100);
  static final ClusterShape SHAPE =
      new ClusterShape(
          /* journals= */ 1,
          /* storages= */ 1,
          /* queries= */ 1,
          /* gateways= */ 1,
          /* controls= */ 1,
          /* replicas= */ 1,
          /* graceSeconds= */ 300,
          /* dataPartitions= */ 1,
          /* firstPort= */ 0,
          /* heap= */ "",
          /* electionTimeoutMs= */ 1_000,
          /* namespaces= */ false,
          /* models= */ List.of(),
          /* qdrantPorts= */ List.of(),
          /* compact= */ false);

  private static final Map<String, String> ENVIRONMENT =
      Map.of("VECRAFT_DRAIN_MS", "0", "VECRAFT_WARM_UP_S", "0");

  private TrainingCluster() {}

  /** Starts the cluster in a new directory, gives its endpoint to the client, and stops it. */
  static void run(Path directory, Path etcd, ClusterShape shape, Consumer<URI> client)
      throws IOException, InterruptedException {
    LocalCluster cluster = LocalCluster.create(directory, shape, List.of(), etcd);
    var roles = new ArrayList<Thread>();
    try {
      for (LocalProcess process : cluster.processes()) {
        if (process.role().equals("etcd")) {
          cluster.start(process.name());
          cluster.awaitReady(process.name(), TIMEOUT);
        } else {
          String[] arguments = process.command().toArray(String[]::new);
          roles.add(Threads.startOnPlatform("role", () -> Vecraft.run(ENVIRONMENT, arguments)));
        }
      }
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      while (!cluster.processes().stream().map(LocalProcess::name).allMatch(cluster::isReady)) {
        if (System.nanoTime() - deadline > 0 || !roles.stream().allMatch(Thread::isAlive)) {
          throw new IOException("the cluster of the training has not become ready");
        }
        Thread.sleep(POLL);
      }
      client.accept(URI.create(cluster.endpoints().getFirst()));
    } finally {
      for (Thread role : roles.reversed()) {
        role.interrupt();
        role.join(TIMEOUT.toMillis());
      }
      cluster.down();
    }
  }
}
