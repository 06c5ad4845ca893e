package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.FakeCluster;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.TestSearch;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Searches of shards that answer with estimates. Record {@code r<i>} has the vector (i, 0). */
class WinnersOnlyTest {
  private static final int SHARDS = 32;
  private static final int RECORDS = 1_000;
  private static final int K = 10;

  private final FakeCluster cluster = new FakeCluster();
  private final FakeCluster.Node node = cluster.node("a");

  @BeforeEach
  void fill() {
    cluster.collection("docs", 2, SHARDS, "l2");
    for (int i = 0; i < RECORDS; i++) {
      cluster.write("docs", "r" + i, i, 0);
    }
    IntStream.range(0, SHARDS).forEach(shard -> node.shard(shard).estimateError = 2);
  }

  @ParameterizedTest
  @EnumSource
  void onlyRecordsThatMayWinAreRead(Wiring wiring) throws Exception {
    try (Wiring.Wired wired = wiring.wire(cluster, QueryConfig.defaults())) {
      assertThat(nearest(wired, K)).isEqualTo(first(K));

      assertThat(node.replicas.values().stream().mapToInt(shard -> shard.hitsRead.get()).sum())
          .isBetween(K, 2 * K);
    }
  }

  @ParameterizedTest
  @EnumSource
  void hitsAndEstimatesAreMergedForAnyK(Wiring wiring) throws Exception {
    IntStream.range(0, SHARDS / 3).forEach(shard -> node.shard(shard).estimateError = 0);
    try (Wiring.Wired wired = wiring.wire(cluster, QueryConfig.defaults())) {
      for (int k : new int[] {1, 2, K, 100, RECORDS}) {
        assertThat(nearest(wired, k)).isEqualTo(first(k));
      }
    }
  }

  @Test
  void aTreeOfSeveralNodesReadsOnlyItsWinnersToo() throws Exception {
    QueryTree plain = PlainSearches.tree(TestSearch.near(-1, 0).k(K).build());
    QueryTree.Builder tree = plain.toBuilder();
    tree.getQueryBuilder().setCandidates(K).getFuseBuilder().addNodes(plain.getQuery());
    var strong = ReadOptions.of(ConsistencyLevel.STRONG, Deadline.afterMillis(120_000));
    try (Wiring.Wired wired = Wiring.ONE_PROCESS.wire(cluster, QueryConfig.defaults())) {
      QueryAnswer answer = wired.query.read(new QuerySpec("docs", List.of(tree.build()), strong));
      assertThat(PlainSearches.ids(answer.pages().getFirst())).isEqualTo(first(K));
      assertThat(node.replicas.values().stream().mapToInt(shard -> shard.hitsRead.get()).sum())
          .isBetween(K, 2 * K);
    }
  }

  private static List<String> nearest(Wiring.Wired wired, int k) {
    var strong = ReadOptions.of(ConsistencyLevel.STRONG, Deadline.afterMillis(120_000));
    var request = PlainSearches.one("docs", TestSearch.near(-1, 0).k(k).build(), strong);
    return wired.query.read(request).pages().getFirst().getHitsList().stream()
        .map(hit -> hit.getRecord().getId())
        .toList();
  }

  private static List<String> first(int count) {
    return IntStream.range(0, count).mapToObj(i -> "r" + i).toList();
  }
}
