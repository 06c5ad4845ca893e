package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The table of equal vectors grows, and is filled after a start, in small steps. */
class NodeTableTest {
  private static final VectorIndexConfig CONFIG =
      new VectorIndexConfig(2, Metric.L2, 4, 8, Quantization.NONE, 20_000);

  @Test
  void anAdditionMovesFewSlotsAndNodesAreFoundMeanwhile() {
    int count = 3_500;
    var random = new Random(1);
    try (FloatEncoding vectors = FloatEncoding.create(CONFIG);
        RowStore keys = RowStore.ofRows(new RowFormat("keys", Integer.BYTES, false), 2 * count);
        NodeTable table = new NodeTable(keys, 0)) {
      // The vectors 2n and 2n + 1 are equal, and take each other's place.
      int[] nodes = new int[count];
      long allMoved = 0;
      for (int n = 0; n < count; n++) {
        for (int ordinal = 2 * n; ordinal <= 2 * n + 1; ordinal++) {
          vectors.add(ordinal, new float[] {n, 1});
          // An odd factor gives each key a separate slot, so that none is left out.
          keys.setInt(ordinal, 0, n * 0x9E3779B1);
        }
        int before = table.moved();
        nodes[n] = 2 * n;
        table.add(nodes[n]);
        int moved = table.moved() < before ? table.moved() : table.moved() - before;
        assertThat(moved).isLessThanOrEqualTo(NodeTable.MOVED_PER_ADD);
        allMoved += moved;

        int some = random.nextInt(n + 1);
        int key = keys.getInt(2 * some, 0);
        assertThat(table.find(key, 2 * some, vectors)).isEqualTo(nodes[some]);
        table.replace(key, nodes[some], nodes[some] ^ 1);
        nodes[some] ^= 1;
      }
      for (int n = 0; n < count; n++) {
        assertThat(table.find(keys.getInt(2 * n, 0), 2 * n, vectors)).isEqualTo(nodes[n]);
      }
      assertThat(allMoved).as("the tables of 256 to 4,096 slots").isEqualTo(8_192 - 256);
      assertThat(table.offHeapBytes()).isEqualTo(8_192 * Integer.BYTES);
    }
  }

  @Test
  void afterAStartItIsFilledInStepsOnceAVectorWaits(@TempDir Path directory) throws IOException {
    int count = 3 * Copies.RESTORED_PER_STEP + 1;
    float[][] vectors = TestVectors.gaussian(TestVectors.random("restored"), count, 2);
    List<StoredFile> files;
    try (VectorIndex index = VectorIndex.create(CONFIG)) {
      Arrays.stream(vectors).forEach(index::add);
      files = index.checkpoint(directory, 1, count);
    }
    try (VectorIndex index = VectorIndex.open(CONFIG, directory, files)) {
      assertThat(index.prepareLinks()).isFalse();
      int first = index.append(vectors[0]);
      int last = index.append(vectors[count - 1]);
      assertThat(index.prepareLinks()).isTrue();
      assertThat(index.prepareLinks()).isTrue();

      // A link does the steps that are left.
      index.link(last);
      assertThat(index.prepareLinks()).isFalse();
      index.link(first);
      assertThat(index.parts().copies().nodeOf(first)).isZero();
      assertThat(index.parts().copies().nodeOf(last)).isEqualTo(count - 1);
    }
  }
}
