package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.ClusterCalls.send;
import static io.vecraft.e2e.cluster.ClusterSetup.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.e2e.history.AgreeingReplicas;
import io.vecraft.e2e.history.HistoryWorkload;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalCluster.Signal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The short forms of {@link RollingRestartTest}, {@link LostJournalNodeTest}, {@link
 * ClusterPlacementTest} and {@link ClusterSplitTest}. They share one cluster, because starting its
 * processes costs more than any of the scenarios.
 */
@Tag("last_tier")
@Tag("etcd")
class ClusterLifeTest {
  private static final String KEPT = "kept";
  private static final String PATH = "/v1/collections/" + KEPT;
  private static final int REPLICAS = 2;
  private static final int GRACE_S = 10;
  private static final int SHARDS = 2;

  @TempDir Path directory;

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));
  private int written;

  @Test
  void nothingIsLostWhileNodesAreRestartedAndReplacedAndShardsSplit() throws IOException {
    var setup = new ClusterSetup().journals(3).storages(2).replicas(REPLICAS).graceSeconds(GRACE_S);
    setup.run(
        directory, cluster -> UnderClients.run(cluster, random, 1, rest -> live(cluster, rest)));
  }

  private void live(LocalCluster cluster, Rest rest) throws IOException {
    send(rest, "PUT", PATH, "{\"dimension\":2,\"shards\":1}");
    writeAndCount(rest);
    var collections = new ArrayList<>(HistoryWorkload.collections());
    collections.add(KEPT);
    var journals = new ArrayList<>(List.of("journal-1", "journal-2", "journal-3"));
    Collections.shuffle(journals, random);

    for (String collection : collections) {
      send(rest, "PATCH", "/v1/collections/" + collection, "{\"shards\":%d}".formatted(SHARDS));
    }
    loseDisk(cluster, "storage-1");
    loseDisk(cluster, journals.getFirst());
    String added = cluster.addStorage(NodePool.SHARED);
    cluster.start(added);
    cluster.start(journals.getFirst());
    writeAndCount(rest);
    ClusterStates.awaitReplaced(cluster, rest, journals.getFirst(), 2);
    ClusterStates.awaitPlaced(
        cluster, SHARDS * collections.size(), REPLICAS, List.of("storage-2", added));

    // While one of these is away, the cluster depends on a node that has copied its data.
    restart(cluster, rest, journals.getLast());
    restart(cluster, rest, "storage-2");
    writeAndCount(rest);
    AgreeingReplicas.check(rest, KEPT, REPLICAS);
  }

  private void loseDisk(LocalCluster cluster, String node) throws IOException {
    System.out.println(node + " loses its disk");
    cluster.signal(node, Signal.KILL);
    MoreFiles.deleteRecursively(
        directory.resolve("data").resolve(node), RecursiveDeleteOption.ALLOW_INSECURE);
  }

  private void restart(LocalCluster cluster, Rest rest, String node) throws IOException {
    System.out.println(node + " restarts");
    cluster.stop(node, TIMEOUT);
    writeAndCount(rest);
    cluster.start(node);
    cluster.awaitReady(node, TIMEOUT);
  }

  /** The cluster must accept a record, and have every earlier one. */
  private void writeAndCount(Rest rest) {
    written++;
    String record = "{\"id\":\"r%d\",\"vector\":[%d,1]}".formatted(written, written);
    send(rest, "POST", PATH + "/vectors", "{\"vectors\":[" + record + "]}");
    JsonNode count =
        send(rest, "POST", PATH + "/vectors/count", "{\"consistency_level\":\"strong\"}");
    assertThat(count.path("count").asInt()).as("%s", count).isEqualTo(written);
  }
}
