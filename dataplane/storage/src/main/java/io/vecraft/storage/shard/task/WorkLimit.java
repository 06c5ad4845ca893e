package io.vecraft.storage.shard.task;

/**
 * Ends the tasks of a round that would wait or take long, because their thread serves connections.
 * Work is counted in postings; other steps count as the postings that take about as long. Used by
 * one thread, except for {@link #NONE}.
 */
final class WorkLimit {
  /** For a thread that may wait, and work until the deadline. */
  static final WorkLimit NONE = new WorkLimit(Long.MAX_VALUE);

  /** Looking a term up in all segments. */
  static final int TERM = 1_000;

  /** Reading the id of a row, and sorting by it. */
  static final int ID = 40;

  /** Finding a row of a tenant, and reading the length of its text. */
  static final int TENANT_ROW = 10;

  /** Finding the words in one byte of a text. */
  static final int ANALYSED_BYTE = 2;

  /** Comparing two vectors. */
  static final int COMPARISON = 10;

  /** So many bytes of a record count as one posting. */
  static final int RECORD_BYTES = 8;

  /** The round is left to another thread. */
  static final class Exceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Exceeded() {
      super(null, null, false, false);
    }
  }

  private long left;

  WorkLimit(long postings) {
    this.left = postings;
  }

  boolean applies() {
    return this != NONE;
  }

  /** Counts work, and throws {@link Exceeded} if that is too much. */
  void spend(long postings) {
    if (applies()) {
      left -= postings;
      if (left < 0) {
        throw new Exceeded();
      }
    }
  }

  /** Precedes work without a bound, and throws {@link Exceeded} if there is a limit. */
  void requireNone() {
    if (applies()) {
      throw new Exceeded();
    }
  }
}
