package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.FakeCluster;
import io.vecraft.storage.read.TestSearch;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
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

  private static List<String> nearest(Wiring.Wired wired, int k) {
    var strong = ReadOptions.of(ConsistencyLevel.STRONG, Deadline.afterMillis(120_000));
    var request = new SearchRequestSpec("docs", TestSearch.near(-1, 0).k(k).build(), strong);
    return wired.query.search(request).hits().stream().map(hit -> hit.record().id()).toList();
  }

  private static List<String> first(int count) {
    return IntStream.range(0, count).mapToObj(i -> "r" + i).toList();
  }
}
