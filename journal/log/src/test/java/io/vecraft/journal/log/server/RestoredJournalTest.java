package io.vecraft.journal.log.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.raft.RaftCluster;
import io.vecraft.journal.log.raft.RaftMember;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendResult;
import io.vecraft.proto.journal.GetOffsetRequest;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.Record;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Journal nodes that begin with the records of another journal. */
@Tag("ci_tier")
final class RestoredJournalTest {
  private static final ClusterIdentity CLUSTER =
      new ClusterIdentity(new UUID(5, 8), 2, new Partitions(1), List.of(new UUID(5, 7)));
  private static final int DATA = Partitions.FIRST_DATA;
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final List<String> FIRST = List.of("a", "b", "c");
  private static final int BEFORE = 100;

  @TempDir Path directory;
  private final List<RaftMember> members = RaftCluster.members(List.of("a", "b", "c", "d"));
  private final Map<String, JournalServer> nodes = new TreeMap<>();
  private FileClockBound bound;
  private QuorumClock clock;

  @BeforeEach
  void open() {
    bound = FileClockBound.open(directory.resolve("clock"));
    clock = QuorumClock.single(bound, MachineTime.SYSTEM);
  }

  @AfterEach
  void close() {
    RaftCluster.each(List.copyOf(nodes.keySet()), name -> nodes.get(name).close());
    bound.close();
  }

  private JournalConfig config(String name) {
    return JournalConfig.defaults(directory.resolve(name))
        .withPartitions(CLUSTER.partitions())
        .withSegmentBytes(1 << 16);
  }

  private RaftMember member(String name) {
    return members.stream().filter(m -> m.id().equals(name)).findFirst().orElseThrow();
  }

  private ReplicaConfig replica(String name) {
    ReplicaConfig replica =
        ReplicaConfig.defaults(member(name), members.subList(0, 3), CLUSTER)
            .withElectionTimeout(Duration.ofMillis(300), Duration.ofMillis(600));
    return FIRST.contains(name) ? replica : replica.joining();
  }

  private void start(String name) {
    nodes.put(
        name,
        JournalServer.openReplica(
            config(name).withLimits(JournalLimits.REPLICA_DEFAULTS.withAppendBytes(1 << 20)),
            replica(name),
            clock));
  }

  private JournalServer leader() {
    return await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> nodes.values().stream().filter(this::leads).findFirst(), Optional::isPresent)
        .orElseThrow();
  }

  private boolean leads(JournalServer node) {
    var barrier = GetOffsetRequest.newBuilder().setPartition(DATA).build();
    return node.partitions().contains(DATA)
        && node.getOffset(barrier).handle((p, error) -> error == null).join();
  }

  private static Append write(int i) {
    return Appends.of("w" + i, Appends.upsert(1, 0, "r" + i, 3_000));
  }

  private static AppendResult append(Supplier<JournalServer> to, Append append) {
    var batch = AppendBatchRequest.newBuilder().setPartition(DATA).addAppends(append).build();
    return RaftCluster.appendAgain(() -> to.get().appendBatch(batch)).getResults(0);
  }

  private static List<Record> records(JournalServer from) {
    var all = new ArrayList<Record>();
    while (true) {
      List<Record> next =
          from.pull(
                  PullRequest.newBuilder().setPartition(DATA).setFromOffset(all.size() + 1).build())
              .getRecordsList();
      if (next.isEmpty()) {
        return all;
      }
      all.addAll(next);
    }
  }

  @Test
  void theyContinueItAndBringItToNewMembers() {
    AppendResult last;
    List<Record> before;
    try (JournalServer source = JournalServer.open(config("source"), clock)) {
      append(() -> source, Appends.open(1, 0));
      for (int i = 1; i < BEFORE; i++) {
        append(() -> source, write(i));
      }
      last = append(() -> source, write(BEFORE));
      before = records(source);
      assertThat(before).hasSize(BEFORE + 1);
      for (String name : FIRST) {
        // The first attempt is interrupted.
        if (name.equals("b")) {
          var attempts = new ArrayList<Long>();
          assertThat(
                  org.assertj.core.api.Assertions.catchThrowable(() ->
                      JournalRestore.writeReplicas(
                          config(name),
                          replica(name),
                          source,
                          count -> {
                            attempts.add(count);
                            throw new IllegalStateException("interrupted");
                          })))
              .hasMessage("interrupted");
          assertThat(attempts).hasSize(1);
        }
        JournalRestore.writeReplicas(config(name), replica(name), source, count -> {});
      }
    }
    FIRST.forEach(this::start);

    AppendResult repeated = append(this::leader, write(BEFORE));
    assertThat(repeated.getStamp()).isEqualTo(last.getStamp());
    AppendResult next = append(this::leader, write(BEFORE + 1));
    assertThat(next.getOffset()).isEqualTo(last.getOffset() + 1);
    assertThat(next.getStamp()).isGreaterThan(last.getStamp());

    start("d");
    nodes.get("d").joinPartition(DATA, 1);
    RaftCluster.again(() -> leader().admin().addMember(DATA, member("d")));
    for (JournalServer node : nodes.values()) {
      await().atMost(PATIENCE).until(() -> records(node).size() == BEFORE + 2);
      assertThat(records(node)).startsWith(before.toArray(Record[]::new));
    }

    RaftCluster.each(FIRST, name -> nodes.get(name).close());
    FIRST.forEach(this::start);
    assertThat(append(this::leader, write(BEFORE + 2)).getOffset()).isEqualTo(next.getOffset() + 1);
  }
}
