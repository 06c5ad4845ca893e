package io.vecraft.index.vector;

import static io.vecraft.index.vector.VectorIndex.EF_AUTO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.memory.WritePacing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A graph that is built in bulk is as good as an inserted one, and right in each step. */
class BulkBuildTest {
  private static final int DIMENSION = 48;

  /** A build searches for every node of a smaller graph, which would hide faults of large ones. */
  private static final int COUNT = 2_100 * Math.max(2, Integer.getInteger("vecraft.scale", 1));

  /** With fewer, chance alone makes two recalls differ by 0.002. */
  private static final int QUERIES = 1_000;

  private static final int K = 10;

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));

  @TempDir Path directory;

  private enum Data {
    UNIT,
    OUTLIERS,
    EQUAL,
    NEARLY_EQUAL,
    SORTED_CLUSTERS,
    UNEVEN
  }

  @BeforeEach
  void needsTheKernel() {
    assumeTrue(TestKernels.hasNative());
  }

  /** Vectors of twelve topics, in the order of a collection. */
  private float[][] draw(Data data, int count) {
    float[][] topics = TestVectors.gaussian(new Random(0), 12, DIMENSION);
    float[][] vectors = TestVectors.gaussian(random, count, DIMENSION);
    for (int i = 0; i < count; i++) {
      float[] vector = vectors[i];
      int topic = data == Data.SORTED_CLUSTERS ? i * topics.length / count : i % topics.length;
      float spread = data == Data.SORTED_CLUSTERS ? 0.2f : 1;
      spread *= data == Data.OUTLIERS && i % 50 == 0 ? 9 : 1;
      spread *= data == Data.NEARLY_EQUAL && i % 24 == 0 ? 0.01f : 1;
      for (int j = 0; j < DIMENSION; j++) {
        vector[j] = (topics[topic][j] + spread * vector[j]) / (float) Math.sqrt(j + 4);
      }
      float factor =
          switch (data) {
            case UNIT -> FloatEncoding.inverseLength(vector);
            case UNEVEN -> (float) Math.exp(0.5 * random.nextGaussian());
            default -> 1;
          };
      IntStream.range(0, DIMENSION).forEach(j -> vector[j] *= factor);
      if (data == Data.EQUAL && i % 3 == 2) {
        vectors[i] = i % 2 == 0 ? vectors[i % 5] : new float[DIMENSION];
      }
    }
    return vectors;
  }

  private static VectorIndexConfig config(Metric metric, Quantization codes, Layout layout) {
    return new VectorIndexConfig(DIMENSION, metric, 16, 100, codes, 1 << 20, layout);
  }

  private static VectorIndex appended(VectorIndexConfig config, float[][] vectors) {
    VectorIndex index = VectorIndex.create(config);
    Arrays.stream(vectors).forEach(index::append);
    return index;
  }

  private static double recall(VectorIndex index, float[][] queries, OrdinalFilter filter) {
    while (index.encodeNext() || index.reviewNext()) {
      // The effort is measured first, as on a server.
    }
    return DefaultRecallTest.recall(index, queries, K, EF_AUTO, filter);
  }

  /** Linked vectors whose own search finds none that is as near. */
  private static int[] lost(VectorIndex index, int stride) {
    float[] query = new float[DIMENSION];
    return IntStream.iterate(0, ordinal -> ordinal < index.size(), ordinal -> ordinal + stride)
        .filter(index::isLinked)
        .filter(ordinal -> {
          index.read(ordinal, query);
          return index.search(query, 1, EF_AUTO, OrdinalFilter.ALL).distances()[0]
              > index.distances(query, new int[] {ordinal})[0] + 1e-5;
        })
        .toArray();
  }

  @ParameterizedTest
  @CsvSource({
    "UNIT, DOT, LVQ8, FAST",
    "OUTLIERS, L2, NONE, FAST",
    "EQUAL, COSINE, LVQ8, FAST",
    "NEARLY_EQUAL, L2, NONE, FAST",
    "SORTED_CLUSTERS, COSINE, RQ4, COMPACT",
    "UNEVEN, L2, LVQ8, COMPACT"
  })
  void findsAsMuchAsAnInsertedGraphAlsoAfterInsertsAndDeletes(
      Data data, Metric metric, Quantization codes, Layout layout) {
    float[][] vectors = draw(data, COUNT);
    // A repeated query would count one miss many times.
    float[][] queries = Arrays.stream(draw(data, QUERIES)).distinct().toArray(float[][]::new);
    VectorIndexConfig config = config(metric, codes, layout);
    try (VectorIndex built = appended(config, vectors);
        VectorIndex inserted = Linking.INSERTS.add(VectorIndex.create(config), vectors)) {
      assertThat(Linking.build(built)).isTrue();
      assertThat(built.unencoded()).isZero();
      for (OrdinalFilter filter : List.<OrdinalFilter>of(OrdinalFilter.ALL, n -> n % 7 == 3)) {
        assertThat(recall(built, queries, filter))
            .isGreaterThanOrEqualTo(recall(inserted, queries, filter) - 0.002);
      }
      assertThat(lost(built, 2)).isEmpty();

      float[][] more = draw(data, COUNT / 5);
      OrdinalFilter kept = ordinal -> ordinal % 5 != 0;
      assertThat(recall(Linking.INSERTS.add(built, more), queries, kept))
          .isGreaterThanOrEqualTo(
              recall(Linking.INSERTS.add(inserted, more), queries, kept) - 0.002);
    }
  }

  @ParameterizedTest
  @EnumSource(Layout.class)
  void findsAsMuchAsAnInsertedGraphForQueriesBetweenClusters(Layout layout) {
    float[][] vectors = draw(Data.SORTED_CLUSTERS, COUNT);
    Collections.shuffle(Arrays.asList(vectors), random);
    float[][] queries = TestVectors.gaussian(random, QUERIES, DIMENSION);
    VectorIndexConfig config = config(Metric.COSINE, Quantization.LVQ8, layout);
    try (VectorIndex built = Linking.BULK.add(VectorIndex.create(config), vectors);
        VectorIndex inserted = Linking.INSERTS.add(VectorIndex.create(config), vectors)) {
      assertThat(recall(built, queries, OrdinalFilter.ALL))
          .isGreaterThanOrEqualTo(recall(inserted, queries, OrdinalFilter.ALL) - 0.002);
    }
  }

  @ParameterizedTest
  @EnumSource(Layout.class)
  void findsAsMuchAsAnInsertedGraphAmongSeveralVersionsOfEachVector(Layout layout) {
    float[][] originals = draw(Data.UNIT, COUNT / 3);
    float[][] vectors = TestVectors.gaussian(random, 6 * originals.length, DIMENSION);
    for (int i = 0; i < vectors.length; i++) {
      for (int j = 0; j < DIMENSION; j++) {
        vectors[i][j] = originals[i % originals.length][j] + 0.015f * vectors[i][j];
      }
    }
    float[][] queries = draw(Data.UNIT, QUERIES);
    VectorIndexConfig config = config(Metric.COSINE, Quantization.LVQ8, layout);
    try (VectorIndex built = appended(config, vectors);
        VectorIndex inserted = Linking.INSERTS.add(VectorIndex.create(config), vectors)) {
      assertThat(Linking.build(built)).isTrue();
      assertThat(recall(built, queries, OrdinalFilter.ALL))
          .isGreaterThanOrEqualTo(recall(inserted, queries, OrdinalFilter.ALL) - 0.002);
    }
  }

  /** With these seeds, some vectors share no leaf with the 700 nearly equal ones next to them. */
  @ParameterizedTest
  @CsvSource({"352631306312, FAST", "352631306312, COMPACT", "31, COMPACT"})
  void findsTheVectorsAroundManyNearlyEqualOnes(long seed, Layout layout) {
    random.setSeed(seed);
    VectorIndexConfig config = config(Metric.L2, Quantization.NONE, layout);
    try (VectorIndex built = appended(config, draw(Data.NEARLY_EQUAL, 16_800))) {
      assertThat(Linking.build(built)).isTrue();
      assertThat(lost(built, 12)).isEmpty();
    }
  }

  /** A kill leaves the last checkpoint, so each step gets one. */
  @Test
  void afterEachStepSearchesAreRightAndACheckpointCanBeContinued() throws IOException {
    VectorIndexConfig config = config(Metric.L2, Quantization.LVQ8, Layout.FAST);
    float[][] vectors = draw(Data.OUTLIERS, 1_200);
    try (VectorIndex index = VectorIndex.create(config)) {
      Linking.INSERTS.add(index, Arrays.copyOf(vectors, 400));
      Arrays.stream(vectors).skip(400).forEach(index::append);
      index.builds().begin(index.size());
      var left = new ArrayList<Integer>();
      for (int step = 1; index.builds().step(); step++) {
        left.add(index.builds().leftToLink());
        assertThat(index.builds().leftToLink() == 0).isEqualTo(!index.builds().isRunning());
        assertThat(lost(index, 10)).as("after step %d", step).isEmpty();
        List<StoredFile> files = index.checkpoint(directory, step, index.size());
        try (VectorIndex opened = VectorIndex.open(config, directory, files)) {
          assertThat(lost(opened, 10)).as("opened after step %d", step).isEmpty();
          if (step % 4 == 0) {
            Arrays.stream(opened.unlinked().toArray()).forEach(opened::link);
          } else if (opened.linkedCount() < opened.size()) {
            assertThat(Linking.build(opened)).isTrue();
          }
          assertThat(opened.linkedCount()).isEqualTo(vectors.length);
          assertThat(lost(opened, 10)).as("continued after step %d", step).isEmpty();
        }
      }
      assertThat(left.reversed()).isSorted().startsWith(0);
      assertThat(left.stream().distinct().count()).isGreaterThan(10);
    }
  }

  @Test
  void insertsContinueABuildOfTheFirstVectors() {
    float[][] vectors = draw(Data.EQUAL, 1_200);
    try (VectorIndex index = appended(config(Metric.L2, Quantization.LVQ8, Layout.FAST), vectors)) {
      index.builds().begin(800);
      Linking.finish(index);
      assertThat(index.linkedCount()).isEqualTo(800);
      assertThat(index.builds().mayStopAt(799)).isFalse();
      Arrays.stream(index.unlinked().toArray()).forEach(index::link);
      assertThat(lost(index, 3)).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(Layout.class)
  void aGrowingGraphIsStoredAfterAQuarterAndEachCheckpointCanBeContinued(Layout layout)
      throws IOException {
    float[][] vectors = draw(Data.EQUAL, 1_200);
    VectorIndexConfig config = config(Metric.L2, Quantization.NONE, layout);
    var storedLinks = new ArrayList<Integer>();
    try (VectorIndex index = VectorIndex.create(config)) {
      Linking.BULK.add(index, Arrays.copyOf(vectors, 700));
      for (int size = 800; size <= 1_300; size += 100) {
        Arrays.stream(vectors).limit(size).skip(index.size()).forEach(index::add);
        boolean isGrowing = size <= vectors.length;
        var files = index.checkpoint(directory, size, index.size(), isGrowing);
        try (VectorIndex opened = VectorIndex.open(config, directory, files)) {
          storedLinks.add(opened.linkedCount());
          Arrays.stream(opened.unlinked().toArray()).forEach(opened::link);
          assertThat(lost(opened, 7)).isEmpty();
        }
      }
    }
    assertThat(storedLinks).containsExactly(800, 800, 1_000, 1_000, 1_000, 1_200);
  }

  @Test
  void oldNodesKeepTheirListsWhileAnEarlierCheckpointIsWritten() {
    float[][] vectors = draw(Data.UNIT, 600);
    try (VectorIndex index =
        VectorIndex.create(config(Metric.L2, Quantization.NONE, Layout.COMPACT))) {
      Linking.INSERTS.add(index, Arrays.copyOf(vectors, 200));
      Arrays.stream(vectors).skip(200).forEach(index::append);
      index.builds().begin(index.size());
      WritePacing.run(
          _ -> IntStream.range(0, 10).forEach(_ -> index.builds().step()),
          () -> {
            try {
              index.checkpoint(directory, 1, index.size());
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
      assertThat(index.builds().isRunning()).isTrue();
      Linking.finish(index);
      assertThat(index.linkedCount()).isEqualTo(vectors.length);
    }
  }

  @Test
  void threadsBuildTogetherWhileVectorsArriveAndTheLayoutChanges() {
    float[][] vectors = draw(Data.EQUAL, COUNT);
    try (VectorIndex index =
            appended(config(Metric.COSINE, Quantization.NONE, Layout.FAST), vectors);
        var threads = Executors.newFixedThreadPool(3)) {
      index.builds().begin(index.size());
      var builders =
          IntStream.range(0, 3)
              .mapToObj(_ -> CompletableFuture.runAsync(() -> Linking.finish(index), threads))
              .toList();
      for (int turn = 0; index.builds().step(); turn++) {
        index.append(TestVectors.gaussian(random, DIMENSION));
        index.change(turn % 4 == 0 ? Layout.COMPACT : Layout.FAST, Quantization.LVQ8);
        index.encodeNext();
      }
      builders.forEach(CompletableFuture::join);
      assertThat(index.linkedCount()).isEqualTo(vectors.length);
      Arrays.stream(index.unlinked().toArray()).forEach(index::link);
      assertThat(recall(index, draw(Data.UNIT, QUERIES), OrdinalFilter.ALL)).isGreaterThan(0.99);
      assertThat(lost(index, 7)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"DOT, 1.5, 1, 400", "L2, 1e20, 1, 400", "L2, 1, 1e-4, 400", "L2, 1e20, 1, 150"})
  void vectorsThatDoNotSuitABuildAreLeftToInserts(
      Metric metric, float ofOne, float spread, int count) {
    float[][] vectors = draw(Data.UNIT, 400);
    for (int i = 0; i < vectors.length; i++) {
      for (int j = 0; j < DIMENSION; j++) {
        // A small spread makes three clusters in which the rows of a build are all alike.
        vectors[i][j] = vectors[i][j] * spread * (i == 101 ? ofOne : 1);
        vectors[i][j] += spread < 1 && j % 3 == i % 3 ? 1 : 0;
      }
    }
    try (VectorIndex index = appended(config(metric, Quantization.NONE, Layout.COMPACT), vectors)) {
      assertThat(index.builds().canBegin()).isTrue();
      index.builds().begin(count);
      while (index.builds().step()) {
        // Clients stop waiting if the count does not soon fall below its lowest value.
        assertThat(index.builds().leftToLink()).isGreaterThan(vectors.length * 9 / 10);
      }
      assertThat(index.builds().canBegin()).isFalse();
      assertThat(index.builds().bytesInUse()).isZero();
      Arrays.stream(index.unlinked().toArray()).forEach(index::link);
      assertThat(index.linkedCount()).isEqualTo(vectors.length);
      assertThat(lost(index, 4)).isEmpty();
    }
  }

  @Test
  void oneVectorAndItsCopiesAreLinked() {
    float[][] vectors = new float[50][];
    Arrays.fill(vectors, TestVectors.gaussian(random, DIMENSION));
    try (VectorIndex index =
        VectorIndex.create(config(Metric.L2, Quantization.NONE, Layout.FAST))) {
      Arrays.stream(vectors).forEach(index::append);
      Linking.build(index);
      Arrays.stream(index.unlinked().toArray()).forEach(index::link);
      assertThat(index.search(vectors[0], 60, 60, OrdinalFilter.ALL).size()).isEqualTo(50);
    }
  }

  @Test
  void aCloseEndsTheBuildAndFreesItsMemory() {
    VectorIndex index =
        appended(config(Metric.L2, Quantization.NONE, Layout.FAST), draw(Data.UNIT, 100));
    index.builds().begin(index.size());
    IntStream.range(0, 8).forEach(_ -> index.builds().step());
    assertThat(index.builds().bytesInUse()).isGreaterThan(100L * Reservoirs.ROW_BYTES);
    index.close();
    assertThat(index.builds().bytesInUse()).isZero();
    assertThat(index.builds().step()).isFalse();
  }

  @Test
  void otherShapesAreInserted() {
    float[][] vectors = draw(Data.UNEVEN, 100);
    for (VectorIndexConfig config :
        List.of(
            config(Metric.L1, Quantization.NONE, Layout.COMPACT),
            config(Metric.DOT, Quantization.NONE, Layout.COMPACT),
            new VectorIndexConfig(DIMENSION, Metric.L2, 4, 20, Quantization.NONE, 100),
            new VectorIndexConfig(DIMENSION, Metric.L2, 48, 100, Quantization.NONE, 100))) {
      try (VectorIndex index = appended(config, vectors)) {
        assertThat(index.builds().canBegin()).as("%s", config).isFalse();
      }
    }
  }
}
