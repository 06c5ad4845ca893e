package io.vecraft.storage.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.vector.Metric;
import io.vecraft.index.vector.Quantization;
import io.vecraft.index.vector.VectorIndexConfig;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ShardVectorsTest {
  @Test
  void aTurnEndsAfterASlowStep() {
    var config = new VectorIndexConfig(1, Metric.L2, 4, 16, Quantization.NONE, 10);
    try (VersionTable rows = VersionTable.create();
        ShardVectors vectors = ShardVectors.create(config, rows, rows)) {
      vectors.store(new float[] {1});
      vectors.store(new float[] {2});
      Runnable slow = ShardVectorsTest::passATurn;
      assertThat(vectors.linkSome(slow)).isTrue();
      assertThat(vectors.unlinked()).isOne();
      assertThat(vectors.linkSome(slow)).isTrue();
      assertThat(vectors.linkSome(slow)).isFalse();
    }
  }

  private static void passATurn() {
    long end = System.nanoTime() + ShardVectors.TURN.toNanos();
    while (System.nanoTime() - end < 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}
