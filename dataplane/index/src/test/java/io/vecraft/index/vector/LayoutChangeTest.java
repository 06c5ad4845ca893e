package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The layout of an index changes while vectors are added and searched. */
class LayoutChangeTest {
  private static final int DIMENSION = 32;
  private static final int COUNT = 3_000;
  private static final int K = 10;
  private static final int CHANGES = 8;

  private final Random random = TestVectors.random("layout");
  private final float[][] vectors = TestVectors.clustered(random, COUNT, DIMENSION, 30);

  private static double recall(VectorIndex index, float[][] vectors, int from) {
    double recall = 0;
    int queries = 50;
    for (int i = 0; i < queries; i++) {
      float[] query = vectors[(from + i * 37) % COUNT];
      recall +=
          TestVectors.recall(
              index.search(query, K, 100, OrdinalFilter.ALL),
              TestVectors.nearest(Metric.L2, vectors, query, K, OrdinalFilter.ALL));
    }
    return recall / queries;
  }

  @Test
  void nothingIsLostMeanwhile() throws Exception {
    try (VectorIndex index =
            VectorIndex.create(VectorIndexTest.config(DIMENSION, Metric.L2, Quantization.NONE));
        ExecutorService threads = Executors.newFixedThreadPool(2)) {
      var done = new AtomicBoolean();
      List<Future<?>> running = new ArrayList<>();
      index.add(vectors[0]);
      running.add(
          threads.submit(() -> {
            for (int i = 1; i < COUNT; i++) {
              index.add(vectors[i]);
            }
          }));
      running.add(
          threads.submit(() -> {
            for (int i = 0; !done.get(); i++) {
              // What was added first is found at once, whatever the layout.
              assertThat(index.search(vectors[0], 1, 10, OrdinalFilter.ALL).distances())
                  .containsExactly(0f);
              index.encodeNext();
            }
          }));
      for (int change = 0; change < CHANGES; change++) {
        index.layout(change % 2 == 0 ? Layout.FAST : Layout.COMPACT);
        Thread.sleep(50);
      }
      try {
        running.getFirst().get();
      } finally {
        done.set(true);
      }
      running.getLast().get();

      long compact = index.offHeapBytes();
      assertThat(recall(index, vectors, 0)).isGreaterThan(0.95);
      index.layout(Layout.FAST);
      assertThat(index.offHeapBytes()).isGreaterThan(compact);
      assertThat(recall(index, vectors, 0)).isGreaterThan(0.95);
      while (index.encodeNext()) {
        // All get their codes.
      }
      assertThat(recall(index, vectors, 0)).isGreaterThan(0.95);
      index.layout(Layout.COMPACT);
      assertThat(index.offHeapBytes()).isEqualTo(compact);
      assertThat(recall(index, vectors, 0)).isGreaterThan(0.95);
    }
  }
}
