package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Links and searches with the Java kernel, which other tests use only without a native one. */
class JavaKernelSearchTest {
  private static final int COUNT = Lvq8Encoding.TRAINING + 100;
  private static final int QUERIES = 20;
  private static final int K = 10;
  private static final List<OrdinalFilter> FILTERS =
      List.of(OrdinalFilter.ALL, ordinal -> ordinal % 4 == 0);

  @TempDir Path directory;

  /** With 24 links a row has two blocks. */
  @ParameterizedTest
  @CsvSource({"COSINE,32,NONE,16", "L2,24,NONE,24", "DOT,16,LVQ8,16"})
  void findsTheNearestAndTheSameAsTheNativeKernel(
      Metric metric, int dimension, Quantization codes, int m) throws Exception {
    Random random = TestVectors.random("java kernel");
    float[][] vectors = TestVectors.gaussian(random, COUNT, dimension);
    float[][] queries = TestVectors.gaussian(random, QUERIES, dimension);
    var config = new VectorIndexConfig(dimension, metric, m, 40, codes, COUNT).with(Layout.FAST);
    List<StoredFile> files;
    List<String> found;
    try (var _ = TestKernels.useJava();
        VectorIndex index = VectorIndex.create(config)) {
      Arrays.stream(vectors).forEach(index::add);
      for (OrdinalFilter filter : FILTERS) {
        double recall = 0;
        for (float[] query : queries) {
          SearchResult result = index.search(query, K, 100, filter);
          recall +=
              TestVectors.recall(result, TestVectors.nearest(metric, vectors, query, K, filter));
        }
        assertThat(recall / QUERIES).isGreaterThan(0.95);
      }
      files = index.checkpoint(directory, 1, COUNT);
      found = searches(config, files, queries);
    }
    if (TestKernels.hasNative()) {
      assertThat(EdgeKernel.of(new QueryTable(64), new float[EdgeCodes.SLOTS]))
          .isInstanceOf(NativeEdgeKernel.class);
      assertThat(searches(config, files, queries)).isEqualTo(found);
    }
    // Otherwise no kernel might have run.
    assertThat(searches(config.with(Layout.COMPACT), files, queries)).isNotEqualTo(found);
  }

  /** The hits, distances and numbers of compared vectors, in an index that is opened for them. */
  private List<String> searches(VectorIndexConfig config, List<StoredFile> files, float[][] queries)
      throws IOException {
    List<String> results = new ArrayList<>();
    try (VectorIndex index = VectorIndex.open(config, directory, files)) {
      for (OrdinalFilter filter : FILTERS) {
        for (float[] query : queries) {
          for (int ef : new int[] {16, VectorIndex.EF_AUTO}) {
            SearchResult result = index.search(query, K, ef, filter);
            results.add(
                Arrays.toString(result.ordinals())
                    + Arrays.toString(result.distances())
                    + result.visited());
          }
        }
      }
    }
    return results;
  }
}
