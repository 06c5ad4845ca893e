package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.hooks.VanishingProxy;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.proto.journal.Append;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerConnectionsTest {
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

  @Test
  @Tag("ci_tier")
  void aVoterWhoseMachineHadVanishedIsReachedAgain() throws IOException {
    try (var proxy = new VanishingProxy(0);
        var cluster =
            new RaftCluster(
                directory,
                List.of(SETTINGS),
                RaftCluster.STEADY,
                3,
                m -> m.id().equals("c") ? new RaftMember("c", m.host(), proxy.port()) : m)) {
      proxy.forwardTo(cluster.member("c").port());
      List.of("a", "b").forEach(cluster::start);
      append(cluster, Appends.open(1, 0));
      cluster.start("c");
      awaitOffset(cluster, 1);
      awaitConnected(cluster.node("a"), "b", "c");
      awaitConnected(cluster.node("b"), "a", "c");

      proxy.vanish();
      cluster.stop("c");
      append(cluster, Appends.write("meanwhile", 1, 0));
      awaitConnected(cluster.node("a"), "b");
      awaitConnected(cluster.node("b"), "a");
      cluster.start("c");
      awaitOffset(cluster, 2);
      // The other follower needs its connection for the next election.
      awaitConnected(cluster.node("a"), "b", "c");
      awaitConnected(cluster.node("b"), "a", "c");
      assertThat(cluster.fatal).isEmpty();
    }
  }

  private static void append(RaftCluster cluster, Append append) {
    var batch = new Proposal(Stamp.of(1_000_000, 0, 0), List.of(append));
    cluster.ask(Partitions.FIRST_DATA, log -> log.append(batch));
  }

  private static void awaitOffset(RaftCluster cluster, long offset) {
    RaftLog log = cluster.logs(Partitions.FIRST_DATA).get("c");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> log.committed().position().offset() == offset);
  }

  private static void awaitConnected(RaftNode node, String... peers) {
    await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() ->
            assertThat(node.connected()).map(RaftMember::id).containsExactlyInAnyOrder(peers));
  }
}
