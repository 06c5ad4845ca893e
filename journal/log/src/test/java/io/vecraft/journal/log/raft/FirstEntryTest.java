package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.partition.PartitionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower whose leaders have committed nothing yet. */
@Tag("ci_tier")
final class FirstEntryTest {
  private static final int PARTITION = Partitions.FIRST_DATA;
  private static final PartitionSettings SETTINGS =
      new PartitionSettings(PARTITION, new Partitions(2), Duration.ofMinutes(10), 1000, 1);

  /** Longer than the test, so that the logs have only what the test sends. */
  private static final Duration NO_ELECTION = Duration.ofSeconds(100);

  @TempDir Path directory;

  @Test
  void aHeartbeatDoesNotCommitTheEntryOfTheFormerLeader() {
    try (var cluster = cluster();
        var leader = leader(cluster)) {
      assertThat(commitAfter(leader, leader.request("a", 1, null, 1, -1))).isEqualTo(-1);

      assertThat(commitAfter(leader, leader.request("b", 2, null, 0, 5))).isEqualTo(-1);

      assertThat(commitAfter(leader, leader.request("b", 2, null, 1, 5))).isZero();
      var next = leader.request("b", 2, TermIndex.valueOf(2, 0), 5, 5);
      assertThat(commitAfter(leader, next)).isEqualTo(5);
    }
  }

  @Test
  void theFirstEntriesDoNotCommitTheOneThatFollowsThem() {
    try (var cluster = cluster();
        var leader = leader(cluster)) {
      assertThat(commitAfter(leader, leader.request("a", 1, null, 3, -1))).isEqualTo(-1);

      // The second leader has two of the three entries, and another one in place of the third.
      var shared = leader.request("b", 1, null, 2, 2).toBuilder().setLeaderTerm(2).build();
      assertThat(commitAfter(leader, shared)).isEqualTo(1);

      var other = leader.request("b", 2, TermIndex.valueOf(1, 1), 1, 2);
      assertThat(commitAfter(leader, other)).isEqualTo(2);
    }
  }

  @Test
  void aHeartbeatAcknowledgesAnEntryWhoseAcknowledgementWasLost() {
    try (var cluster = cluster();
        var leader = leader(cluster)) {
      commitAfter(leader, leader.request("a", 1, null, 2, -1));

      var heartbeat = leader.request("a", 1, TermIndex.valueOf(1, 0), 0, -1);
      await()
          .until(
              () -> leader.send(heartbeat, AppendEntriesReplyProto::getMatchIndex).join(),
              Optional.of(0L)::equals);

      var ofAnotherLog = leader.request("b", 2, TermIndex.valueOf(2, 1), 0, -1);
      assertThat(leader.send(ofAnotherLog, reply -> reply).join()).isEmpty();
    }
  }

  private RaftCluster cluster() {
    return new RaftCluster(
        directory,
        List.of(SETTINGS),
        config -> config.withElectionTimeout(NO_ELECTION, NO_ELECTION.plusSeconds(1)));
  }

  private static ScriptedLeader leader(RaftCluster cluster) {
    return new ScriptedLeader(cluster.member("c"), cluster.logs(PARTITION).get("c"));
  }

  private static long commitAfter(ScriptedLeader leader, AppendEntriesRequestProto request) {
    return leader.send(request, AppendEntriesReplyProto::getFollowerCommit).join().orElseThrow();
  }
}
