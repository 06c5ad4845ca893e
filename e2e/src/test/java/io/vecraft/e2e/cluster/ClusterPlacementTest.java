package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.ClusterStates.awaitPlaced;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.e2e.history.AgreeingReplicas;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalCluster.Signal;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replicas move between real processes while clients write and read: a storage node is added and
 * takes its share, the collection moves to a pool of its own and back, a node is killed for good
 * and its replicas are made elsewhere, a shard moves to another partition. Searches by words and by
 * named vectors keep their answers. {@code -Dvecraft.faults.rounds=N} runs a tenth of that many,
 * {@code -Dvecraft.seed=N} repeats the choices.
 */
@Tag("last_tier")
@Tag("etcd")
class ClusterPlacementTest {
  private static final String COLLECTION = "docs";
  private static final int GRACE_S = 2;
  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final int REPLICAS = 2;

  @TempDir Path directory;

  @Test
  void replicasFollowTheStorageNodes() throws IOException {
    int rounds = Math.max(1, Integer.getInteger("vecraft.faults.rounds", 1) / 10);
    long seed = Long.getLong("vecraft.seed", 1);
    System.out.printf("Placement rounds: %d, -Dvecraft.seed=%d%n", rounds, seed);
    var random = new Random(seed);
    for (int round = 0; round < rounds; round++) {
      round(directory.resolve("round-" + round), new Random(random.nextLong()));
    }
  }

  private static void round(Path directory, Random random) throws IOException {
    var setup =
        new ClusterSetup()
            .storages(2)
            .replicas(REPLICAS)
            .graceSeconds(GRACE_S)
            .dataPartitions(2)
            .heap("160m");
    setup.run(directory, cluster -> move(cluster, 2 + random.nextInt(3), random));
  }

  private static void move(LocalCluster cluster, int shards, Random random) throws IOException {
    URI server = URI.create(cluster.endpoints().getFirst());
    try (var rest = new Rest(server);
        var load = new PlacementLoad(server, COLLECTION, random)) {
      rest.send(
              "PUT",
              "/v1/collections/" + COLLECTION,
              "",
              "{\"dimension\":4,\"metric\":\"l2\",\"shards\":%d,%s}"
                  .formatted(shards, SearchAnswers.DEFINITION))
          .ok();
      awaitPlaced(cluster, shards, REPLICAS, List.of("storage-1", "storage-2"));
      var searches = new SearchAnswers(rest, COLLECTION);
      searches.check(REPLICAS);
      load.start();
      String added = add(cluster, NodePool.SHARED);
      Map<String, Integer> shared =
          awaitPlaced(cluster, shards, REPLICAS, List.of("storage-1", "storage-2", added));
      System.out.println("Shared: " + shared + ", requests: " + load.requests());
      assertThat(load.failures()).isEmpty();
      searches.check(REPLICAS);

      assertThat(
              rest.send("PATCH", "/v1/collections/" + COLLECTION, "", "{\"pool\":\"own\"}")
                  .status())
          .as("a pool without nodes")
          .isEqualTo(409);
      var own = List.of(add(cluster, "own"), add(cluster, "own"));
      rest.send("PATCH", "/v1/collections/" + COLLECTION, "", "{\"pool\":\"own\"}").ok();
      System.out.println("In a pool: " + awaitPlaced(cluster, shards, REPLICAS, own));
      searches.check(REPLICAS);
      rest.send("PATCH", "/v1/collections/" + COLLECTION, "", "{\"pool\":\"shared\"}").ok();
      awaitPlaced(cluster, shards, REPLICAS, List.of("storage-1", "storage-2", added));
      assertThat(load.failures()).isEmpty();

      String victim = random.nextBoolean() ? "storage-1" : added;
      cluster.signal(victim, Signal.KILL);
      List<String> left = new ArrayList<>(List.of("storage-1", "storage-2", added));
      left.remove(victim);
      Map<String, Integer> after = awaitPlaced(cluster, shards, REPLICAS, left);
      System.out.printf(
          "%s is gone: %s, requests: %d, of them failed: %s%n",
          victim, after, load.requests(), load.failures());
      load.end();
      load.compare();
      searches.check(REPLICAS);
      moveToOtherPartition(rest);
      searches.check(REPLICAS);
      AgreeingReplicas.check(rest, COLLECTION, REPLICAS);
    }
  }

  private static void moveToOtherPartition(Rest rest) throws IOException {
    int now =
        rest.get("/v1/collections/" + COLLECTION).ok().at("/shard_states/0/partition").asInt();
    int other = now == Partitions.FIRST_DATA ? now + 1 : Partitions.FIRST_DATA;
    MovingShards.want(rest, COLLECTION, 0, other).ok();
    Awaitility.await()
        .atMost(PATIENCE)
        .until(() -> MovingShards.settled(rest, COLLECTION, PATIENCE) > 0);
  }

  private static String add(LocalCluster cluster, String pool) throws IOException {
    String added = cluster.addStorage(pool);
    cluster.start(added);
    cluster.awaitReady(added, PATIENCE);
    return added;
  }
}
