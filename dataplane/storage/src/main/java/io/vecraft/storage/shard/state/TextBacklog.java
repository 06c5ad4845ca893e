package io.vecraft.storage.shard.state;

/**
 * Decides whether a text index is so far behind that writers must wait. It counts work from the
 * first row on, in the unit of {@link #work}.
 *
 * <p>What existed when an index was begun is excused, or a new text field would stop the writes of
 * a large collection. Half of the progress is taken from that allowance: writers get half of the
 * pace meanwhile, and the index is completed however much they write. Safe for many threads.
 */
final class TextBacklog {
  /** About a second of indexing. */
  static final long WORK_MAX = 10 << 20;

  /** What a row costs besides its bytes, such as the version that it ends. */
  private static final int ROW_WORK = 512;

  private long done;
  private long excused;

  static long work(int rows, long payloadBytes) {
    return (long) rows * ROW_WORK + payloadBytes;
  }

  /** An index begins, when there is so much work in all. */
  synchronized void begin(long all) {
    done = 0;
    excused = all;
  }

  /** The index has done this much of all work; less than before if it has begun again. */
  synchronized void reached(long now, long all) {
    if (now < done) {
      begin(all);
    }
    excused = Math.max(0, Math.min(excused - (now - done) / 2, all - now));
    done = now;
  }

  synchronized boolean isTooLarge(long all) {
    return all - done - excused > WORK_MAX;
  }
}
