package io.vecraft.index.memory;

/**
 * What the rows of a {@link RowStore} look like.
 *
 * @param name prefix of the store's files; letters, digits, dash and underscore
 * @param rowBytes bytes of a row, 1 to 1 MiB
 * @param appendOnly a row is not changed once it has been part of a checkpoint, so files of full
 *     chunks are written once
 */
public record RowFormat(String name, int rowBytes, boolean appendOnly) {
  /** No chunk is larger. */
  public static final int CHUNK_BYTES = 16 << 20;

  static final String DELTA = ".delta";

  private static final int ROW_BYTES_MAX = 1 << 20;

  /** A page is one row, or has at most so many bytes. The files of deltas depend on it. */
  private static final int PAGE_BYTES = 256;

  public RowFormat {
    if (!name.matches("[A-Za-z0-9_-]+")) {
      throw new IllegalArgumentException("name: %s is not a file name prefix".formatted(name));
    }
    if (rowBytes < 1 || rowBytes > ROW_BYTES_MAX) {
      throw new IllegalArgumentException(
          "rowBytes: %d is not in 1..%d".formatted(rowBytes, ROW_BYTES_MAX));
    }
  }

  /** Rows of a chunk are two to this power, as many as fit 16 MiB. */
  int chunkShift() {
    return 31 - Integer.numberOfLeadingZeros(CHUNK_BYTES / rowBytes);
  }

  /** Rows of a chunk. */
  public int chunkRows() {
    return 1 << chunkShift();
  }

  /** Bytes of a chunk. */
  long chunkBytes() {
    return (long) rowBytes << chunkShift();
  }

  /** Rows of a page, the unit in which changes are stored, are two to this power. */
  int pageShift() {
    return 31 - Integer.numberOfLeadingZeros(Math.max(1, PAGE_BYTES / rowBytes));
  }

  int pageBytes() {
    return rowBytes << pageShift();
  }

  /** The pages that so many rows of a chunk take. */
  int pages(long rows) {
    return (int) Math.ceilDiv(rows, 1L << pageShift());
  }

  String fileName(int chunk, long generation) {
    return "%s.%06d.%d.rows".formatted(name, chunk, generation);
  }

  String deltaName(int chunk, long generation, long rows) {
    return "%s.%06d.%d.%d%s".formatted(name, chunk, generation, rows, DELTA);
  }

  /** The rows that a chunk had when one of its files was written. */
  long rowsAt(StoredFile file) {
    if (!StoredFiles.isDelta(file)) {
      return RowFile.dataBytes(file.length()) / rowBytes;
    }
    String stem = file.name().substring(0, file.name().length() - DELTA.length());
    return Long.parseLong(stem.substring(stem.lastIndexOf('.') + 1));
  }
}
