package io.vecraft.index.memory;

import io.vecraft.index.memory.StoredChunk.Delta;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Stores one chunk for one checkpoint: its changed pages as a {@link RowDelta}, or all of it once
 * the deltas would have a quarter of its pages.
 *
 * <p>A new delta takes the place of those before it that are at most twice as large. So a chunk has
 * at most 15 deltas, and a change is written a logarithmic number of times.
 */
final class ChunkWriter {
  /** Another file would cost more than writing so much. */
  private static final int ALWAYS_WHOLE_BYTES = 64 << 10;

  private static final int DELTA_PARTS = 4;

  /** What all chunks of a checkpoint have in common. */
  record Target(RowFormat format, Path directory, long generation, ChunkEditor editor) {}

  /** The rows that are to be stored. */
  interface Source {
    MemorySegment verified(long row, long count);
  }

  private final Target target;
  private final RowFormat format;
  private final Source store;
  private final PageMarks marks;
  private final int chunk;
  private final long first;
  private final long rows;
  private final int pages;

  /** Of the first {@code rows} rows of a chunk. */
  ChunkWriter(Target target, Source store, PageMarks marks, int chunk, long rows) {
    this.target = target;
    this.format = target.format();
    this.store = store;
    this.marks = marks;
    this.chunk = chunk;
    this.first = (long) chunk << format.chunkShift();
    this.rows = rows;
    this.pages = format.pages(rows);
  }

  /**
   * Writes what the files lack. After a failure they must not be continued, because marks are lost.
   *
   * @param stored what the directory has of the chunk
   */
  StoredChunk write(Optional<StoredChunk> stored) throws IOException {
    if (stored.isEmpty() || stored.get().rows() > rows) {
      return writeWhole();
    }
    StoredChunk before = stored.get();
    BitSet changed = marks.marked(pages);
    if (before.rows() < rows) {
      if (rows == format.chunkRows()) {
        return writeWhole();
      }
      changed.set((int) (before.rows() >>> format.pageShift()), pages);
    }
    if (changed.isEmpty()) {
      return before;
    }
    List<Delta> deltas = new ArrayList<>(before.deltas());
    while (!deltas.isEmpty() && deltas.getLast().pages().length <= 2 * changed.cardinality()) {
      Arrays.stream(deltas.removeLast().pages()).forEach(changed::set);
    }
    int inDeltas = changed.cardinality() + deltas.stream().mapToInt(d -> d.pages().length).sum();
    if (inDeltas > pages / DELTA_PARTS || rows * format.rowBytes() <= ALWAYS_WHOLE_BYTES) {
      return writeWhole();
    }
    deltas.add(writeDelta(changed.stream().toArray()));
    return new StoredChunk(before.base(), deltas, rows);
  }

  /**
   * Adds rows of zeros to what the directory has of the chunk. The marks stay, so the next {@link
   * #write} stores all changes.
   */
  StoredChunk pad(Optional<StoredChunk> stored) throws IOException {
    if (stored.isPresent() && stored.get().rows() == rows) {
      return stored.get();
    }
    try (Arena once = Arena.ofConfined()) {
      MemorySegment content = NativeMemory.allocate(once, rows * format.rowBytes());
      if (stored.isPresent()) {
        // The last write has cleared the mark of its last page, but left out the later rows in it.
        marks.mark((int) (stored.get().rows() >>> format.pageShift()));
        StoredFile base = stored.get().base();
        Path directory = target.directory();
        RowFile.read(directory, base, content, format.rowBytes(), first, format.rowsAt(base));
        for (Delta delta : stored.get().deltas()) {
          RowDelta.open(format, directory, delta.file(), once)
              .apply(content, 0, content.byteSize());
        }
      }
      Source padded =
          (row, count) ->
              content.asSlice((row - first) * format.rowBytes(), count * format.rowBytes());
      return new ChunkWriter(target, padded, PageMarks.NONE, chunk, rows).write(stored);
    }
  }

  private StoredChunk writeWhole() throws IOException {
    for (int page = 0; page < pages; page++) {
      marks.clear(page);
    }
    VarHandle.fullFence();
    MemorySegment content = store.verified(first, rows);
    try (Arena once = Arena.ofConfined()) {
      if (target.editor() != ChunkEditor.NONE || !format.appendOnly()) {
        // The checksum must be of the bytes that are written, also of rows that change meanwhile.
        content = NativeMemory.allocate(once, content.byteSize()).copyFrom(content);
        for (int page = 0; page < pages; page++) {
          edit(page, content, (long) page * format.pageBytes());
        }
      }
      String name = format.fileName(chunk, target.generation());
      StoredFile file =
          RowFile.write(target.directory(), name, content, format.rowBytes(), first, rows);
      return new StoredChunk(file, List.of(), rows);
    }
  }

  private Delta writeDelta(int[] changed) throws IOException {
    Arrays.stream(changed).forEach(marks::clear);
    VarHandle.fullFence();
    try (Arena once = Arena.ofConfined()) {
      MemorySegment content = RowDelta.allocate(once, format, changed);
      for (int i = 0; i < changed.length; i++) {
        long at = RowDelta.start(format.pageBytes(), changed.length, i);
        content.asSlice(at).copyFrom(store.verified(firstRow(changed[i]), rowsOf(changed[i])));
        edit(changed[i], content, at);
      }
      String name = format.deltaName(chunk, target.generation(), rows);
      return new Delta(BlobFile.write(target.directory(), name, content), changed);
    }
  }

  private void edit(int page, MemorySegment content, long at) {
    long count = rowsOf(page);
    MemorySegment copy = content.asSlice(at, count * format.rowBytes());
    if (target.editor().edit(copy, firstRow(page), count)) {
      marks.mark(page);
    }
  }

  private long firstRow(int page) {
    return first + ((long) page << format.pageShift());
  }

  private long rowsOf(int page) {
    return Math.min(1L << format.pageShift(), first + rows - firstRow(page));
  }
}
