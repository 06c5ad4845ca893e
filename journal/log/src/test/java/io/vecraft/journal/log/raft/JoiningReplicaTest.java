package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.partition.PartitionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The second replica of a partition, without which the first soon has no majority. */
@Tag("ci_tier")
final class JoiningReplicaTest {
  private static final int PARTITION = Partitions.FIRST_DATA;
  private static final PartitionSettings SETTINGS =
      new PartitionSettings(PARTITION, new Partitions(2), Duration.ofMinutes(10), 1000, 1);

  @TempDir Path directory;

  @Test
  void itVotesAfterARestartThatHasKeptTheFinalMembersFromIt() {
    try (var cluster =
        new RaftCluster(
            directory, List.of(SETTINGS), UnaryOperator.identity(), 1, UnaryOperator.identity())) {
      RaftPeerProto founder = RaftNode.peer(cluster.member("a")).getRaftPeerProto();
      RaftPeerProto newcomer = RaftNode.peer(cluster.member("b")).getRaftPeerProto();
      var both = RaftConfigurationProto.newBuilder().addPeers(founder).addPeers(newcomer).build();
      var joint = both.toBuilder().addOldPeers(founder).build();

      // The founder has both entries of the change, and the newcomer has only the first.
      store(cluster, "a", "b", List.of(joint, both));
      store(cluster, "b", "a", List.of(joint));
      cluster.start("a");
      cluster.start("b");

      assertThat(cluster.nameOf(cluster.leader(PARTITION))).isEqualTo("a");
      assertThat(cluster.fatal).isEmpty();
    }
  }

  /** Puts entries of a late term into the log of a replica that runs alone for that. */
  private static void store(
      RaftCluster cluster, String id, String sender, List<RaftConfigurationProto> entries) {
    cluster.changes =
        config -> config.withElectionTimeout(Duration.ofSeconds(50), Duration.ofMinutes(1));
    cluster.start(id);
    try (var leader = new ScriptedLeader(cluster.member(id), cluster.logs(PARTITION).get(id))) {
      AppendEntriesRequestProto.Builder request =
          leader.request(sender, 1_000, null, entries.size(), -1).toBuilder();
      for (int i = 0; i < entries.size(); i++) {
        request.getEntriesBuilder(i).setConfigurationEntry(entries.get(i));
      }
      assertThat(leader.send(request.build(), _ -> true).join()).isEqualTo(Optional.of(true));
    }
    cluster.stop(id);
    cluster.changes = UnaryOperator.identity();
  }
}
