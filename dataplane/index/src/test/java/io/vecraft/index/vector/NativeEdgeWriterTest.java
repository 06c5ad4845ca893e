package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vecraft.index.memory.AllMemory;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativeEdgeWriterTest {
  private static final int COUNT = 150;

  /** With 24 links a row has two blocks. */
  @ParameterizedTest
  @CsvSource({"COSINE,100,16", "L2,3,24", "DOT,384,16", "L2,64,16"})
  void writesTheRowsThatJavaWrites(Metric metric, int dimension, int m) throws Exception {
    if (!TestKernels.hasNative()) {
      return;
    }
    Random random = TestVectors.random("native edges");
    float[][] vectors = TestVectors.gaussian(random, COUNT, dimension);
    vectors[1] = vectors[0];
    vectors[2][0] = Float.MAX_VALUE;
    var config = new VectorIndexConfig(dimension, metric, m, 100, Quantization.NONE, COUNT);
    try (FloatEncoding encoding = FloatEncoding.create(config);
        EdgeCodes actual = new EdgeCodes(config, encoding);
        var _ = TestKernels.useJava();
        EdgeCodes expected = new EdgeCodes(config, encoding)) {
      for (int i = 0; i < COUNT; i++) {
        encoding.add(i, vectors[i]);
      }
      float[] from = new float[actual.length()];
      float[] to = new float[actual.length()];
      actual.rotated(0, from);
      for (int step = 1; step < 2 * COUNT; step++) {
        int neighbour = step < 3 ? step : 1 + random.nextInt(COUNT - 1);
        int[] links = random.ints(2 * m, 1, COUNT).toArray();
        int count = random.nextInt(links.length + 1);
        actual.rotated(neighbour, to);
        actual.put(0, neighbour, from, to, links, count);
        expected.put(0, neighbour, from, to, links, count);
        for (int slot = 0; slot < actual.slots(); slot++) {
          if (actual.neighbour(actual.row(0), slot) != expected.neighbour(expected.row(0), slot)) {
            throw new AssertionError("slot %d differs after step %d".formatted(slot, step));
          }
        }
      }
      for (int block = 0; block < actual.blocks(); block++) {
        assertSame(
            actual.block(actual.row(0), block),
            expected.block(expected.row(0), block),
            actual.length());
      }
    }
  }

  private static void assertSame(long actual, long expected, int length) {
    for (int at = EdgeCodes.ADDS; at < EdgeCodes.CODES; at += Float.BYTES) {
      float number = AllMemory.getFloat(expected, at);
      float tolerance = Float.isFinite(number) ? 1e-3f + 1e-4f * Math.abs(number) : 0;
      assertThat(AllMemory.getFloat(actual, at)).isCloseTo(number, within(tolerance));
    }
    for (int at = EdgeCodes.CODES; at < EdgeCodes.CODES + 4 * length; at += Long.BYTES) {
      assertThat(AllMemory.getLong(actual, at)).isEqualTo(AllMemory.getLong(expected, at));
    }
  }
}
