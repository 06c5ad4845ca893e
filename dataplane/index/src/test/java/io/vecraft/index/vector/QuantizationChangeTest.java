package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The quantization of an index changes, alone or with its layout, while the index is in use. */
class QuantizationChangeTest {
  private static final int DIMENSION = 32;
  private static final int COUNT = 1_400;
  private static final int K = 10;
  private static final VectorIndexConfig PLAIN =
      new VectorIndexConfig(DIMENSION, Metric.L2, 8, 32, Quantization.NONE, 1 << 20);
  private static final VectorIndexConfig CODED = PLAIN.with(Quantization.LVQ8);
  private static final List<VectorIndexConfig> ALL =
      List.of(
          PLAIN,
          CODED,
          PLAIN.with(Layout.FAST),
          CODED.with(Layout.FAST),
          PLAIN.with(Quantization.RQ4));

  @TempDir Path directory;

  private final Random random = TestVectors.random("quantization");
  private final float[][] vectors = TestVectors.clustered(random, COUNT, DIMENSION, 20);
  private int generation;

  private VectorIndex filled(VectorIndexConfig config) {
    VectorIndex index = VectorIndex.create(config);
    Arrays.stream(vectors).forEach(index::add);
    return index;
  }

  private static void change(VectorIndex index, VectorIndexConfig to) {
    index.change(to.layout(), to.quantization());
  }

  private static void finish(VectorIndex index) {
    while (index.encodeNext()) {
      // All vectors get their codes.
    }
    assertThat(index.unencoded()).isZero();
    assertThat(index.configInUse()).isEqualTo(index.config());
  }

  private List<StoredFile> checkpoint(VectorIndex index) throws IOException {
    return index.checkpoint(directory, ++generation, index.size());
  }

  private void assertFindsTheNearest(VectorIndex index) {
    double recall = 0;
    int queries = 20;
    for (int i = 0; i < queries; i++) {
      float[] query = vectors[i * 67];
      SearchResult hits = index.search(query, K, 100, OrdinalFilter.ALL);
      assertExactScores(index, query, hits);
      recall +=
          TestVectors.recall(
              hits, TestVectors.nearest(Metric.L2, vectors, query, K, OrdinalFilter.ALL));
    }
    assertThat(recall / queries).isGreaterThan(0.95);
  }

  private static void assertExactScores(VectorIndex index, float[] query, SearchResult hits) {
    assertThat(hits.distances())
        .isEqualTo(
            index
                .scan(query, hits.size(), IntIterator.of(hits.ordinals()), OrdinalFilter.ALL)
                .distances());
  }

  @Test
  void writesAndSearchesContinueThroughAllChanges() {
    try (VectorIndex index = VectorIndex.create(PLAIN)) {
      index.add(vectors[0]);
      var done = new AtomicBoolean();
      var searcher =
          CompletableFuture.runAsync(() -> {
            while (!done.get()) {
              assertExactScores(
                  index, vectors[0], index.search(vectors[0], K, 50, OrdinalFilter.ALL));
              index.encodeNext();
            }
          });
      try {
        for (int i = 1; i < COUNT; i++) {
          index.add(vectors[i]);
          if (i % 15 == 0) {
            change(index, ALL.get(random.nextInt(ALL.size())));
          }
        }
      } finally {
        done.set(true);
      }
      searcher.join();
      for (VectorIndexConfig config : ALL) {
        change(index, config);
        assertFindsTheNearest(index);
        finish(index);
        assertFindsTheNearest(index);
      }
    }
  }

  @Test
  void aWalkThatOutlastsItsCodesFindsLaterVectors() {
    try (VectorIndex index = filled(CODED)) {
      float[] query = vectors[5];
      var changed = new AtomicBoolean();
      OrdinalFilter changing =
          ordinal -> {
            if (changed.compareAndSet(false, true)) {
              change(index, PLAIN);
              float[] near = query.clone();
              near[0] += 0.01f;
              index.add(near);
            }
            return true;
          };
      assertThat(index.search(query, 2, 100, changing).ordinals()).containsExactly(5, COUNT);
    }
  }

