package io.vecraft.e2e.cluster;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.history.HistoryWorkload;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalCluster.Signal;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Collections grow from one shard to eight under the history checker, while a process is killed at
 * each step of a split. A restore of the result agrees.
 */
@Tag("last_tier")
@Tag("etcd")
class ClusterSplitTest {
  private static final Duration PATIENCE = ClusterSetup.TIMEOUT;

  @TempDir Path directory;

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));

  @Test
  void oneShardBecomesEightWhileProcessesAreKilled() throws IOException {
    Path archive = directory.resolve("archive");
    var setup =
        new ClusterSetup()
            .storages(3)
            .replicas(2)
            .dataPartitions(2)
            .environment(List.of("VECRAFT_ARCHIVE=" + archive));
    setup.run(
        directory.resolve("cluster"),
        cluster -> {
          UnderClients.run(cluster, random, 1, rest -> grow(cluster, rest));
          try (Rest rest = ClusterCalls.connect(cluster)) {
            // A single node cannot restore a moment at which the children are being spread.
            awaitShards(
                rest,
                all ->
                    all.allMatch(s ->
                        Collections.frequency(s.findValuesAsText("partition"), "3") == s.size() / 2
                            && s.findValue("moving_to") == null));
            new ArchivedCluster(rest, archive, directory.resolve("scratch"))
                .check(HistoryWorkload.collections());
          }
        });
  }

  private void grow(LocalCluster cluster, Rest rest) throws IOException {
    var roles =
        new ArrayList<>(
            List.of(
                "storage", "control", "journal", "storage", "query", "control", "storage",
                "storage", "journal"));
    Collections.shuffle(roles, random);
    Iterator<String> victims = roles.iterator();
    for (int shards : List.of(2, 4, 8)) {
      for (String collection : HistoryWorkload.collections()) {
        ClusterCalls.send(
            rest, "PATCH", "/v1/collections/" + collection, "{\"shards\":%d}".formatted(shards));
      }
      // When the split is wanted, while children are built, and while a parent is about to go.
      killAndRestart(cluster, victims.next(), random);
      awaitShards(
          rest,
          all -> all.anyMatch(s -> s.size() > shards / 2 || s.findValue("splitting_into") != null));
      killAndRestart(cluster, victims.next(), random);
      awaitShards(rest, all -> all.allMatch(s -> s.size() == shards));
      killAndRestart(cluster, victims.next(), random);
    }
  }

  static void killAndRestart(LocalCluster cluster, String role, Random random) throws IOException {
    List<LocalProcess> processes = SmallCluster.processes(cluster, role);
    String name = processes.get(random.nextInt(processes.size())).name();
    cluster.signal(name, Signal.KILL);
    await().atMost(PATIENCE).until(() -> cluster.process(name).handle().isEmpty());
    cluster.start(name);
    cluster.awaitReady(name, PATIENCE);
  }

  /** Waits for a condition on the {@code shard_states} of all collections. */
  private static void awaitShards(Rest rest, Predicate<Stream<JsonNode>> condition) {
    await()
        .atMost(PATIENCE)
        .until(() ->
            condition.test(
                ClusterCalls.send(rest, "GET", "/v1/collections", "")
                    .path("collections")
                    .valueStream()
                    .map(c -> c.path("shard_states"))));
  }
}
