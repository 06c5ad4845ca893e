package io.vecraft.storage.shard.state;

import java.util.Arrays;

/**
 * Remembers the blocks of rows whose vectors have consecutive ordinals, as those of an import have.
 * A scan of scattered rows then need not read them, which would miss the cache for each.
 *
 * <p>Thread-safe: the ordinal of a row never changes, so a race only repeats some of the work.
 */
final class OrdinalRuns {
  private static final int BLOCK_SHIFT = 10;
  private static final int BLOCK = 1 << BLOCK_SHIFT;
  private static final int UNKNOWN = 0;
  private static final int IRREGULAR = -1;
  private static final int[] NO_BLOCKS = {};

  private final VersionTable rows;

  /** For each block, the ordinal of its first row plus one, or one of the two constants. */
  private volatile int[] firsts = NO_BLOCKS;

  OrdinalRuns(VersionTable rows) {
    this.rows = rows;
  }

  /** As {@link RowOrdinals#ordinals}. Each call examines at most one further block. */
  void ordinals(int[] ofRows, int count, int[] into) {
    int whole = rows.size() >>> BLOCK_SHIFT;
    int[] known = firsts;
    if (known.length < whole) {
      known = Arrays.copyOf(known, whole + whole / 8);
      firsts = known;
    }
    int unknown = -1;
    for (int i = 0; i < count; i++) {
      int block = ofRows[i] >>> BLOCK_SHIFT;
      int first = block < whole ? known[block] : IRREGULAR;
      into[i] = first > 0 ? first - 1 + (ofRows[i] & (BLOCK - 1)) : rows.ordinal(ofRows[i]);
      unknown = first == UNKNOWN ? block : unknown;
    }
    if (unknown >= 0) {
      known[unknown] = examine(unknown << BLOCK_SHIFT);
    }
  }

  private int examine(int firstRow) {
    int first = rows.ordinal(firstRow);
    for (int i = 1; i < BLOCK && first >= 0; i++) {
      if (rows.ordinal(firstRow + i) != first + i) {
        return IRREGULAR;
      }
    }
    return first < 0 ? IRREGULAR : first + 1;
  }
}
