package io.vecraft.index.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plants the mistakes that the checks have to catch. */
class AllMemoryTest {
  private static final RowFormat FORMAT = new RowFormat("rows", 24, false);

  private static void assertOutOfBounds(ThrowingCallable access) {
    assertThatThrownBy(access)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("out of bounds");
  }

  private static void assertFreed(long address) {
    assertThatThrownBy(() -> AllMemory.getInt(address, 0))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("is freed");
  }

  @Test
  void anAccessEndsWithItsRow() {
    try (RowStore store = RowStore.ofRows(FORMAT, 3)) {
      long row = store.address(1);
      AllMemory.setLong(row, 16, 7);
      assertThat(store.getLong(1, 16)).isEqualTo(7);
      assertThat(AllMemory.getInt(row + 12, 4)).isEqualTo(7);

      assertOutOfBounds(() -> AllMemory.getByte(row, 24));
      assertOutOfBounds(() -> AllMemory.getByte(row, -1));
      assertOutOfBounds(() -> AllMemory.getInt(row, 21));
      assertOutOfBounds(() -> AllMemory.getFloat(row + 12, 9));
      assertOutOfBounds(() -> AllMemory.getLong(row, 17));
      assertOutOfBounds(() -> AllMemory.setByte(row, 24, (byte) -1));
      assertOutOfBounds(() -> AllMemory.setInt(row, 21, -1));
      assertOutOfBounds(() -> AllMemory.setFloat(row, 21, -1));
      assertOutOfBounds(() -> AllMemory.setLong(row, 17, -1));
      assertOutOfBounds(() -> AllMemory.checked(row, 0, 25));
      assertThat(store.getLong(2, 0)).isZero();
      assertFreed(store.address(2) + FORMAT.rowBytes());
    }
  }

  @Test
  void anAddressEndsWithItsStore() {
    long stale;
    try (RowStore store = RowStore.ofRows(FORMAT, 3)) {
      stale = store.address(0);
      assertThat(AllMemory.getInt(stale, 0)).isZero();
    }
    assertFreed(stale);
  }

  @Test
  void aFreedSlotIsNotReusedAtOnce() {
    try (Arena slabs = Arena.ofConfined()) {
      var slots = new Slots(4096, bytes -> Optional.of(slabs.allocate(bytes, 4096)), _ -> true);
      List<Long> used = new ArrayList<>();
      for (int i = 0; i < Slots.QUARANTINED + 2; i++) {
        try (Arena arena = Arena.ofConfined()) {
          used.add(slots.allocate(arena, 100).orElseThrow().address());
        }
      }
      assertThat(used.removeLast()).isEqualTo(used.getFirst());
      assertThat(used).hasSizeGreaterThan(50).doesNotHaveDuplicates();
    }
  }

  @Test
  void aMappedFileIsAccessibleUntilItsStoreIsClosed(@TempDir Path directory) throws IOException {
    var format = new RowFormat("large", 1 << 20, true);
    int rows = 1 << format.chunkShift();
    List<StoredFile> files;
    try (RowStore store = RowStore.ofRows(format, rows)) {
      store.setInt(rows - 1, 8, 7);
      files = store.write(directory, 1, rows, ChunkEditor.NONE);
    }
    long row;
    try (RowStore store = RowStore.open(format, directory, files, rows)) {
      row = store.address(rows - 1);
      assertThat(AllMemory.getInt(row, 8)).isEqualTo(7);
      assertOutOfBounds(() -> AllMemory.getByte(row, format.rowBytes()));
    }
    assertFreed(row);
  }

  @Test
  void scratchRowsEndWithTheirArena() {
    long first;
    try (Arena arena = Arena.ofConfined()) {
      first = AllMemory.allocate(arena, 2, 8).address();
      assertThat(AllMemory.getLong(first + 8, 0)).isZero();
      assertOutOfBounds(() -> AllMemory.getLong(first, 8));
    }
    assertFreed(first);
  }

  @Test
  void onlyTheDistanceKernelsUseTheUncheckedSegment() throws IOException {
    List<String> users = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file).contains("AllMemory.UNCHECKED")) {
          users.add(String.valueOf(file.getFileName()));
        }
      }
    }
    assertThat(users).containsExactly("JavaKernels.java");
  }
}
