package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.partition.PartitionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose stream broke sends entries again while the follower still writes them. */
@Tag("ci_tier")
final class RepeatedEntriesTest {
  private static final int PARTITION = Partitions.FIRST_DATA;
  private static final PartitionSettings SETTINGS =
      new PartitionSettings(PARTITION, new Partitions(2), Duration.ofMinutes(10), 1000, 1);
  private static final long TERM = 1_000;
  private static final int ROUNDS = 300;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aFollowerAcknowledgesOnlyWhatItHasFlushed(int repeatedCount) {
    try (var cluster = new RaftCluster(directory, List.of(SETTINGS), UnaryOperator.identity())) {
      RaftCluster.each(List.of("a", "b"), cluster::stop);
      RaftLog follower = cluster.logs(PARTITION).get("c");
      var log = follower.division().getRaftLog();
      Function<AppendEntriesReplyProto, Boolean> flushed =
          reply -> log.getFlushIndex() >= reply.getMatchIndex();
      try (var leader = new ScriptedLeader(cluster.member("c"), follower)) {
        for (int round = 0; round < ROUNDS; round++) {
          TermIndex last = log.getLastEntryTermIndex();
          var first = leader.send(leader.request("a", TERM, last, 1, -1), flushed);
          var repeated = leader.send(leader.request("a", TERM, last, repeatedCount, -1), flushed);
          assertThat(List.of(first.join(), repeated.join()))
              .as("round %d", round)
              .contains(Optional.of(true))
              .doesNotContain(Optional.of(false));
        }
      }
    }
  }
}
