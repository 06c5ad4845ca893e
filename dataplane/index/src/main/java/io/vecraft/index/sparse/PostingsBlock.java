package io.vecraft.index.sparse;

import io.vecraft.index.memory.RowStore;
import java.util.Arrays;

/**
 * The postings of a range of rows, by key and then by row. Immutable.
 *
 * <p>A block lies in cells of two numbers: (first row, end row), (keys, entries), for each key
 * (key, position of its first entry), a last such cell for the end, and for each entry (row,
 * value).
 *
 * @param first its first cell
 * @param endRow after its last row
 */
record PostingsBlock(RowStore cells, long first, int firstRow, int endRow, int keys, int entries) {
  static final int CELL_BYTES = Long.BYTES;
  private static final int HEADER_CELLS = 2;

  /** The block that begins at a cell. */
  static PostingsBlock at(RowStore cells, long first) {
    long rows = cells.getLong(first, 0);
    long sizes = cells.getLong(first + 1, 0);
    return new PostingsBlock(cells, first, high(rows), (int) rows, high(sizes), (int) sizes);
  }

  /** Writes a tail that is not empty, from the cell {@code first} on. */
  static PostingsBlock write(RowStore cells, long first, PostingsTail tail) {
    int entries = tail.size();
    long[] order = new long[entries];
    for (int i = 0; i < entries; i++) {
      order[i] = pair(tail.keys[i], i);
    }
    Arrays.sort(order);
    int keys = 0;
    for (int i = 0; i < entries; i++) {
      keys += beginsKey(order, i) ? 1 : 0;
    }
    var block =
        new PostingsBlock(cells, first, tail.rows[0], tail.rows[entries - 1] + 1, keys, entries);
    cells.ensure(block.end());
    cells.setLong(first, 0, pair(block.firstRow, block.endRow));
    cells.setLong(first + 1, 0, pair(keys, entries));
    long keyCell = first + HEADER_CELLS;
    for (int i = 0; i < entries; i++) {
      if (beginsKey(order, i)) {
        cells.setLong(keyCell++, 0, pair(high(order[i]), i));
      }
      int at = (int) order[i];
      cells.setLong(
          block.entryCell(i), 0, pair(tail.rows[at], Float.floatToRawIntBits(tail.values[at])));
    }
    cells.setLong(keyCell, 0, pair(0, entries));
    return block;
  }

  private static boolean beginsKey(long[] order, int i) {
    return i == 0 || high(order[i]) != high(order[i - 1]);
  }

  private static long pair(int high, int low) {
    return ((long) high << Integer.SIZE) | Integer.toUnsignedLong(low);
  }

  private static int high(long pair) {
    return (int) (pair >> Integer.SIZE);
  }

  /** The cell after it. */
  long end() {
    return entryCell(entries);
  }

  private long entryCell(int entry) {
    return first + HEADER_CELLS + keys + 1 + entry;
  }

  /** How many rows below {@code end} have the key. */
  int count(int key, int end) {
    int position = find(key);
    return position < 0 ? 0 : stop(position, end) - start(position);
  }

  /** Adds the weighted values of a key to the sums of the rows below {@code end}. */
  void addTo(RowSums sums, int key, double weight, int end) {
    int position = find(key);
    if (position < 0) {
      return;
    }
    long stop = entryCell(stop(position, end));
    for (long cell = entryCell(start(position)); cell < stop; cell++) {
      long entry = cells.getLong(cell, 0);
      sums.add(high(entry), weight * Float.intBitsToFloat((int) entry));
    }
  }

  private int find(int key) {
    long dictionary = first + HEADER_CELLS;
    int position = firstFrom(dictionary, 0, keys, key);
    return position < keys && high(cells.getLong(dictionary + position, 0)) == key ? position : -1;
  }

  private int start(int position) {
    return (int) cells.getLong(first + HEADER_CELLS + position, 0);
  }

  private int stop(int position, int end) {
    int all = start(position + 1);
    return endRow <= end ? all : firstFrom(entryCell(0), start(position), all, end);
  }

  /** The first of some ascending cells whose first number is not below {@code number}. */
  private int firstFrom(long base, int from, int to, int number) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (high(cells.getLong(base + middle, 0)) < number) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
