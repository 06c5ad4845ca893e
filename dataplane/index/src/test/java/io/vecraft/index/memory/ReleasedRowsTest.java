package io.vecraft.index.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Files replace the memory of stored rows on Linux; elsewhere the rows stay in memory. */
@Tag("disk")
class ReleasedRowsTest {
  private static final RowFormat FORMAT = new RowFormat("released", 3_000, true);
  private static final int CHUNK = 1 << FORMAT.chunkShift();
  private static final int ROWS = 3 * CHUNK + 10;
  private static final int AT = FORMAT.rowBytes() - Integer.BYTES;

  @TempDir Path directory;

  private static RowStore filled() {
    return filled(true);
  }

  private static RowStore filled(boolean release) {
    RowStore rows = RowStore.create(FORMAT);
    rows.releaseWhenStored(release);
    rows.ensure(ROWS);
    IntStream.range(0, ROWS).forEach(row -> rows.setInt(row, AT, row + 1));
    return rows;
  }

  private static void assertWhole(RowStore rows) {
    assertThat(IntStream.range(0, ROWS).filter(row -> rows.getInt(row, AT) != row + 1)).isEmpty();
  }

  private void assertMapped(List<StoredFile> files) throws IOException {
    if (OS.LINUX.isCurrentOs()) {
      String prefix = directory.toRealPath() + "/";
      assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
          .filteredOn(line -> line.contains(prefix))
          .map(line -> line.substring(line.lastIndexOf('/') + 1))
          .containsExactlyInAnyOrderElementsOf(files.stream().map(StoredFile::name).toList());
    }
  }

  @Test
  void anyRowCanBeReadAhead() throws IOException {

    List<StoredFile> files;
    try (RowStore rows = filled()) {
      files = rows.write(directory, 1, ROWS, ChunkEditor.NONE);
      IntStream.range(0, ROWS).forEach(rows::readAhead);
      assertWhole(rows);
    }
    try (RowStore rows = RowStore.open(FORMAT, directory, files, ROWS)) {
      IntStream.range(0, ROWS).forEach(rows::readAhead);
      assertWhole(rows);
      assertThatThrownBy(() -> rows.readAhead(ROWS)).isInstanceOf(IndexOutOfBoundsException.class);
    }
  }

  @Test
  void fullChunksAreReplacedWhileTheyAreRead() throws IOException {
    try (RowStore rows = filled()) {
      var done = new AtomicBoolean();
      var reader =
          CompletableFuture.runAsync(() -> {
            while (!done.get()) {
              assertWhole(rows);
            }
          });
      List<StoredFile> files;
      try {
        files = rows.write(directory, 1, ROWS, ChunkEditor.NONE);
      } finally {
        done.set(true);
      }
      reader.join();
      assertMapped(files.subList(1, 3));

      rows.ensure(ROWS + 1);
      rows.setInt(ROWS, AT, 1);
      Files.delete(directory.resolve(files.get(1).name()));
      assertWhole(rows);
    }
    assertMapped(List.of());
  }

  @Test
  void chunksThatWereStoredEarlierAreReleasedByTheNextWrite() throws IOException {
    try (RowStore rows = filled(false)) {
      List<StoredFile> files = rows.write(directory, 1, ROWS, ChunkEditor.NONE);
      assertMapped(List.of());
      assertThat(rows.releasableBytes()).isZero();

      rows.releaseWhenStored(true);
      assertThat(rows.releasableBytes())
          .isEqualTo(OS.LINUX.isCurrentOs() ? 2 * FORMAT.chunkBytes() : 0);
      assertThat(rows.write(directory, 2, ROWS, ChunkEditor.NONE)).isEqualTo(files);
      assertMapped(files.subList(1, 3));
      assertThat(rows.releasableBytes()).isZero();
      assertWhole(rows);
    }
  }

  @Test
  void damageIsNotStoredUnderANewChecksum() throws IOException {
    try (RowStore rows = filled()) {
      StoredFile second = rows.write(directory, 1, ROWS, ChunkEditor.NONE).get(1);
      try (var file = new RandomAccessFile(directory.resolve(second.name()).toFile(), "rw")) {
        file.write(1);
      }
      Path other = Files.createDirectory(directory.resolve("other"));
      if (OS.LINUX.isCurrentOs()) {
        assertThatThrownBy(() -> rows.write(other, 1, ROWS, ChunkEditor.NONE))
            .isInstanceOf(DamagedBlockException.class);
      } else {
        assertThat(rows.write(other, 1, ROWS, ChunkEditor.NONE)).contains(second);
      }
    }
  }
}
