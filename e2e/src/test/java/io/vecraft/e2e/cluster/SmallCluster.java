package io.vecraft.e2e.cluster;

import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A cluster of processes with three journal nodes, two storage nodes and two data partitions. */
final class SmallCluster {
  static final Duration PATIENCE = Duration.ofMinutes(4);

  private SmallCluster() {}

  /** What is done with a cluster. */
  interface Action {
    void run(LocalCluster cluster, Rest rest) throws IOException;
  }

  /**
   * Creates one in a new directory, and ends it after the action.
   *
   * @param environment of all processes, as {@code NAME=VALUE}
   */
  static void run(Path directory, List<String> environment, Action action) throws IOException {
    var setup =
        new ClusterSetup().journals(3).storages(2).replicas(2).graceSeconds(3).dataPartitions(2);
    setup.environment(environment);
    setup.run(
        directory,
        cluster -> {
          try (var rest = ClusterCalls.connect(cluster)) {
            action.run(cluster, rest);
          }
        });
  }

  /** The processes of a role. */
  static List<LocalProcess> processes(LocalCluster cluster, String role) {
    return cluster.processes().stream().filter(process -> process.role().equals(role)).toList();
  }
}
