package io.vecraft.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.storage.read.ReplicaSums;
import io.vecraft.storage.read.ShardId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ComparisonsTest {
  private static final ShardId SHARD = new ShardId(1, 0);
  private static final ReplicaSums EQUAL = new ReplicaSums(Map.of("a", 1L, "b", 1L));
  private static final ReplicaSums DIFFERENT = new ReplicaSums(Map.of("a", 1L, "b", 2L));

  private final Comparisons comparisons = new Comparisons(Duration.ofNanos(100));

  @Test
  void aShardThatAgreesIsDueAfterTheInterval() {
    assertThat(comparisons.isDue(SHARD, 0)).isTrue();
    comparisons.add(SHARD, EQUAL, 2, 0);
    assertThat(comparisons.isDue(SHARD, 99)).isFalse();
    assertThat(comparisons.isDue(SHARD, 100)).isTrue();
  }

  @Test
  void aDifferenceCountsUntilAllReplicasAgree() {
    comparisons.add(SHARD, DIFFERENT, 3, 0);
    comparisons.add(SHARD, EQUAL, 3, 1);
    assertThat(comparisons.diverged()).isOne();
    assertThat(comparisons.isDue(SHARD, 2)).isTrue();
    comparisons.add(SHARD, EQUAL, 2, 2);
    assertThat(comparisons.diverged()).isZero();
  }

  @Test
  void aDroppedShardDoesNotCount() {
    comparisons.add(SHARD, DIFFERENT, 2, 0);
    comparisons.retain(Set.of());
    assertThat(comparisons.diverged()).isZero();
  }
}
