package io.vecraft.index.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PaddedRowsTest {
  @TempDir Path directory;

  /** The small rows share pages and are stored in deltas, and the large ones fill chunks. */
  @ParameterizedTest
  @CsvSource({"16, 2000, 40", "1048576, 6, 12"})
  void paddingRepeatsTheStoredRowsAndTheNextWriteHasAllChanges(int rowBytes, int step, int rounds)
      throws IOException {
    var random = new Random(Long.getLong("vecraft.seed", 1));
    var format = new RowFormat("rows", rowBytes, false);
    int[] present = {};
    int[] expected = {};
    try (RowStore store = RowStore.create(format)) {
      for (int round = 0; round < rounds; round++) {
        int rows = expected.length + 1 + random.nextInt(step);
        // Some rows lie beyond the checkpoint.
        int before = present.length;
        present = Arrays.copyOf(present, Math.max(before, rows + 3));
        store.ensure(present.length);
        for (int i = before - 2; i < present.length; i++) {
          int row = i < before ? random.nextInt(present.length) : i;
          present[row] = random.nextInt();
          store.setInt(row, 0, present[row]);
        }
        boolean pads = round % 3 != 0;
        List<StoredFile> files =
            pads
                ? store.pad(directory, round, rows)
                : store.write(directory, round, rows, ChunkEditor.NONE);
        expected = Arrays.copyOf(pads ? expected : present, rows);
        try (RowStore opened = RowStore.open(format, directory, files, rows)) {
          int[] found = IntStream.range(0, rows).map(row -> opened.getInt(row, 0)).toArray();
          assertThat(Arrays.mismatch(found, expected)).as("round %d", round).isEqualTo(-1);
        }
      }
    }
  }
}
