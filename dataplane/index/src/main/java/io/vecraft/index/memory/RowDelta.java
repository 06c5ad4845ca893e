package io.vecraft.index.memory;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A file with some pages of a chunk, which replace those of the chunk's earlier files. It is a
 * {@link BlobFile} of the pages' numbers, ascending, and then their bytes. A page is filled with
 * zeros after the last row. Thread-safe.
 */
final class RowDelta {
  private final BlobFile file;
  private final int pageBytes;
  private final int[] pages;

  private RowDelta(BlobFile file, int pageBytes, int[] pages) {
    this.file = file;
    this.pageBytes = pageBytes;
    this.pages = pages;
  }

  /** The content of a file with these pages; their bytes are the caller's to fill in. */
  static MemorySegment allocate(Arena arena, RowFormat format, int[] pages) {
    long bytes = start(format.pageBytes(), pages.length, pages.length);
    MemorySegment content = NativeMemory.allocate(arena, bytes);
    MemorySegment.copy(pages, 0, content, RowStore.INT, 0, pages.length);
    return content;
  }

  /** Where the bytes of one of so many pages begin in a file. */
  static long start(int pageBytes, int count, int index) {
    return (long) count * Integer.BYTES + (long) index * pageBytes;
  }

  /**
   * Opens a file for as long as the arena lives.
   *
   * @throws DamagedBlockException if it is not the one named, or its numbers are damaged
   */
  static RowDelta open(RowFormat format, Path directory, StoredFile stored, Arena arena)
      throws IOException {
    BlobFile file = BlobFile.open(directory, stored, arena);
    int[] pages = new int[(int) (file.data().byteSize() / (Integer.BYTES + format.pageBytes()))];
    file.verify(0, (long) pages.length * Integer.BYTES);
    MemorySegment.copy(file.data(), RowStore.INT, 0, pages, 0, pages.length);
    return new RowDelta(file, format.pageBytes(), pages);
  }

  /** Ascending; not to be changed. */
  int[] pages() {
    return pages;
  }

  /**
   * Writes what it has of bytes {@code from} to {@code to - 1} into the memory of its chunk.
   *
   * @throws DamagedBlockException if that is damaged
   */
  void apply(MemorySegment chunk, long from, long to) {
    int found = Arrays.binarySearch(pages, (int) (from / pageBytes));
    for (int i = found < 0 ? -found - 1 : found; i < pages.length; i++) {
      long page = (long) pages[i] * pageBytes;
      if (page >= to) {
        return;
      }
      long begin = Math.max(from, page);
      long length = Math.min(to, page + pageBytes) - begin;
      long source = start(pageBytes, pages.length, i) + begin - page;
      file.verify(source, length);
      MemorySegment.copy(file.data(), source, chunk, begin, length);
    }
  }
}
