package io.vecraft.program.local;

import io.vecraft.journal.catalog.PartitionHomes;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** The journal's data nodes in a local cluster. */
public final class LocalDataNodes {
  /** The pool that they are in. */
  public static final String POOL = "data";

  private static final int MAX = 16;
  private static final List<String> OF_CONTROLLER = List.of("--data-pool", POOL);

  private LocalDataNodes() {}

  /** Refuses a number of them that cannot work. */
  public static void requireCount(int count) {
    if (count < PartitionHomes.REPLICAS_DEFAULT || count > MAX) {
      throw new IllegalArgumentException(
          "--data-nodes %d not in %d..%d".formatted(count, PartitionHomes.REPLICAS_DEFAULT, MAX));
    }
  }

  /**
   * Adds nodes until there are so many. A controller that does not know their pool yet is stopped;
   * {@link LocalCluster#start()} starts it and them.
   */
  public static void growTo(LocalCluster cluster, int count) throws IOException {
    requireCount(count);
    List<LocalProcess> controllers =
        cluster.processes().stream().filter(p -> p.role().equals("control")).toList();
    if (controllers.isEmpty()) {
      throw new IllegalArgumentException(
          "--data-nodes needs a controller, and the cluster has none");
    }
    int existing = names(cluster).size();
    if (existing > count) {
      throw new IllegalArgumentException(
          "--data-nodes %d: the cluster has %d; 'cluster remove NAME' removes one"
              .formatted(count, existing));
    }
    for (int n = existing; n < count; n++) {
      cluster.addJournal(POOL);
    }
    for (LocalProcess controller : controllers) {
      if (!has(controller, OF_CONTROLLER)) {
        cluster.stop(controller.name(), Duration.ofMinutes(1));
        cluster.addOptions(controller.name(), OF_CONTROLLER);
      }
    }
  }

  /** Their names. */
  public static List<String> names(LocalCluster cluster) {
    return cluster.processes().stream()
        .filter(p -> p.role().equals("journal") && has(p, List.of("--pool", POOL)))
        .map(LocalProcess::name)
        .toList();
  }

  private static boolean has(LocalProcess process, List<String> option) {
    return Collections.indexOfSubList(process.command(), option) >= 0;
  }
}
