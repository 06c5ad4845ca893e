package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.ClusterSetup.TIMEOUT;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.Placements;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/** Waits for the states in which a cluster has recovered. */
final class ClusterStates {
  private ClusterStates() {}

  /** Waits until a journal node has a replica of each partition and is a member of the clock. */
  static void awaitReplaced(LocalCluster cluster, Rest rest, String node, long epoch)
      throws IOException {
    cluster.awaitReady(node, TIMEOUT);
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsMatching(AssertionError.class::isInstance)
        .until(() -> counts(rest.get("/v1/cluster").ok(), node, epoch));
    System.out.printf("%s counts in epoch %d%n", node, epoch);
  }

  private static boolean counts(JsonNode cluster, String node, long epoch) {
    boolean counts = cluster.path("clock").path("epoch").asLong() == epoch;
    counts &=
        cluster
            .path("clock")
            .path("members")
            .valueStream()
            .anyMatch(m -> m.path("member").asText().startsWith(node));
    for (JsonNode partition : cluster.path("partitions")) {
      counts &= partition.path("replicas").size() == 3;
      counts &= partition.path("replicas").valueStream().anyMatch(r -> r.asText().equals(node));
    }
    return counts;
  }

  /** Waits until every shard has its replicas on these nodes, evenly, and nothing is under way. */
  static Map<String, Integer> awaitPlaced(
      LocalCluster cluster, int shards, int replicas, List<String> nodes) {
    Predicate<Map<String, Integer>> even =
        counts ->
            nodes.containsAll(counts.keySet())
                && counts.values().stream().mapToInt(n -> n).sum() == replicas * shards
                && nodes.stream().allMatch(n -> counts.containsKey(n))
                && spread(counts) <= 1;
    return Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .until(() -> counts(cluster, shards), counts -> counts.filter(even).isPresent())
        .orElseThrow();
  }

  private static int spread(Map<String, Integer> counts) {
    int max = counts.values().stream().mapToInt(n -> n).max().orElse(0);
    int min = counts.values().stream().mapToInt(n -> n).min().orElse(0);
    return max - min;
  }

  /** Replicas that serve on each node; empty while it is not known or something moves. */
  private static Optional<Map<String, Integer>> counts(LocalCluster cluster, int shards) {
    Optional<JsonNode> told = Placements.ask(cluster);
    if (told.isEmpty() || told.get().path("shards").size() != shards) {
      return Optional.empty();
    }
    Map<String, Integer> counts = new TreeMap<>();
    for (JsonNode shard : told.get().path("shards")) {
      for (Map.Entry<String, JsonNode> replica : shard.path("replicas").properties()) {
        if (!replica.getValue().asText().equals("serving")) {
          return Optional.empty();
        }
        counts.merge(replica.getKey(), 1, Integer::sum);
      }
    }
    return Optional.of(counts);
  }
}
