package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.vecraft.index.memory.AllMemory;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class EdgeCodesTest {
  private static final int NODES = 34;

  static Stream<Arguments> metricsAndDimensions() {
    return Stream.of(Metric.COSINE, Metric.DOT, Metric.L2)
        .flatMap(metric ->
            Stream.of(1, 2, 17, 64, 100, 384, 2000, 4200)
                .map(dimension -> Arguments.of(metric, dimension)));
  }

  @Test
  void aCopiedRowEqualsOneThatNeverHadTheLostNeighbours() {
    float[][] vectors = TestVectors.gaussian(TestVectors.random("copied row"), 41, 100);
    var config = new VectorIndexConfig(100, Metric.L2, 32, 100, Quantization.NONE, 1000);
    try (var encoding = FloatEncoding.create(config);
        var old = new EdgeCodes(config, encoding);
        var copy = new EdgeCodes(config, encoding);
        var expected = new EdgeCodes(config, encoding)) {
      IntStream.range(0, vectors.length).forEach(i -> encoding.add(i, vectors[i]));
      fill(old, IntStream.rangeClosed(1, 40));
      // The last slots take the places of the lost ones.
      fill(expected, IntStream.rangeClosed(1, 37).map(n -> n == 20 ? 39 : n == 3 ? 38 : n));

      assertThat(copy.copy(old, 0, 0, n -> n == 3 || n == 20 || n == 40 ? -1 : n)).isTrue();
      assertThat(firstRow(copy)).isEqualTo(firstRow(expected));
    }
  }

  private static void fill(EdgeCodes codes, IntStream neighbours) {
    float[] from = new float[codes.length()];
    float[] to = new float[codes.length()];
    codes.rotated(0, from);
    neighbours.forEach(neighbour -> {
      codes.rotated(neighbour, to);
      codes.put(0, neighbour, from, to, new int[0], 0);
    });
    codes.complete(0, from);
  }

  private static byte[] firstRow(EdgeCodes codes) {
    byte[] bytes = new byte[codes.rowBytes()];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = AllMemory.getByte(codes.row(0), i);
    }
    return bytes;
  }

  /** Vectors of which each but the first is a neighbour of all that come before it. */
  private static final class Sample implements AutoCloseable {
    final Metric metric;
    final float[][] vectors;
    final FloatEncoding encoding;
    final EdgeCodes codes;
    final EdgeQuery query;

    Sample(Metric metric, float[][] vectors) {
      this.metric = metric;
      this.vectors = vectors;
      int dimension = vectors[0].length;
      var config = new VectorIndexConfig(dimension, metric, 16, 100, Quantization.NONE, 1000);
      encoding = FloatEncoding.create(config);
      codes = new EdgeCodes(config, encoding);
      codes.ensure(vectors.length);
      for (int i = 0; i < vectors.length; i++) {
        encoding.add(i, vectors[i]);
      }
      float[] from = new float[codes.length()];
      float[] to = new float[codes.length()];
      for (int node = 0; node < vectors.length; node++) {
        codes.rotated(node, from);
        for (int i = node + 1; i < Math.min(vectors.length, node + 1 + codes.slots()); i++) {
          codes.rotated(i, to);
          codes.put(node, i, from, to, new int[0], 0);
        }
        codes.complete(node, from);
      }
      query = new EdgeQuery(codes);
    }

    int estimate(int node, float score, float below) {
      return query.estimate(codes.row(node), 0, score, below);
    }

    float[] scores(float[] vector) {
      Scorer scorer = encoding.scorer();
      scorer.query(vector);
      int[] all = new int[vectors.length];
      Arrays.setAll(all, i -> i);
      float[] scores = new float[all.length];
      scorer.score(all, 0, all.length, scores);
      return scores;
    }

    @Override
    public void close() {
      codes.close();
      encoding.close();
    }
  }

  @Test
  void rowsGrowOnlyForVectorsThatExist() {
    try (Sample s = new Sample(Metric.L2, new float[][] {{1, 0}, {0, 1}})) {
      long bytes = s.codes.offHeapBytes();
      for (int node : new int[] {-1, 2, 1_000_000}) {
        assertThatThrownBy(() -> s.codes.row(node)).isInstanceOf(IndexOutOfBoundsException.class);
      }
      assertThat(s.codes.offHeapBytes()).isEqualTo(bytes);
      s.encoding.add(2, new float[] {1, 1});
      assertThat(EdgeCodes.isComplete(s.codes.row(2))).isFalse();
    }
  }

  /** How many of the first slots are among them. */
  private static int taken(long slots, int count) {
    return Long.bitCount(slots & ((1L << count) - 1));
  }

  private static float[] unit(float[] vector) {
    float[] scaled = vector.clone();
    float factor = FloatEncoding.inverseLength(vector);
    for (int i = 0; i < scaled.length; i++) {
      scaled[i] *= factor;
    }
    return scaled;
  }

  @ParameterizedTest
  @MethodSource("metricsAndDimensions")
  void estimatesAreRightOnAverageAndAsFineAsTheDimensionAllows(Metric metric, int dimension) {
    Random random = TestVectors.random("estimates");
    double sum = 0;
    double squares = 0;
    int count = 0;
    for (int sample = 0; sample < 2; sample++) {
      float[][] vectors = TestVectors.gaussian(random, NODES, dimension);
      for (int i = 0; i < vectors.length; i++) {
        vectors[i] = metric == Metric.COSINE ? vectors[i] : unit(vectors[i]);
      }
      try (Sample s = new Sample(metric, vectors)) {
        for (int q = 0; q < 4; q++) {
          float[] query = unit(TestVectors.gaussian(random, dimension));
          assertThat(s.query.set(query)).isTrue();
          float[] scores = s.scores(query);
          for (int node = 0; node < NODES - 1; node++) {
            long below = s.estimate(node, scores[node], Float.POSITIVE_INFINITY);
            int neighbours = Math.min(NODES - 1 - node, s.codes.slots());
            assertThat(taken(below, neighbours)).isEqualTo(neighbours);
            float[] centre = unit(vectors[node]);
            for (int slot = 0; slot < neighbours; slot++) {
              int neighbour = s.codes.neighbour(s.codes.row(node), slot);
              float[] other = unit(vectors[neighbour]);
              double apart =
                  TestVectors.distance(Metric.L2, centre, other)
                      * TestVectors.distance(Metric.L2, centre, query);
              if (apart > 1e-3) {
                double expected = (metric == Metric.L2 ? 2 : 1) * apart / Math.sqrt(dimension);
                double error = (s.query.estimates[slot] - scores[neighbour]) / expected;
                sum += error;
                squares += error * error;
                count++;
              }
            }
          }
        }
      }
    }
    double spread = Math.sqrt(squares / count);
    System.out.printf("%s %d: mean %.3f spread %.3f%n", metric, dimension, sum / count, spread);
    assertThat(spread).isLessThan(dimension < 64 ? 1.5 : 0.8);
    if (dimension >= 64) {
      assertThat(sum / count).isCloseTo(0, within(0.03));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"COSINE", "DOT", "L2"})
  void equalVectorsAndVectorsOfZerosAreEstimatedAsWhatTheyAre(Metric metric) {
    Random random = TestVectors.random("equal");
    float[] vector = unit(TestVectors.gaussian(random, 100));
    float[][] vectors = {vector, vector, new float[100], new float[100]};
    try (Sample s = new Sample(metric, vectors)) {
      float[] query = unit(TestVectors.gaussian(random, 100));
      assertThat(s.query.set(query)).isTrue();
      float[] scores = s.scores(query);
      s.estimate(0, scores[0], Float.POSITIVE_INFINITY);
      assertThat(s.query.estimates[0]).isCloseTo(scores[1], within(1e-5f));
      assertThat(s.query.estimates[1]).isCloseTo(scores[2], within(0.5f));
      s.estimate(2, scores[2], Float.POSITIVE_INFINITY);
      assertThat(s.query.estimates[0]).isCloseTo(scores[3], within(1e-5f));
    }
  }

  /** Where numbers overflow, every neighbour is to be looked at: none is hidden. */
  @ParameterizedTest
  @EnumSource(names = {"COSINE", "DOT", "L2"})
  void numbersThatOverflowHideNoNeighbour(Metric metric) {
    Random random = TestVectors.random("overflow");
    float[][] vectors = TestVectors.gaussian(random, 20, 8);
    for (int i = 0; i < vectors.length; i++) {
      vectors[i][i % 8] = i % 2 == 0 ? Float.MAX_VALUE : -1e25f;
    }
    try (Sample s = new Sample(metric, vectors)) {
      assertThat(s.query.set(TestVectors.gaussian(random, 8))).isTrue();
      for (int node = 0; node < 19; node++) {
        long below = s.estimate(node, 1, 10);
        if (metric != Metric.COSINE) {
          assertThat(taken(below, 19 - node)).isEqualTo(19 - node);
        }
      }
      float[] large = new float[8];
      Arrays.fill(large, Float.MAX_VALUE);
      assertThat(s.query.set(large)).isEqualTo(metric == Metric.COSINE);
    }
  }

  /** A link that began before a change of the layout ends with the codes that were replaced. */
  @Test
  void aNodeThatWasAppendedLaterHasAnIncompleteRow() {
    float[][] vectors = TestVectors.gaussian(TestVectors.random("later"), 3, 8);
    try (Sample s = new Sample(Metric.L2, vectors)) {
      assertThat(EdgeCodes.isComplete(s.codes.row(2))).isTrue();
      s.encoding.add(3, s.vectors[0]);
      assertThat(EdgeCodes.isComplete(s.codes.row(3))).isFalse();
    }
  }

  @Test
  void aFullNodeKeepsItsLinksAndTheNearestOthers() {
    Random random = TestVectors.random("full");
    float[][] vectors = TestVectors.gaussian(random, 60, 64);
    for (int i = 1; i < vectors.length; i++) {
      for (int j = 0; j < 64; j++) {
        vectors[i][j] = vectors[0][j] + vectors[i][j] * i;
      }
    }
    var config = new VectorIndexConfig(64, Metric.L2, 16, 100, Quantization.NONE, 1000);
    try (FloatEncoding encoding = FloatEncoding.create(config);
        EdgeCodes codes = new EdgeCodes(config, encoding)) {
      codes.ensure(vectors.length);
      for (int i = 0; i < vectors.length; i++) {
        encoding.add(i, vectors[i]);
      }
      float[] from = new float[64];
      float[] to = new float[64];
      codes.rotated(0, from);
      int[] links = {59, 58, 57};
      for (int i = vectors.length - 1; i > 0; i--) {
        codes.rotated(i, to);
        codes.put(0, i, from, to, links, 3);
        codes.put(0, i, from, to, links, 3);
      }
      int[] kept = new int[codes.slots()];
      Arrays.setAll(kept, slot -> codes.neighbour(codes.row(0), slot));
      Arrays.sort(kept);
      assertThat(kept).endsWith(57, 58, 59).doesNotHaveDuplicates();
      // Distances vary a little around the multiples that order them.
      assertThat(kept[28]).isLessThan(36);
      codes.rotated(40, to);
      codes.put(0, 40, from, to, new int[] {59, 58, 57, 40}, 4);
      assertThat(Arrays.stream(kept.clone()).map(i -> i)).hasSize(32);
      Arrays.setAll(kept, slot -> codes.neighbour(codes.row(0), slot));
      assertThat(kept).contains(40, 57, 58, 59);
    }
  }
}