  @Test
  void codesOfNeighboursStayWhenOnlyTheQuantizationChanges() {
    try (VectorIndex index = filled(CODED.with(Layout.FAST))) {
      change(index, PLAIN.with(Layout.FAST));
      assertThat(index.encodeNext()).isFalse();
      assertFindsTheNearest(index);
    }
  }

  @Test
  void aCheckpointOpensInItsStepWithoutEncodingAndInAnyOther() throws IOException {
    try (VectorIndex index = filled(PLAIN)) {
      for (VectorIndexConfig written : ALL) {
        change(index, written);
        finish(index);
        assertThat(index.unstoredNodes()).isEqualTo(COUNT);
        List<StoredFile> files = checkpoint(index);
        assertThat(index.unstoredNodes()).isZero();
        assertThat(VectorIndex.asStored(PLAIN, directory, files)).isEqualTo(written);
        for (VectorIndexConfig wanted : ALL) {
          try (VectorIndex opened = VectorIndex.open(wanted, directory, files)) {
            if (wanted.equals(written)) {
              assertThat(opened.encodeNext()).isFalse();
              assertThat(opened.unstoredNodes()).isZero();
            }
            finish(opened);
            opened.verifyAll();
            assertFindsTheNearest(opened);
          }
        }
      }
    }
  }

  @Test
  void aCheckpointInTheMiddleOfAChangeOpens() throws IOException {
    VectorIndexConfig fastest = CODED.with(Layout.FAST);
    List<List<StoredFile>> checkpoints = new ArrayList<>();
    try (VectorIndex index = filled(PLAIN)) {
      change(index, fastest);
      index.encodeNext();
      checkpoints.add(checkpoint(index));
      while (index.unencoded() > COUNT / 2) {
        index.encodeNext();
      }
      checkpoints.add(checkpoint(index));
    }
    assertThat(VectorIndex.asStored(PLAIN, directory, checkpoints.getFirst())).isEqualTo(PLAIN);
    assertThat(VectorIndex.asStored(PLAIN, directory, checkpoints.getLast())).isEqualTo(fastest);
    for (List<StoredFile> files : checkpoints) {
      try (VectorIndex opened = VectorIndex.open(fastest, directory, files)) {
        assertThat(opened.linkedCount()).isEqualTo(COUNT);
        assertFindsTheNearest(opened);
        finish(opened);
        assertFindsTheNearest(opened);
      }
    }
  }

  @Test
  void equalVectorsShareOneNodeAcrossChanges() {
    try (VectorIndex index = filled(PLAIN)) {
      long visited = index.search(vectors[1_200], 1, COUNT, OrdinalFilter.ALL).visited();
      for (VectorIndexConfig config : List.of(CODED, PLAIN, CODED, PLAIN)) {
        change(index, config);
        finish(index);
        index.add(vectors[1_200]);
      }
      assertThat(index.search(vectors[1_200], 1, COUNT, OrdinalFilter.ALL).visited())
          .isEqualTo(visited);
    }
  }

  @Test
  void vectorsWithEqualCodesKeepTheirExactScoresWithoutCodes() throws IOException {
    var config = new VectorIndexConfig(DIMENSION, Metric.COSINE, 8, 32, Quantization.LVQ8, 1 << 20);
    float[] query = TestVectors.gaussian(random, DIMENSION);
    try (VectorIndex index = filled(config)) {
      float[] near = vectors[3].clone();
      for (int i = 0; i < DIMENSION; i++) {
        // Opposite changes of equal size leave the length nearly as it is.
        near[i] += 1e-4f / vectors[3][i];
        near[(i + 1) % DIMENSION] -= 1e-4f / vectors[3][(i + 1) % DIMENSION];
        index.add(near);
        near = vectors[3].clone();
      }
      OrdinalFilter alike = ordinal -> ordinal == 3 || ordinal >= COUNT;
      change(index, PLAIN);
      assertExactScores(index, query, index.search(query, DIMENSION, COUNT, alike));
      try (VectorIndex opened =
          VectorIndex.open(config.with(Quantization.NONE), directory, checkpoint(index))) {
        assertExactScores(opened, query, opened.search(query, DIMENSION, COUNT, alike));
      }
    }
  }

