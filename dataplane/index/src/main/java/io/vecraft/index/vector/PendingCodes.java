package io.vecraft.index.vector;

/** The codes that an index is changing to, while they are being written. Thread-safe. */
final class PendingCodes implements AutoCloseable {
  /** About as much work as one link. */
  private static final int PORTION = 64;

  private final FloatEncoding exact;
  private final CodeEncoding codes;

  // Guarded by this.
  private final float[] vector;
  private int next;
  private boolean closed;

  /**
   * No codes yet.
   *
   * @param size vectors that exist
   */
  PendingCodes(VectorIndexConfig config, FloatEncoding exact, int size) {
    this.exact = exact;
    this.codes = CodeEncoding.create(config, exact);
    this.vector = new float[config.dimension()];
    // The vector that completes the training has the earlier ones encoded as well.
    this.next = Math.min(size, CodeEncoding.TRAINING - 1);
  }

  CodeEncoding codes() {
    return codes;
  }

  /** Of the first {@code size} vectors those that have not been added. */
  synchronized int missing(int size) {
    return Math.max(0, size - next);
  }

  /** Adds some more of the first {@code size} vectors, and returns whether all of them are in. */
  synchronized boolean fillSome(int size) {
    for (int end = Math.min(size, next + PORTION); next < end && !closed; next++) {
      exact.read(next, vector);
      codes.add(next, vector);
    }
    return next >= size;
  }

  /** Frees the codes, which will not be used. */
  @Override
  public synchronized void close() {
    closed = true;
    codes.close();
  }
}
