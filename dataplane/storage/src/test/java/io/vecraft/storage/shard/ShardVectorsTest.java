package io.vecraft.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.vector.Metric;
import io.vecraft.index.vector.Quantization;
import io.vecraft.index.vector.VectorIndexConfig;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ShardVectorsTest {
  private static final int VECTORS = 500_000;

  @Test
  void aSearchCanAskForTheRowOfAVectorAsSoonAsItIsStored() {
    var config = new VectorIndexConfig(2, Metric.L2, 2, 2, Quantization.NONE, VECTORS);
    try (VersionTable rows = VersionTable.create();
        ShardVectors vectors = ShardVectors.create(config, rows, rows)) {
      vectors.store(new float[2]);
      var storing =
          CompletableFuture.runAsync(() -> {
            while (vectors.size() < VECTORS) {
              vectors.store(new float[2]);
            }
          });
      int visible = 0;
      try {
        while (!storing.isDone()) {
          visible += vectors.visibleRow(vectors.size() - 1, 1) == VersionTable.NONE ? 0 : 1;
        }
      } finally {
        storing.join();
      }
      assertThat(visible).isZero();
    }
  }
}
