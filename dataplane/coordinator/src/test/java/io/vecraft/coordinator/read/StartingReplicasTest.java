package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.FakeCluster;
import io.vecraft.coordinator.FakeShard;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.TestSearch;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads while a replica has yet to replay what was acknowledged before its start. */
class StartingReplicasTest {
  private final FakeCluster cluster = new FakeCluster();
  private final FakeCluster.Node starting = cluster.node("starting");
  private long written;

  @BeforeEach
  void writeTwoRecordsOfWhichTheReplicaHasOne() {
    cluster.collection("docs", 2, 1, "l2");
    starting.shard(0).frontier = cluster.write("docs", "early", 0, 1);
    written = cluster.write("docs", "late", 1, 0);
  }

  private static ReadOptions at(ConsistencyLevel level) {
    return ReadOptions.of(level, Deadline.afterMillis(30_000));
  }

  private static CountAnswer count(QueryProcessor query, ReadOptions options) {
    return query.read(new CountRequestSpec("docs", Optional.empty(), options));
  }

  @ParameterizedTest
  @EnumSource(ConsistencyLevel.class)
  void aSingleNodeWaitsAtEveryLevel(ConsistencyLevel level) throws Exception {
    cluster.startStamp = written;
    try (var wired = Wiring.ONE_PROCESS.wire(cluster, QueryConfig.defaults())) {
      assertThat(wired.query.atOnce(search(level, 0))).isEmpty();
      CountAnswer answer = count(wired.query, at(level));
      assertThat(answer.count()).isEqualTo(2);
      assertThat(answer.warnings()).isEmpty();
      assertThat(wired.query.atOnce(search(ConsistencyLevel.EVENTUAL, 0))).isPresent();
    }
  }

  @Test
  void aDamagedShardDoesNotHoldAPartialReadOfTheOthersBack() throws Exception {
    cluster.collection("two", 2, 2, "l2");
    long before = cluster.write("two", "r0", 0, 1);
    long id = cluster.catalog.requireCollection("two").getId();
    FakeShard damaged = starting.replicas.get(new ShardId(id, ShardHash.shardOf("r0", 2)));
    FakeShard whole = starting.replicas.get(new ShardId(id, 1 - damaged.shard().shard()));
    damaged.frontier = before;
    damaged.currentFrom = Long.MAX_VALUE;
    damaged.failure = Optional.of(ErrorCode.DATA_DAMAGED);
    int expected = 0;
    for (int i = 1; i < 10; i++) {
      whole.frontier = cluster.write("two", "r" + i, 0, 1);
      expected += ShardHash.shardOf("r" + i, 2) == whole.shard().shard() ? 1 : 0;
    }

    try (var wired = Wiring.ONE_PROCESS.wire(cluster, QueryConfig.defaults())) {
      var partial = TestReads.partial(ConsistencyLevel.EVENTUAL, Deadline.afterMillis(30_000));
      CountAnswer answer = wired.query.read(new CountRequestSpec("two", Optional.empty(), partial));
      assertThat(answer.count()).isPositive().isEqualTo(expected);
    }
  }

  private static QuerySpec search(ConsistencyLevel level, int ef) {
    return PlainSearches.one("docs", TestSearch.near(0, 1).ef(ef).build(), at(level));
  }

