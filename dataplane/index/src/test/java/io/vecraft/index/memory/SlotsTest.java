package io.vecraft.index.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("disk")
class SlotsTest {
  private static final Path MAPS = Path.of("/proc/self/maps");

  private record Piece(Arena arena, MemorySegment memory, byte mark) {}

  /** As {@code madvise} does, it refuses a part of a page, and rounds the length up. */
  private static boolean freePages(MemorySegment range, long pageBytes) {
    if (range.address() % pageBytes != 0) {
      return false;
    }
    range.reinterpret(Math.ceilDiv(range.byteSize(), pageBytes) * pageBytes).fill((byte) 0);
    return true;
  }

  @ParameterizedTest
  @ValueSource(longs = {4 << 10, 16 << 10, 64 << 10})
  void piecesAreZeroAtFirstAndNeverShareBytes(long pageBytes) {
    Random random = new Random(5);
    try (Arena slabs = Arena.ofShared()) {
      var slots =
          new Slots(
              pageBytes,
              bytes -> Optional.of(slabs.allocate(bytes, pageBytes)),
              slot -> freePages(slot, pageBytes));
      List<Piece> pieces = new ArrayList<>();
      for (int i = 1; i < 2_000; i++) {
        if (pieces.size() > 100 || (!pieces.isEmpty() && random.nextInt(3) == 0)) {
          Piece piece = pieces.remove(random.nextInt(pieces.size()));
          assertThat(isAll(piece.memory(), piece.mark())).isTrue();
          piece.arena().close();
        } else {
          Arena arena = Arena.ofShared();
          MemorySegment memory = slots.allocate(arena, 1 + random.nextInt(40_000)).orElseThrow();
          assertThat(isAll(memory, (byte) 0)).isTrue();
          byte mark = (byte) i;
          memory.fill(mark);
          pieces.add(new Piece(arena, memory, mark));
        }
      }
      pieces.forEach(piece -> assertThat(isAll(piece.memory(), piece.mark())).isTrue());
      pieces.forEach(piece -> piece.arena().close());
    }
  }

  private static boolean isAll(MemorySegment memory, byte value) {
    for (long i = 0; i < memory.byteSize(); i++) {
      if (memory.get(ValueLayout.JAVA_BYTE, i) != value) {
        return false;
      }
    }
    return true;
  }

  @Test
  void aRefusedSlabLeavesTheSlotsUsable() {
    try (Arena arena = Arena.ofShared()) {
      List<Optional<MemorySegment>> answers =
          new ArrayList<>(List.of(Optional.empty(), Optional.of(arena.allocate(4 << 20, 4096))));
      var slots = new Slots(4096, bytes -> answers.removeFirst(), _ -> true);
      assertThat(slots.allocate(arena, 100)).isEmpty();
      assertThat(slots.allocate(arena, 100)).isPresent();
    }
  }

  /** A process may have some 65,000 mappings; each of these stores took one of its own. */
  @Test
  void smallStoresShareTheMappingsOfTheProcess(@TempDir Path directory) throws IOException {
    assumeThat(MAPS).exists();
    int stores = 500;
    RowFormat format = new RowFormat("rows", 32, false);
    List<StoredFile> files;
    try (RowStore store = RowStore.create(format)) {
      store.ensure(10);
      store.setLong(9, 0, 7);
      files = store.write(directory, 1, 10, ChunkEditor.NONE);
    }
    StoredFile blob;
    try (Arena once = Arena.ofConfined()) {
      blob = BlobFile.write(directory, "blob.rows", once.allocate(100));
    }
    long before = maps();
    List<RowStore> open = new ArrayList<>();
    try (Arena blobs = Arena.ofShared()) {
      for (int i = 0; i < stores; i++) {
        RowStore made = RowStore.create(format);
        made.ensure(1);
        made.setLong(0, 0, i);
        open.add(made);
        open.add(RowStore.open(format, directory, files, 10));
        open.add(RowStore.ofRows(format, 256));
        BlobFile.open(directory, blob, blobs);
      }
      assertThat(maps() - before).isLessThan(stores / 5);
      assertThat(open.get(1).getLong(9, 0)).isEqualTo(7);
    } finally {
      open.forEach(RowStore::close);
    }
  }

  private static long maps() throws IOException {
    try (Stream<String> lines = Files.lines(MAPS)) {
      return lines.count();
    }
  }
}
