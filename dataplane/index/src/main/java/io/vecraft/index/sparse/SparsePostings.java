package io.vecraft.index.sparse;

import io.vecraft.index.memory.ChunkEditor;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * For each index of sparse vectors, the rows that have it and their exact values. Rows are added in
 * ascending order and never removed; a read names the row at which it ends.
 *
 * <p>The newest entries wait in a {@link PostingsTail}, which becomes a {@link PostingsBlock}
 * outside the heap when it is full. A score is summed in float64 by ascending index, so it does not
 * depend on where its row lies.
 *
 * <p>One thread adds and cuts; any number read without a lock.
 */
public final class SparsePostings implements AutoCloseable {
  /** Bounds the sums that a query keeps at a time. */
  private static final int BLOCK_ROWS = 65_536;

  /** Bounds the tail's heap, and the time in which a query scans it. */
  private static final int BLOCK_ENTRIES = 1 << 17;

  private static final String TAIL = ".tail";

  private final RowStore cells;
  private volatile Contents contents;

  private record Contents(List<PostingsBlock> blocks, PostingsTail tail) {
    long cells() {
      return blocks.isEmpty() ? 0 : blocks.getLast().end();
    }
  }

  /** Receives the score of a row. */
  @FunctionalInterface
  public interface Scores {
    void accept(int row, double score);
  }

  private SparsePostings(RowStore cells, Contents contents) {
    this.cells = cells;
    this.contents = contents;
  }

  /** Empty postings whose files begin with {@code name}. */
  public static SparsePostings create(String name) {
    return new SparsePostings(
        RowStore.create(format(name)), new Contents(List.of(), new PostingsTail(0)));
  }

  /**
   * Opens what {@link Cut#write} stored.
   *
   * @throws io.vecraft.index.memory.DamagedBlockException as {@link RowStore#open}
   */
  public static SparsePostings open(String name, Path directory, List<StoredFile> files)
      throws IOException {
    boolean hasTail = !files.isEmpty() && files.getLast().name().endsWith(TAIL);
    PostingsTail tail =
        hasTail ? PostingsTail.read(directory, files.getLast()) : new PostingsTail(0);
    List<StoredFile> chunks = files.subList(0, files.size() - (hasTail ? 1 : 0));
    long size = RowStore.rowsIn(format(name), chunks);
    RowStore cells = RowStore.open(format(name), directory, chunks, size);
    try {
      List<PostingsBlock> blocks = new ArrayList<>();
      for (long cell = 0; cell < size; cell = blocks.getLast().end()) {
        blocks.add(PostingsBlock.at(cells, cell));
      }
      return new SparsePostings(cells, new Contents(blocks, tail));
    } catch (RuntimeException e) {
      cells.close();
      throw e;
    }
  }

  private static RowFormat format(String name) {
    return new RowFormat(name, PostingsBlock.CELL_BYTES, true);
  }

  /** Adds the vector of a row that is above all earlier ones. */
  public void add(int row, SparseEntries vector) {
    int more = vector.indices().length;
    PostingsTail tail = contents.tail;
    if (tail.size() > 0
        && (tail.size() + more > BLOCK_ENTRIES || row - tail.rows[0] >= BLOCK_ROWS)) {
      List<PostingsBlock> blocks = new ArrayList<>(contents.blocks);
      blocks.add(PostingsBlock.write(cells, contents.cells(), tail));
      contents = new Contents(blocks, new PostingsTail(more));
    }
    tail = contents.tail.withRoomFor(more);
    if (tail != contents.tail) {
      contents = new Contents(contents.blocks, tail);
    }
    tail.add(row, vector);
  }

  /**
   * For each index, how many rows below {@code end} have it.
   *
   * @param indices ascending
   * @param progress is run for each block, and throws to end the work
   */
  public long[] count(int[] indices, int end, Runnable progress) {
    int[] keys = keys(indices);
    long[] counts = new long[keys.length];
    Contents now = contents;
    for (PostingsBlock block : now.blocks) {
      progress.run();
      for (int i = 0; i < keys.length && block.firstRow() < end; i++) {
        counts[i] += block.count(keys[i], end);
      }
    }
    now.tail.scan(keys, end, (queried, _, _) -> counts[queried]++);
    return counts;
  }

  /**
   * Reports the dot product of each row below {@code end} that has one of the indices.
   *
   * @param indices ascending
   * @param weights one for each index
   * @param progress is run for each block, and throws to end the work
   */
  public void score(int[] indices, double[] weights, int end, Runnable progress, Scores into) {
    int[] keys = keys(indices);
    var sums = new RowSums();
    Contents now = contents;
    for (PostingsBlock block : now.blocks) {
      if (block.firstRow() >= end) {
        return;
      }
      progress.run();
      sums.begin(block.firstRow(), block.endRow());
      for (int i = 0; i < keys.length; i++) {
        block.addTo(sums, keys[i], weights[i], end);
      }
      sums.drain(into);
    }
    int entries = now.tail.size();
    if (entries > 0) {
      int tailEnd = Math.min(end, now.tail.rows[entries - 1] + 1);
      sums.begin(now.tail.rows[0], Math.max(now.tail.rows[0], tailEnd));
      now.tail.scan(
          keys, tailEnd, (queried, row, value) -> sums.add(row, weights[queried] * value));
      sums.drain(into);
    }
  }

  private static int[] keys(int[] indices) {
    return Arrays.stream(indices).map(PostingsTail::key).toArray();
  }

  /** The postings as they are now; they can be written while more are added. */
  public Cut cut() {
    return new Cut(contents);
  }

  /** Postings on their way into files. */
  public final class Cut {
    private final Contents taken;
    private final int tailEntries;

    private Cut(Contents taken) {
      this.taken = taken;
      this.tailEntries = taken.tail.size();
    }

    /** Stores them, as {@link RowStore#write} does. */
    public List<StoredFile> write(Path directory, long generation) throws IOException {
      List<StoredFile> files =
          new ArrayList<>(cells.write(directory, generation, taken.cells(), ChunkEditor.NONE));
      if (tailEntries > 0) {
        String name = cells.format().name() + "." + generation + TAIL;
        files.add(taken.tail.write(directory, name, tailEntries));
      }
      return files;
    }
  }

  /** Bytes that the blocks take; known after {@link #close} too. */
  public long bytes() {
    return contents.cells() * PostingsBlock.CELL_BYTES;
  }

  /** As {@link RowStore#offHeapBytes}. */
  public long offHeapBytes() {
    return cells.offHeapBytes();
  }

  @Override
  public void close() {
    cells.close();
  }
}
