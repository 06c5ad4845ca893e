package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A checkpoint may have links to a vector that it does not count as linked. */
class InterruptedLinkTest {
  @Test
  void aVectorThatBeganToBeANodeDoesNotBecomeACopy() {
    VectorIndexConfig config = VectorIndexTest.config(2, Metric.L2, Quantization.NONE);
    try (FloatEncoding vectors = FloatEncoding.create(config);
        Graph graph = Graph.create(config.m());
        Copies copies = Copies.create(graph, vectors)) {
      for (int ordinal = 0; ordinal < 3; ordinal++) {
        vectors.add(ordinal, new float[] {1, 2});
        graph.add(ordinal);
        copies.add(ordinal);
      }
      assertThat(copies.nodeFor(1, vectors)).isEqualTo(1);
      graph.unlinked(1);
      assertThat(copies.nodeFor(0, vectors)).isZero();
      graph.linked(0);

      assertThat(copies.nodeFor(1, vectors)).isEqualTo(1);
      assertThat(copies.nodeFor(2, vectors)).isZero();
    }
  }
}
