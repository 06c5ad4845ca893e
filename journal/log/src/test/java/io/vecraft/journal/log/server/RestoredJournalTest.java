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
import io.vecraft.proto.journal.Operation;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
  private long schema;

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

  private Append write(int i) {
    return Appends.of(
        "w" + i, Appends.upsert(1, 0, "r" + i, 3_000).toBuilder().setSchemaStamp(schema).build());
  }

  private static AppendResult append(Supplier<JournalServer> to, Append append) {
    var batch = AppendBatchRequest.newBuilder().setPartition(DATA).addAppends(append).build();
    return RaftCluster.appendAgain(() -> to.get().appendBatch(batch)).getResults(0);
  }

  private static List<Record> records(JournalServer from, long first) {
    var all = new ArrayList<Record>();
    while (true) {
      List<Record> next =
          from.pull(
                  PullRequest.newBuilder()
                      .setPartition(DATA)
                      .setFromOffset(all.size() + first)
                      .build())
              .getRecordsList();
      if (next.isEmpty()) {
        return all;
      }
      all.addAll(next);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 60})
  void theyContinueItAndBringItToNewMembers(long first) {
    Map<Integer, Long> tails = first == 1 ? Map.of() : Map.of(DATA, first);
    AppendResult last;
    List<Record> before;
    try (JournalServer source = JournalServer.open(config("source"), clock)) {
      var create = Operation.newBuilder();
      create
          .getCreateCollectionBuilder()
          .getDefinitionBuilder()
          .setName("c")
          .setDimension(1)
          .setMetric("l2")
          .setShards(1);
      schema =
          source
              .appendBatch(
                  AppendBatchRequest.newBuilder()
                      .setPartition(Partitions.SYSTEM)
                      .addAppends(Append.newBuilder().addOperations(create))
                      .build())
              .join()
              .getResults(0)
              .getStamp();

      append(() -> source, Appends.open(1, 0));
      for (int i = 1; i < BEFORE; i++) {
        append(() -> source, write(i));
      }
      last = append(() -> source, write(BEFORE));
      before = records(source, first);
      assertThat(before).hasSize((int) (BEFORE + 2 - first));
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
                          tails,
                          count -> {
                            attempts.add(count);
                            if (count > 1) {
                              throw new IllegalStateException("interrupted");
                            }
                          })))
              .hasMessage("interrupted");
          assertThat(attempts).as("SYSTEM, then data").hasSize(2);
        }
        JournalRestore.writeReplicas(config(name), replica(name), source, tails, count -> {});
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
      await().atMost(PATIENCE).until(() -> records(node, first).size() == before.size() + 1);
      assertThat(records(node, first)).startsWith(before.toArray(Record[]::new));
      assertThat(node.status().getPartitionsList())
          .filteredOn(one -> one.getPartition() == DATA)
          .singleElement()
          .matches(one -> one.getFirstOffset() == first);
    }

    RaftCluster.each(FIRST, name -> nodes.get(name).close());
    FIRST.forEach(this::start);
    assertThat(append(this::leader, write(BEFORE + 2)).getOffset()).isEqualTo(next.getOffset() + 1);
  }
}
