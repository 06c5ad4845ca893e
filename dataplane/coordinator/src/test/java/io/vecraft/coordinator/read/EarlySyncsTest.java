package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.FakeCluster;
import io.vecraft.coordinator.read.ReadPlanner.ShardChoice;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The planner is given the time, so that a read has a chosen age. */
class EarlySyncsTest {
  private static final ReadOptions TEN_HOURS =
      TestReads.bounded(TimeUnit.HOURS.toMillis(10), Deadline.afterMillis(3_600_000));

  private final FakeCluster cluster = new FakeCluster();
  private final FakeCluster.Node node = cluster.node("a");
  private final ReadPlanner planner = new ReadPlanner(cluster.access());
  private final Set<Long> barriers = ConcurrentHashMap.newKeySet();
  private long written;

  @BeforeEach
  void lagBehindAWrite() {
    cluster.collection("docs", 2, 1, "l2");
    planner.plan(
        "docs", ReadOptions.of(ConsistencyLevel.STRONG, TEN_HOURS.deadline()), ShardChoice.ALL);
    written = cluster.write("docs", "x", 1, 1);
    cluster.beforeClosing = barriers::add;
  }

  private Optional<ReadPlan> readAfter(int hours) {
    return planner.atOnce(
        "docs", TEN_HOURS, ShardChoice.ALL, System.nanoTime() + TimeUnit.HOURS.toNanos(hours));
  }

  @Test
  void aFreshReadAsksNothing() {
    assertThat(readAfter(4)).isPresent();
    planner.close();
    assertThat(barriers).isEmpty();
  }

  @Test
  void readsPastHalfTheirBoundShareOneSyncAndDoNotWaitForIt() {
    var closing = new CompletableFuture<Void>();
    cluster.beforeClosing = cluster.beforeClosing.andThen(_ -> closing.join());
    for (int i = 0; i < 10; i++) {
      assertThat(readAfter(6).orElseThrow().asOf()).isLessThan(written);
    }
    assertThat(readAfter(11)).as("beyond the bound, while the sync is in flight").isEmpty();
    closing.complete(null);
    planner.close();
    assertThat(barriers).hasSize(1);
  }

  @Test
  void theSyncBringsTheReplicaUpToDate() {
    await().atMost(Duration.ofMinutes(1)).until(() -> readAfter(6).orElseThrow().asOf() >= written);
    planner.close();
    assertThat(node.shard(0).frontier()).isGreaterThanOrEqualTo(written);
  }
}
