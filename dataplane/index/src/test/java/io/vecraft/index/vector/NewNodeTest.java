package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A vector is linked while another thread is still linking an equal one. */
class NewNodeTest {
  private static final int ROUNDS = 3_000;

  /** Else the vector would belong to no node, and no search would find it. */
  @Test
  void aCopyGetsTheNodeThatItHasWaitedFor() {
    var config = new VectorIndexConfig(2, Metric.L2, 4, 8, Quantization.NONE, 2 * ROUNDS);
    try (FloatEncoding vectors = FloatEncoding.create(config);
        Graph graph = Graph.create(config.m());
        Copies copies = Copies.create(graph, vectors)) {
      float[][] values = TestVectors.gaussian(TestVectors.random("new nodes"), ROUNDS, 2);
      for (int ordinal = 0; ordinal < 2 * ROUNDS; ordinal++) {
        vectors.add(ordinal, values[ordinal / 2]);
        graph.add(ordinal);
        copies.add(ordinal);
      }
      var next = new AtomicInteger(-1);
      var waiting = new AtomicInteger(-1);
      var found = new int[ROUNDS];
      CompletableFuture<Void> other =
          CompletableFuture.runAsync(() -> {
            for (int round = 0; round < ROUNDS; round++) {
              while (next.get() < round) {
                Thread.yield();
              }
              waiting.set(round);
              found[round] = copies.nodeFor(2 * round + 1, vectors);
            }
          });
      for (int round = 0; round < ROUNDS; round++) {
        int node = 2 * round;
        graph.linking(node);
        assertThat(copies.nodeFor(node, vectors)).isEqualTo(node);
        next.set(round);
        while (waiting.get() < round) {
          Thread.yield();
        }
        for (int i = 0; i < round % 100; i++) {
          Thread.onSpinWait();
        }
        graph.linked(node);
      }
      other.join();
      int shared = 0;
      for (int round = 0; round < ROUNDS; round++) {
        int node = 2 * round;
        // A few nodes are not in the table: their copies get nodes of their own.
        assertThat(found[round]).isIn(node, node + 1);
        shared += found[round] == node ? 1 : 0;
      }
      assertThat(shared).isGreaterThan(ROUNDS / 100 * 99);
    }
  }
}