  @Test
  void aLongSearchIsNotRunAtOnce() throws Exception {
    try (var wired = Wiring.ONE_PROCESS.wire(cluster, QueryConfig.defaults())) {
      assertThat(wired.query.atOnce(search(ConsistencyLevel.EVENTUAL, 1_000))).isPresent();
      assertThat(wired.query.atOnce(search(ConsistencyLevel.EVENTUAL, 1_001))).isEmpty();
      starting.shard(0).unlinked = 20_000;
      assertThat(wired.query.atOnce(search(ConsistencyLevel.EVENTUAL, 0))).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyASingleNodeReusesABarrierAndOnlyUntilTheNextWrite(boolean single) throws Exception {
    cluster.startStamp = single ? written : 0;
    try (var wired = Wiring.ONE_PROCESS.wire(cluster, QueryConfig.defaults())) {
      QuerySpec strong = search(ConsistencyLevel.STRONG, 0);
      ConsistencyInfo first = wired.query.read(strong).consistency();
      assertThat(wired.query.atOnce(strong).map(answer -> answer.consistency().asOf()))
          .isEqualTo(single ? Optional.of(first.asOf()) : Optional.empty());
      cluster.write("docs", "later", 1, 1);
      assertThat(wired.query.atOnce(strong)).isEmpty();
    }
  }

  @Test
  void aSingleNodeNamesItsReplayWhenTheDeadlinePasses() throws Exception {
    cluster.startStamp = written;
    starting.shard(0).paused = true;
    try (var wired = Wiring.ONE_PROCESS.wire(cluster, QueryConfig.defaults())) {
      for (ConsistencyLevel level : ConsistencyLevel.values()) {
        assertReplaying(() -> count(wired.query, ReadOptions.of(level, Deadline.afterMillis(500))));
      }
      assertReplaying(() -> wired.query.read(new Read.Describe("docs", Deadline.afterMillis(500))));
      assertReplaying(() -> wired.query.read(new Read.DescribeAll(Deadline.afterMillis(500))));

      starting.shard(0).paused = false;
      assertThat(
              wired.query.read(new Read.Describe("docs", Deadline.afterMillis(30_000))).records())
          .isEqualTo(2);
    }
  }

  private static void assertReplaying(ThrowingCallable read) {
    assertThatThrownBy(read)
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY))
        .hasMessageContaining("docs is still being replayed");
  }

  @ParameterizedTest
  @EnumSource(Wiring.class)
  void everyAnswerOfAStartingReplicaInAClusterSaysSo(Wiring wiring) throws Exception {
    starting.shard(0).currentFrom = written;
    try (var wired = wiring.wire(cluster, QueryConfig.defaults())) {
      QueryProcessor query = wired.query;
      ReadOptions eventual = at(ConsistencyLevel.EVENTUAL);
      var search = TestSearch.near(1, 1).build();
      var searchRequest = PlainSearches.one("docs", search, eventual);
      assertThat(
              List.of(
                  count(query, eventual).warnings(),
                  query.read(searchRequest).warnings(),
                  // The second one comes from the cache.
                  query.read(searchRequest).warnings(),
                  query
                      .read(new GetRequestSpec("docs", List.of("late"), Include.ALL, eventual))
                      .warnings(),
                  query
                      .read(
                          new ScrollRequestSpec(
                              "docs",
                              Optional.empty(),
                              10,
                              Optional.empty(),
                              Include.ALL,
                              eventual))
                      .warnings(),
                  query
                      .read(new HistoryRequestSpec("docs", "early", 10, Optional.empty(), eventual))
                      .warnings(),
                  query.read(new Read.Describe("docs", eventual.deadline())).warnings()))
          .containsOnly(List.of(Warning.catchingUp("docs", "starting")));
      assertThatThrownBy(() ->
              query.read(new HistoryRequestSpec("docs", "late", 10, Optional.empty(), eventual)))
          .hasMessageContaining("may lack acknowledged writes");

      CountAnswer strong = count(query, at(ConsistencyLevel.STRONG));
      assertThat(strong.count()).isEqualTo(2);
      assertThat(strong.warnings()).isEmpty();
      assertThat(count(query, eventual).warnings()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(Wiring.class)
  void aStartingReplicaIsNotReadWhileAnotherIsCurrent(Wiring wiring) throws Exception {
    var two = new FakeCluster();
    FakeCluster.Node behind = two.node("behind");
    FakeCluster.Node current = two.node("current");
    two.collection("docs", 2, 1, "l2");
    // The frontiers are a few milliseconds apart, which by itself lets both share the reads.
    current.shard(0).frontier = two.write("docs", "a", 1, 0);
    behind.shard(0).currentFrom = current.shard(0).frontier;
    try (var wired = wiring.wire(two, QueryConfig.defaults())) {
      for (int i = 0; i < 10; i++) {
        CountAnswer answer = count(wired.query, at(ConsistencyLevel.EVENTUAL));
        assertThat(answer.count()).isEqualTo(1);
        assertThat(answer.warnings()).isEmpty();
      }
    }
  }
}
