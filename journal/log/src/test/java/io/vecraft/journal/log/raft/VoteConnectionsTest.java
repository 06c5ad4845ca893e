package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.partition.PartitionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VoteConnectionsTest {
  private static final PartitionSettings SETTINGS =
      new PartitionSettings(
          Partitions.FIRST_DATA, new Partitions(2), Duration.ofMinutes(10), 1000, 1);

  @TempDir Path directory;

  @Test
  void aNodeConnectsToEachPeerOnceThatIsUp() {
    try (var cluster = new RaftCluster(directory, List.of(SETTINGS), UnaryOperator.identity())) {
      RaftCluster.each(List.of("b", "c"), cluster::stop);
      cluster.start("b");
      awaitConnected(cluster.node("b"), "a");
      cluster.start("c");
      awaitConnected(cluster.node("b"), "a", "c");
      awaitConnected(cluster.node("c"), "a", "b");
    }
  }

  private static void awaitConnected(RaftNode node, String... peers) {
    await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() ->
            assertThat(node.connected()).map(RaftMember::id).containsExactlyInAnyOrder(peers));
  }
}
