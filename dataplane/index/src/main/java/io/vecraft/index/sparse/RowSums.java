package io.vecraft.index.sparse;

/** The scores of one query in a range of rows; reused for the next range. Not thread-safe. */
final class RowSums {
  private double[] sums = {};

  /** A sum may be zero although its row has a queried index. */
  private long[] touched = {};

  private int firstRow;
  private int words;

  void begin(int first, int end) {
    firstRow = first;
    words = Math.ceilDiv(end - first, Long.SIZE);
    if (words > touched.length) {
      touched = new long[Integer.highestOneBit(2 * words - 1)];
      sums = new double[touched.length * Long.SIZE];
    }
  }

  void add(int row, double amount) {
    int at = row - firstRow;
    sums[at] += amount;
    touched[at / Long.SIZE] |= 1L << at;
  }

  /** Hands over the rows that something was added to, and forgets them. */
  void drain(SparsePostings.Scores into) {
    for (int word = 0; word < words; word++) {
      for (long bits = touched[word]; bits != 0; bits &= bits - 1) {
        int at = word * Long.SIZE + Long.numberOfTrailingZeros(bits);
        into.accept(firstRow + at, sums[at]);
        sums[at] = 0;
      }
      touched[word] = 0;
    }
  }
}