  /** As of one text that was embedded in many batches: equal codes, but other last digits. */
  @ParameterizedTest
  @CsvSource({"COSINE, LVQ8", "DOT, LVQ8", "L2, LVQ8", "COSINE, RQ4", "DOT, RQ4", "L2, RQ4"})
  void nearlyEqualVectorsHideNoOthers(Metric metric, Quantization codes) {
    float[][] all = TestVectors.gaussian(random, 2_000, DIMENSION);
    for (int i = 1_101; i < all.length; i += 2) {
      for (int j = 0; j < DIMENSION; j++) {
        all[i][j] = all[0][j] + 2e-7f * all[i][j];
      }
    }
    OrdinalFilter others = ordinal -> ordinal < 1_100 || ordinal % 2 == 0;
    var config = new VectorIndexConfig(DIMENSION, metric, 12, 60, codes, 1 << 20);
    try (VectorIndex index = VectorIndex.create(config)) {
      Arrays.stream(all).forEach(index::add);
      double recall = 0;
      int queries = 50;
      for (float[] query : TestVectors.gaussian(random, queries, DIMENSION)) {
        for (int j = 0; j < DIMENSION; j++) {
          query[j] += all[0][j];
        }
        recall +=
            TestVectors.recall(
                index.search(query, K, 100, others),
                TestVectors.nearest(metric, all, query, K, others));
      }
      assertThat(recall / queries).isGreaterThan(0.95);
    }
  }

  @Test
  void releasedCodesAreStoredEarlyAndStillSearched() throws IOException {
    var config = new VectorIndexConfig(8_192, Metric.L2, 2, 2, Quantization.RQ4, 1 << 20);
    try (VectorIndex index = VectorIndex.create(config)) {
      float[] last = {};
      // Two chunks of codes; the first is never released.
      for (int i = 0; i < 4_096; i++) {
        last = new float[config.dimension()];
        last[i] = 1;
        index.append(last);
      }
      index.storeReleasable(directory, ++generation);
      assertThat(index.releasableBytes()).isZero();

      index.releaseCodes();

      assertThat(index.releasableBytes())
          .isEqualTo(2_048L * index.releasedCodeBytes())
          .isPositive();
      List<StoredFile> early = index.storeReleasable(directory, ++generation);
      assertThat(index.releasableBytes()).isZero();
      assertThat(checkpoint(index)).containsAll(early);
      assertThat(
              index
                  .scanCodes(last, 1, IntIterator.range(4_000, 4_096), OrdinalFilter.ALL)
                  .ordinals())
          .containsExactly(4_095);
    }
  }

  @Test
  void eachStepOfTheAutomaticChoiceNeedsLessMemory() {
    assertThat(steps(384, 16, 999)).containsExactly("COMPACT NONE");
    assertThat(steps(384, 16, 5_000)).containsExactly("FAST LVQ8", "COMPACT LVQ8", "COMPACT NONE");
    assertThat(steps(384, 16, 500_000)).containsExactly("FAST LVQ8", "COMPACT LVQ8", "COMPACT RQ4");
    assertThat(steps(32, 16, 5_000)).containsExactly("COMPACT NONE");
    assertThat(steps(32, 16, 5_000_000)).containsExactly("COMPACT NONE", "COMPACT LVQ8");
    assertThat(steps(3, 16, 5_000_000)).containsExactly("COMPACT NONE");
    // The codes of 256 such neighbours do not fit into a row.
    assertThat(steps(65_536, 128, 5_000)).containsExactly("COMPACT LVQ8", "COMPACT RQ4");
  }

  private static Stream<String> steps(int dimension, int m, int vectors) {
    var shape = new VectorIndexConfig(dimension, Metric.DOT, m, m, Quantization.NONE, 1 << 30);
    return LayoutSteps.of(shape, vectors).stream().map(s -> s.layout() + " " + s.quantization());
  }
}
