package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProbeTest {
  private static final int K = 10;

  @Test
  void slicesFindWhatOneScanFinds() {
    int count = 2 * Probe.SLICE + 5_000;
    var config = new VectorIndexConfig(4, Metric.L2, 4, 8, Quantization.NONE, count);
    float[][] vectors = TestVectors.gaussian(TestVectors.random("probe"), count, 4);
    try (VectorIndex index = VectorIndex.create(config)) {
      IndexParts parts = index.parts();
      for (float[] vector : vectors) {
        parts.graph().linked(index.append(vector));
      }
      OrdinalFilter current = ordinal -> ordinal % 3 != 0;
      var probe = new Probe(parts, 4, 1, K, current);
      int steps = 0;
      try (var access =
          new GraphAccess(
              config, parts.graph(), parts.exact(), parts.exact(), count, Optional.empty())) {
        boolean done = false;
        while (!done) {
          Scratch scratch = access.borrow();
          done = probe.scanNext(scratch, count);
          scratch.giveBack();
          assertThat(probe.nearest().visited()).isLessThanOrEqualTo(Probe.SLICE + K);
          steps++;
        }
      }
      assertThat(steps).isEqualTo(3);
      assertThat(probe.nearest().ordinals())
          .isEqualTo(index.scan(vectors[1], K, IntIterator.range(2, count), current).ordinals());
    }
  }
}
