package io.vecraft.index.memory;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checkpoints that store changes in deltas, against rows in an array. */
class RowDeltasTest {
  private static final RowFormat LINKS = new RowFormat("links", 128, false);
  private static final int CHUNK_ROWS = 1 << LINKS.chunkShift();

  @TempDir Path directory;
  private final Random random = new Random(Long.getLong("vecraft.seed", 1));
  private long generation;

  /** Rows of 132 and 3,000 bytes lie across blocks; each store fills a chunk on the way. */
  @ParameterizedTest
  @CsvSource({"1,false", "8,false", "132,false", "3000,false", "1,true", "132,true"})
  void everyCheckpointHasTheRowsOfItsMoment(int rowBytes, boolean appendOnly) throws IOException {
    var format = new RowFormat("rows", rowBytes, appendOnly);
    int perChunk = 1 << format.chunkShift();
    byte[] model = new byte[(perChunk + perChunk / 4) * rowBytes];
    int rows = 0;
    int withDeltas = 0;
    RowStore store = RowStore.create(format);
    for (int step = 0; step < 40; step++) {
      int added =
          switch (step) {
            case 0 -> perChunk - perChunk / 8;
            case 20 -> perChunk / 4;
            default -> random.nextInt(4) * random.nextInt(7);
          };
      store.ensure(rows + added);
      for (int i = 0; i < Math.min(added, 100); i++) {
        change(store, model, rows + random.nextInt(added));
      }
      rows += added;
      for (int i = appendOnly ? 0 : random.nextInt(1 << random.nextInt(12)); i > 0; i--) {
        change(store, model, random.nextInt(rows));
      }
      List<StoredFile> files = write(store, rows);
      removeAllBut(files);
      withDeltas += files.stream().anyMatch(StoredFiles::isDelta) ? 1 : 0;
      assertThat(RowStore.rowsIn(format, files)).isEqualTo(rows);
      if (step % 3 == 0) {
        try (RowStore opened = RowStore.open(format, directory, files, rows)) {
          for (int first = 0; first < rows; first += perChunk) {
            MemorySegment stored = opened.verified(first, Math.min(perChunk, rows - first));
            var expected = MemorySegment.ofArray(model).asSlice((long) first * rowBytes);
            assertThat(stored.mismatch(expected.asSlice(0, stored.byteSize())))
                .as("step %d", step)
                .isNegative();
          }
        }
      }
      if (random.nextInt(4) == 0) {
        store.close();
        store = RowStore.open(format, directory, files, rows);
      }
    }
    store.close();
    assertThat(withDeltas).isGreaterThan(20);
  }

  private void change(RowStore store, byte[] model, int row) {
    int rowBytes = store.format().rowBytes();
    int at = random.nextInt(rowBytes);
    byte value = (byte) random.nextInt();
    store.setByte(row, at, value);
    model[row * rowBytes + at] = value;
  }

  @Test
  void smallChangesCostLittleAndLeaveFewFiles() throws IOException {
    int rounds = 200;
    int changes = 20;
    try (RowStore store = RowStore.ofRows(LINKS, CHUNK_ROWS)) {
      List<StoredFile> files = write(store, CHUNK_ROWS);
      long written = 0;
      for (int round = 0; round < rounds; round++) {
        random.ints(changes, 0, CHUNK_ROWS).forEach(row -> store.setInt(row, 0, row));
        List<StoredFile> before = files;
        files = write(store, CHUNK_ROWS);
        written +=
            files.stream().filter(f -> !before.contains(f)).mapToLong(StoredFile::length).sum();
        assertThat(files).hasSizeLessThan(10);
      }
      assertThat(written).isLessThan(8L * rounds * changes * LINKS.pageBytes());
    }
  }

  @Test
  void aChunkIsWrittenWholeWhenAQuarterHasChanged() throws IOException {
    try (RowStore store = RowStore.ofRows(LINKS, CHUNK_ROWS)) {
      write(store, CHUNK_ROWS);
      for (int row = 0; row < CHUNK_ROWS / 4; row++) {
        store.setInt(row, 0, 1);
      }
      assertThat(write(store, CHUNK_ROWS)).hasSize(2);
      store.setInt(CHUNK_ROWS - 1, 0, 1);
      assertThat(write(store, CHUNK_ROWS)).hasSize(1);
    }
  }

