package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checkpoints of an index with the fast layout. */
class StoredEdgeCodesTest {
  private static final int DIMENSION = 32;
  private static final int COUNT = 1_500;
  private static final VectorIndexConfig CONFIG =
      VectorIndexTest.config(DIMENSION, Metric.L2, Quantization.NONE).with(Layout.FAST);

  @TempDir Path directory;

  private final float[][] vectors =
      TestVectors.clustered(TestVectors.random("stored codes"), COUNT, DIMENSION, 20);
  private int generation;

  private void fill(VectorIndex index, int size) {
    IntStream.range(index.size(), size).forEach(i -> index.add(vectors[i]));
  }

  private List<StoredFile> checkpoint(VectorIndex index) throws IOException {
    return index.checkpoint(directory, ++generation, index.size());
  }

  private static List<StoredFile> codes(List<StoredFile> files) {
    return files.stream().filter(file -> file.name().startsWith("edges-")).toList();
  }

  private static void finish(VectorIndex index) {
    Arrays.stream(index.unlinked().toArray()).forEach(index::link);
    while (index.encodeNext()) {
      // All nodes get their codes.
    }
  }

  private static List<SearchResult> searches(VectorIndex index, float[][] queries) {
    return Arrays.stream(queries, 0, 50)
        .map(query -> index.search(query, 10, 20, OrdinalFilter.ALL))
        .toList();
  }

  /** With enough dimensions and nodes for a file that is mapped. */
  @Test
  void anOpenedIndexSearchesAsBeforeAtOnce() throws IOException {
    var config =
        new VectorIndexConfig(1024, Metric.COSINE, 4, 8, Quantization.NONE, 5_000, Layout.FAST);
    float[][] wide = TestVectors.clustered(TestVectors.random("mapped"), 2_200, 1024, 20);
    try (VectorIndex index = VectorIndex.create(config)) {
      Arrays.stream(wide, 0, 2_100).forEach(index::add);
      List<StoredFile> files = checkpoint(index);
      assertThat(codes(files)).hasSize(2);
      try (VectorIndex opened = VectorIndex.open(config, directory, files)) {
        assertThat(opened.encodeNext()).isFalse();
        assertThat(searches(opened, wide))
            .usingRecursiveComparison()
            .isEqualTo(searches(index, wide));

        Arrays.stream(wide, 2_100, 2_200).forEach(opened::add);
        opened.verifyAll();
        assertThat(codes(checkpoint(opened))).isEqualTo(codes(files));
      }
    }
  }

  @Test
  void filesAreRewrittenOnceTheGraphHasGrownByAnEighth() throws IOException {
    try (VectorIndex index = VectorIndex.create(CONFIG)) {
      fill(index, 800);
      List<StoredFile> first = codes(checkpoint(index));
      fill(index, 900);
      assertThat(codes(checkpoint(index))).isNotEmpty().isEqualTo(first);
      fill(index, 901);
      assertThat(codes(checkpoint(index))).isNotEmpty().doesNotContainAnyElementsOf(first);
      assertThat(index.unstoredNodes()).isZero();

      index.layout(Layout.COMPACT);
      assertThat(codes(checkpoint(index))).isEmpty();
      index.layout(Layout.FAST);
      assertThat(codes(checkpoint(index))).isEmpty();
      finish(index);
      assertThat(index.unstoredNodes()).isEqualTo(901);
      assertThat(codes(checkpoint(index))).isNotEmpty();
    }
  }

  @Test
  void codesThatAStartHasRecreatedAreStoredForTheNext() throws IOException {
    List<StoredFile> files;
    try (VectorIndex index = VectorIndex.create(CONFIG)) {
      fill(index, 300);
      checkpoint(index);
      fill(index, 320);
      files = checkpoint(index);
    }
    try (VectorIndex index = VectorIndex.open(CONFIG, directory, files)) {
      assertThat(index.unencoded()).isPositive();
      finish(index);
      assertThat(index.unstoredNodes()).isEqualTo(20);
      files = checkpoint(index);
    }
    try (VectorIndex index = VectorIndex.open(CONFIG, directory, files)) {
      assertThat(index.unencoded()).isZero();
    }
  }

  @Test
  void everyLinkHasACodeAfterACheckpointDuringWrites() throws IOException {
    var checkpoints = new ArrayList<List<StoredFile>>();
    try (VectorIndex index = VectorIndex.create(CONFIG)) {
      fill(index, 600);
      // Of fewer vectors than are linked, and with codes of fewer than it has.
      checkpoints.add(index.checkpoint(directory, ++generation, 500));
      checkpoints.add(index.checkpoint(directory, ++generation, 560));
      var writer = CompletableFuture.runAsync(() -> fill(index, COUNT));
      while (!writer.isDone() && checkpoints.size() < 8) {
        checkpoints.add(checkpoint(index));
      }
      writer.join();
    }
    for (List<StoredFile> files : checkpoints) {
      try (VectorIndex index = VectorIndex.open(CONFIG, directory, files)) {
        finish(index);
        while (index.reviewNext()) {
          // A link that was added between the codes and the graph of a checkpoint gets its code.
        }
        Path copy = Files.createTempDirectory(directory, "copy");
        assertLinksHaveCodes(new IndexFiles(copy, index.checkpoint(copy, 1, index.size())));
        assertThat(searches(index, vectors).stream().filter(hits -> hits.distances()[0] == 0))
            .hasSizeGreaterThan(45);
      }
    }
  }

