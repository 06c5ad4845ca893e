package io.vecraft.index.sparse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SparsePostingsTest {
  private final long seed = Long.getLong("vecraft.seed", 1);
  private final Random random = new Random(seed);
  private final NavigableMap<Integer, SparseEntries> model = new TreeMap<>();

  @TempDir private Path directory;

  /** Indices at both ends of the unsigned range, and around the sign of an int. */
  private SparseEntries vector(int size) {
    int[] indices =
        random
            .ints(size, -200, 200)
            .map(index -> random.nextBoolean() ? index : index + Integer.MIN_VALUE)
            .mapToLong(Integer::toUnsignedLong)
            .distinct()
            .sorted()
            .mapToInt(index -> (int) index)
            .toArray();
    float[] values = new float[indices.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = (float) random.nextGaussian();
    }
    return new SparseEntries(indices, values);
  }

  /** A long gap ends a block by its rows, many vectors end it by its entries. */
  private void add(SparsePostings postings, int vectors) {
    int row = model.isEmpty() ? 0 : model.lastKey();
    for (int i = 0; i < vectors; i++) {
      row += random.nextInt(3_000) == 0 ? 70_000 : 1 + random.nextInt(3);
      SparseEntries vector = vector(random.nextInt(120));
      model.put(row, vector);
      postings.add(row, vector);
    }
  }

  private void assertEqualsTheModel(SparsePostings postings) {
    List<Integer> rows = List.copyOf(model.keySet());
    for (int round = 0; round < 6; round++) {
      int end = round == 0 ? Integer.MAX_VALUE : rows.get(random.nextInt(rows.size()));
      int[] indices = vector(1 + random.nextInt(8)).indices();
      double[] weights = random.doubles(indices.length, -1, 1).toArray();
      long[] counts = new long[indices.length];
      Map<Integer, Double> expected = new TreeMap<>();
      model
          .headMap(end)
          .forEach((row, vector) -> {
            for (int q = 0; q < indices.length; q++) {
              for (int i = 0; i < vector.indices().length; i++) {
                if (vector.indices()[i] == indices[q]) {
                  counts[q]++;
                  expected.merge(row, weights[q] * vector.values()[i], Double::sum);
                }
              }
            }
            assertThat(vector.dot(indices, weights)).isEqualTo(expected.getOrDefault(row, 0.0));
          });
      Map<Integer, Double> scores = new TreeMap<>();
      postings.score(indices, weights, end, () -> {}, scores::put);
      assertThat(scores).as("seed %d", seed).isEqualTo(expected);
      assertThat(postings.count(indices, end, () -> {})).as("seed %d", seed).isEqualTo(counts);
    }
  }

  @Test
  void countsAndScoresAreThoseOfAScanBeforeAndAfterACheckpoint() throws IOException {
    List<StoredFile> files;
    try (SparsePostings postings = SparsePostings.create("p")) {
      add(postings, 6_000);
      assertThat(postings.bytes()).isPositive();
      SparsePostings.Cut cut = postings.cut();
      int last = model.lastKey();
      add(postings, 3_000);
      assertEqualsTheModel(postings);
      files = cut.write(directory, 1);
      model.tailMap(last, false).clear();
    }
    try (SparsePostings postings = SparsePostings.open("p", directory, files)) {
      assertEqualsTheModel(postings);
      add(postings, 3_000);
      assertEqualsTheModel(postings);
    }
  }

  @Test
  void aReadSeesEveryRowBelowItsEndWhileRowsAreAdded() {
    int[] indices = new int[100];
    Arrays.setAll(indices, i -> i);
    var vector = new SparseEntries(indices, new float[indices.length]);
    var added = new AtomicInteger();
    try (SparsePostings postings = SparsePostings.create("p")) {
      var adding =
          CompletableFuture.runAsync(() -> {
            while (added.get() < 10_000) {
              postings.add(added.get(), vector);
              added.incrementAndGet();
            }
          });
      try {
        do {
          int end = added.get();
          var scored = new AtomicInteger();
          int[] query = {99};
          postings.score(query, new double[] {1}, end, () -> {}, (_, _) -> scored.addAndGet(1));
          assertThat(scored).hasValue(end);
          assertThat(postings.count(query, end, () -> {})).containsExactly(end);
        } while (!adding.isDone());
      } finally {
        adding.join();
      }
    }
  }

  @Test
  void aDamagedTailIsNoticed() throws IOException {
    List<StoredFile> files;
    try (SparsePostings postings = SparsePostings.create("p")) {
      add(postings, 10);
      files = postings.cut().write(directory, 1);
    }
    Path tail = directory.resolve(files.getLast().name());
    byte[] bytes = Files.readAllBytes(tail);
    bytes[5] ^= 1;
    Files.write(tail, bytes);
    assertThatThrownBy(() -> SparsePostings.open("p", directory, files).close())
        .isInstanceOf(DamagedBlockException.class);
  }
}