  @Test
  void anEditedPageIsWrittenAgain() throws IOException {
    try (RowStore store = RowStore.ofRows(LINKS, CHUNK_ROWS)) {
      write(store, CHUNK_ROWS);
      store.setByte(1_000, 0, (byte) 7);
      List<StoredFile> edited =
          store.write(
              directory,
              ++generation,
              CHUNK_ROWS,
              (copy, first, _) -> {
                copy.set(JAVA_BYTE, (1_000 - first) * LINKS.rowBytes(), (byte) 3);
                return true;
              });
      assertThat(byteOf(edited, 1_000)).isEqualTo(3);
      assertThat(byteOf(write(store, CHUNK_ROWS), 1_000)).isEqualTo(7);
    }
  }

  @Test
  void aFailedCheckpointLosesNoChange() throws IOException {
    try (RowStore store = RowStore.ofRows(LINKS, CHUNK_ROWS)) {
      write(store, CHUNK_ROWS);
      store.setByte(1_000, 0, (byte) 7);
      Files.createDirectory(directory.resolve(LINKS.deltaName(0, generation + 1, CHUNK_ROWS)));
      assertThatThrownBy(() -> write(store, CHUNK_ROWS)).isInstanceOf(IOException.class);
      assertThat(byteOf(write(store, CHUNK_ROWS), 1_000)).isEqualTo(7);
    }
  }

  @Test
  void changesBesideCheckpointsAreInTheNextOne() throws IOException {
    try (RowStore store = RowStore.ofRows(LINKS, CHUNK_ROWS)) {
      int[] rows = random.ints(500, 0, CHUNK_ROWS).distinct().toArray();
      var stop = new AtomicBoolean();
      var finished = new AtomicInteger();
      var writer =
          CompletableFuture.runAsync(() -> {
            for (int round = 1; !stop.get(); round++) {
              for (int row : rows) {
                store.setInt(row, 0, round);
              }
              finished.set(round);
              Thread.yield();
            }
          });
      try {
        for (int i = 0; i < 20; i++) {
          int atLeast = finished.get();
          List<StoredFile> files = write(store, CHUNK_ROWS);
          try (RowStore opened = RowStore.open(LINKS, directory, files, CHUNK_ROWS)) {
            for (int row : rows) {
              assertThat(opened.getInt(row, 0)).isGreaterThanOrEqualTo(atLeast);
            }
          }
        }
      } finally {
        stop.set(true);
        writer.join();
      }
    }
  }

  @Test
  void aDamagedOrMissingDeltaIsNamed() throws Exception {
    for (int rows : new int[] {CHUNK_ROWS, CHUNK_ROWS / 2}) {
      List<StoredFile> files;
      try (RowStore store = RowStore.ofRows(LINKS, rows)) {
        write(store, rows);
        random.ints(500, 0, rows).forEach(row -> store.setInt(row, 0, row));
        files = write(store, rows);
      }
      StoredFile delta = files.getLast();
      Path path = directory.resolve(delta.name());
      for (long at : new long[] {0, delta.length() / 2, delta.length() - 1}) {
        RowStoreTest.flip(path, at);
        assertThatThrownBy(() -> verify(files, rows))
            .isInstanceOf(DamagedBlockException.class)
            .hasMessageContaining(delta.name());
        assertThatThrownBy(() -> StoredFiles.verify(directory, delta))
            .isInstanceOf(DamagedBlockException.class);
        RowStoreTest.flip(path, at);
      }
      verify(files, rows);
      Files.delete(path);
      assertThatThrownBy(() -> verify(files, rows))
          .isInstanceOf(DamagedBlockException.class)
          .hasMessageContaining(delta.name());
    }
  }

  private void verify(List<StoredFile> files, int rows) throws IOException {
    try (RowStore opened = RowStore.open(LINKS, directory, files, rows)) {
      opened.verifyAll();
    }
  }

  private List<StoredFile> write(RowStore store, int rows) throws IOException {
    return store.write(directory, ++generation, rows, ChunkEditor.NONE);
  }

  private int byteOf(List<StoredFile> files, int row) throws IOException {
    try (RowStore opened = RowStore.open(LINKS, directory, files, CHUNK_ROWS)) {
      return opened.getByte(row, 0);
    }
  }

  private void removeAllBut(List<StoredFile> files) throws IOException {
    List<Path> others;
    try (Stream<Path> all = Files.list(directory)) {
      others = new ArrayList<>(all.toList());
    }
    files.forEach(file -> others.remove(directory.resolve(file.name())));
    for (Path other : others) {
      Files.delete(other);
    }
  }
}