  @Test
  void linksToNodesAfterTheStoredCodesGetTheirCodes() throws IOException {
    float[][] noise = TestVectors.gaussian(TestVectors.random("one way"), 1_800, DIMENSION);
    // Near all others: later nodes displace their links, which leaves links in one direction.
    for (int i = 1_600; i < noise.length; i++) {
      for (int j = 0; j < DIMENSION; j++) {
        noise[i][j] *= 0.1f;
      }
    }
    List<StoredFile> files;
    try (VectorIndex index = VectorIndex.create(CONFIG)) {
      Arrays.stream(noise, 0, 1_600).forEach(index::add);
      checkpoint(index);
      Arrays.stream(noise, 1_600, 1_800).forEach(index::add);
      files = checkpoint(index);
    }
    try (VectorIndex index = VectorIndex.open(CONFIG, directory, files)) {
      finish(index);
      Path copy = Files.createDirectory(directory.resolve("copy"));
      assertLinksHaveCodes(new IndexFiles(copy, index.checkpoint(copy, 1, index.size())));
    }
  }

  /**
   * Codes save comparisons only among long vectors that vary in few directions, as embeddings do.
   */
  @ParameterizedTest
  @ValueSource(ints = {VectorIndex.EF_AUTO, 40})
  void aStartSearchesByTheStoredCodesAndFindsLaterNodes(int ef) throws IOException {
    var config = VectorIndexTest.config(96, Metric.L2, Quantization.NONE).with(Layout.FAST);
    float[][] axes = TestVectors.gaussian(TestVectors.random("axes"), 96, 16);
    float[][] wide = new float[COUNT][96];
    float[][] latent = TestVectors.gaussian(TestVectors.random("later"), COUNT, 16);
    for (int i = 0; i < COUNT; i++) {
      for (int d = 0; d < 96; d++) {
        wide[i][d] = Kernels.dot(axes[d], latent[i]);
      }
    }
    int coded = 1_350;
    List<StoredFile> files;
    try (VectorIndex index = VectorIndex.create(config)) {
      Arrays.stream(wide, 0, coded).forEach(index::add);
      checkpoint(index);
      Arrays.stream(wide, coded, COUNT).forEach(index::add);
      files = checkpoint(index);
    }
    try (VectorIndex index = VectorIndex.open(config, directory, files)) {
      IntToLongFunction visitedToFind =
          later -> {
            SearchResult hits = index.search(wide[later], 10, ef, OrdinalFilter.ALL);
            assertThat(hits.ordinals()[0]).isEqualTo(later);
            return hits.visited();
          };
      assertThat(index.unencoded()).isPositive();
      long atOnce = IntStream.range(coded, COUNT).mapToLong(visitedToFind).sum();
      finish(index);
      index.layout(Layout.COMPACT);
      long withoutCodes = IntStream.range(coded, COUNT).mapToLong(visitedToFind).sum();
      assertThat(atOnce).isLessThan(withoutCodes);
    }
  }

  private static void assertLinksHaveCodes(IndexFiles files) throws IOException {
    IndexHeader header = IndexHeader.read(CONFIG, files);
    int count = header.count();
    try (FloatEncoding exact = FloatEncoding.open(CONFIG, files, count);
        Graph graph = Graph.open(CONFIG.m(), files, count, header.upperRows(), header.entry());
        EdgeCodes codes = EdgeCodes.open(CONFIG, exact, files)) {
      assertThat(codes.opened()).isEqualTo(count);
      int[] links = new int[graph.width(0)];
      for (int node = 0; node < count; node++) {
        long row = codes.row(node);
        assertThat(IntStream.range(0, codes.slots()).map(slot -> codes.neighbour(row, slot)))
            .as("neighbours of %d", node)
            .containsAll(Arrays.stream(links, 0, graph.links(0, node, links)).boxed().toList());
      }
    }
  }

  @Test
  void damagedCodesAreNotUsed() throws IOException {
    List<StoredFile> files;
    try (VectorIndex index = VectorIndex.create(CONFIG)) {
      fill(index, 100);
      files = checkpoint(index);
    }
    Path file = directory.resolve(codes(files).getFirst().name());
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);

    assertThatThrownBy(() -> VectorIndex.open(CONFIG, directory, files))
        .isInstanceOf(DamagedBlockException.class);
  }
}
