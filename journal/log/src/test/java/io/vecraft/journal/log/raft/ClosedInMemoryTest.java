package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.Position;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.partition.PartitionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What closing in memory needs of Ratis. The simulation has the interleavings. */
@Tag("ci_tier")
final class ClosedInMemoryTest {
  private static final int DATA = Partitions.FIRST_DATA;
  private static final PartitionSettings PARTITION =
      new PartitionSettings(DATA, new Partitions(1), Duration.ofMinutes(10), 1000, 1);
  private static final long EARLY = Stamp.of(1_000_000, 0, 0);
  private static final long LATE = Stamp.of(2_000_000, 0, 0);
  private static final Proposal OPEN = new Proposal(EARLY, List.of(Appends.open(1, 0)));

  @TempDir Path directory;
  private RaftCluster cluster;

  @BeforeEach
  void start() {
    cluster = new RaftCluster(directory, List.of(PARTITION), RaftCluster.STEADY);
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.fatal).isEmpty();
  }

  @Test
  void laterEntriesStayAboveTheStampAndDoNotLowerIt() {
    RaftLog leader = cluster.leader(DATA);
    leader.closeInMemory(LATE).join();
    leader.barrier(EARLY).join();
    assertThat(leader.committed().position()).isEqualTo(new Position(0, LATE));
    leader.append(OPEN).join();
    assertThat(leader.lastStamp()).isGreaterThan(LATE);
  }

  @Test
  void aBatchOfAnEarlierTermIsRefused() {
    RaftLog first = cluster.leader(DATA);
    String name = cluster.nameOf(first);
    var inFirstTerm = first.inThisTerm();
    cluster.letAnotherLead(DATA, name);
    cluster.ask(DATA, second -> second.closeInMemory(LATE));
    while (cluster.leader(DATA) != first) {
      cluster.leader(DATA).transferLeadership(Optional.of(name)).exceptionally(_ -> null).join();
    }
    assertThatThrownBy(inFirstTerm.apply(OPEN)::join)
        .cause()
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
    assertThat(cluster.ask(DATA, log -> log.barrier(0)).offset()).isZero();
  }

  @Test
  void aLeaderWithoutAMajorityClosesNothing() {
    RaftLog leader = cluster.leader(DATA);
    leader.closeInMemory(EARLY).join();
    String name = cluster.nameOf(leader);
    RaftCluster.each(
        leader.replicas().stream().filter(id -> !id.equals(name)).toList(), cluster::stop);
    assertThatThrownBy(leader.closeInMemory(LATE)::join).hasCauseInstanceOf(VecraftException.class);
    assertThat(leader.committed().position().closed()).isEqualTo(EARLY);
  }

  @Test
  void onlyTheNamedReplicaInTheSameTermConfirms() {
    RaftLog log = cluster.leader(DATA);
    List<RaftMember> a = List.of(cluster.member("a"));
    try (var peers =
        new PeerTerms(
            RaftConfig.defaults(
                cluster.member("d"), log.members(), RaftCluster.CLUSTER, directory))) {
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> peers.confirm(log.group(), a, log.term()).join());
      assertThat(peers.confirm(log.group(), a, log.term() - 1).join()).as("deposed").isFalse();
      assertThat(peers.confirm(log.group(), a, log.term() + 100).join()).as("behind").isFalse();
      assertThat(peers.confirm(log.group(), List.of(cluster.member("a~2")), log.term()).join())
          .as("another replica at the address")
          .isFalse();
    }
  }
}
