package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.ClusterCalls.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalCluster.Signal;
import io.vecraft.program.local.LocalDataNodes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster gets data nodes while clients read and write. One loses its disk, one is lost for good,
 * and one is drained. A partition that was placed by hand stays where it is.
 */
@Tag("last_tier")
@Tag("etcd")
class JournalDataNodesTest {
  private static final int BY_HAND = 4;
  private static final int NODES = 5;

  @TempDir Path directory;

  @Test
  void partitionsFollowTheDataNodesAndNothingIsLost() throws IOException {
    long seed = Long.getLong("vecraft.seed", 1);
    System.out.printf("Data nodes: -Dvecraft.seed=%d%n", seed);
    new ClusterSetup()
        .storages(2)
        .replicas(2)
        .graceSeconds(3)
        .dataPartitions(2)
        .run(
            directory,
            cluster -> UnderClients.run(cluster, new Random(seed), rest -> live(cluster, rest)));
  }

  private void live(LocalCluster cluster, Rest rest) throws IOException {
    rest.send("PUT", "/v1/journal/" + BY_HAND, "", "{\"pool\":\"shared\"}").ok();
    LocalDataNodes.growTo(cluster, NODES);
    cluster.start();
    List<String> nodes = LocalDataNodes.names(cluster);
    awaitEven(rest, nodes);

    String wiped = nodes.getLast();
    Path data = directory.resolve("data").resolve(wiped);
    cluster.signal(wiped, Signal.KILL);
    MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
    cluster.start(wiped);
    Awaitility.await()
        .atMost(ClusterSetup.TIMEOUT)
        .ignoreException(NoSuchFileException.class)
        .until(() -> hasPartitions(data));
    awaitEven(rest, nodes);

    cluster.signal(nodes.get(0), Signal.KILL);
    awaitEven(rest, nodes.subList(1, NODES));

    rest.send("PUT", "/v1/nodes/" + nodes.get(1) + "/drain", "", "{}").ok();
    cluster.signal("control-1", Signal.KILL);
    cluster.start("control-1");
    Awaitility.await()
        .atMost(ClusterSetup.TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> rest.get("/v1/cluster").body().at("/leaving/0/replicas_left").asInt(-1) == 0);
    // A node without partitions is known too.
    rest.send("PUT", "/v1/nodes/" + nodes.get(1) + "/drain", "", "{}").ok();
    cluster.signal(nodes.get(1), Signal.KILL);
    awaitEven(rest, nodes.subList(2, NODES));
    assertThat(partition(rest, BY_HAND).path("replicas"))
        .map(JsonNode::asText)
        .containsExactly("journal-1");
  }

  private static boolean hasPartitions(Path data) throws IOException {
    return MoreFiles.listFiles(data).stream()
        .anyMatch(file -> file.getFileName().toString().startsWith("partition-"));
  }

  /** For some passes of the controller, because nothing moves between two repairs either. */
  private static void awaitEven(Rest rest, List<String> nodes) {
    Awaitility.await()
        .atMost(ClusterSetup.TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .during(Duration.ofSeconds(5))
        .untilAsserted(() -> {
          JsonNode partitions = rest.get("/v1/journal").ok().path("partitions");
          assertThat(partitions.findValuesAsText("moving")).containsOnly("false");
          List<String> replicas =
              partitions
                  .valueStream()
                  .filter(one -> one.path("pool").asText().equals(LocalDataNodes.POOL))
                  .flatMap(one -> one.path("replicas").valueStream())
                  .map(JsonNode::asText)
                  .toList();
          assertThat(replicas).hasSize(3 * (NODES - 1)).isSubsetOf(nodes);
          int least = replicas.size() / nodes.size();
          assertThat(nodes)
              .map(node -> Collections.frequency(replicas, node))
              .isSubsetOf(least, least + 1);
        });
    System.out.println("The partitions are spread over " + nodes);
  }
}
