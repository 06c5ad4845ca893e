package io.vecraft.storage.shard.state;

import io.vecraft.common.load.GrowingMemory;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.stream.Stream;
import org.roaringbitmap.ArrayContainer;
import org.roaringbitmap.BitmapContainer;
import org.roaringbitmap.Container;
import org.roaringbitmap.RoaringBitmap;

/**
 * The versions that exist at a moment, as a set of rows, so that no read pays for those that have
 * ended. It is derived from the nearest moment that was asked for before, by doing or undoing the
 * rows between, and shares the unchanged blocks with that one. Thread-safe.
 */
final class VisibleVersions {
  private static final Moment EMPTY = new Moment(0, new Container[0]);

  /** So many rows are added at once if each creates a record. It divides the size of a block. */
  static final int RUN = 256;

  private final VersionTable rows;

  // A race between reads only repeats some of the work.
  private volatile Moment newest = EMPTY;
  private volatile Moment past = EMPTY;

  /** What exists after so many rows, in blocks of 65,536. Never changed. */
  private static final class Moment {
    final int end;
    final Container[] blocks;
    final RoaringBitmap versions = new RoaringBitmap();

    Moment(int end, Container[] blocks) {
      this.end = end;
      this.blocks = blocks;
      for (int block = 0; block < blocks.length; block++) {
        if (!blocks[block].isEmpty()) {
          versions.append((char) block, blocks[block]);
        }
      }
    }
  }

  VisibleVersions(VersionTable rows) {
    this.rows = rows;
  }

  /** Those that exist after so many rows, hidden or not. Not to be changed. */
  RoaringBitmap below(int end) {
    Moment last = newest;
    if (last.end == end) {
      return last.versions;
    }
    Moment nearest =
        Stream.of(last, past, EMPTY)
            .min(Comparator.comparingInt(moment -> Math.abs(moment.end - end)))
            .orElseThrow();
    Moment found = nearest.end == end ? nearest : derive(nearest, end);
    if (end > newest.end) {
      newest = found;
    } else {
      past = found;
    }
    return found.versions;
  }

  private Moment derive(Moment from, int end) {
    var blocks = new Container[Math.ceilDiv(Math.max(from.end, end), 1 << 16)];
    if (rows.noneEnded(end)) {
      Arrays.setAll(
          blocks,
          block ->
              block << 16 < end
                  ? Container.rangeOfOnes(0, Math.min(1 << 16, end - (block << 16)))
                  : new ArrayContainer());
      return new Moment(end, blocks);
    }
    Arrays.setAll(
        blocks, block -> block < from.blocks.length ? from.blocks[block] : new ArrayContainer());
    var own = new OwnBlocks();
    int next = from.end;
    while (next < end) {
      if (next % RUN == 0 && end - next >= RUN && createsRecords(next)) {
        int first = next & 0xFFFF;
        blocks[next >>> 16] = owned(blocks, own, next >>> 16).iadd(first, first + RUN);
        next += RUN;
      } else {
        step(blocks, own, next++, true);
      }
    }
    for (int row = from.end - 1; row >= end; row--) {
      step(blocks, own, row, false);
    }
    return new Moment(end, blocks);
  }

  /** Whether each row of a run adds a record, so that it is a version and ends no other. */
  private boolean createsRecords(int first) {
    return rows.live(first + RUN - 1) - (first == 0 ? 0 : rows.live(first - 1)) == RUN;
  }

  /** The blocks that a new moment no longer shares with the one that it is derived from. */
  private static final class OwnBlocks {
    private final BitSet numbers = new BitSet();
    private final GrowingMemory memory = new GrowingMemory();

    /** Returns whether the block is new among them, and reserves its copy if so. */
    boolean add(int block) {
      if (numbers.get(block)) {
        return false;
      }
      memory.add((1 << 16) / Byte.SIZE);
      numbers.set(block);
      return true;
    }
  }

  private void step(Container[] blocks, OwnBlocks own, int row, boolean forward) {
    if (rows.kind(row).effective() && !rows.isOutcomeOnly(row)) {
      set(blocks, own, row, forward);
      if (rows.previous(row) != VersionTable.NONE) {
        set(blocks, own, rows.previous(row), !forward);
      }
    }
  }

  private void set(Container[] blocks, OwnBlocks own, int row, boolean exists) {
    if (!rows.isVersion(row)) {
      return;
    }
    Container block = owned(blocks, own, row >>> 16);
    blocks[row >>> 16] = exists ? block.add((char) row) : block.remove((char) row);
  }

  private static Container owned(Container[] blocks, OwnBlocks own, int block) {
    if (own.add(block)) {
      // Runs would be split by each ended version, and become ever slower.
      long[] bits = new long[(1 << 16) / Long.SIZE];
      blocks[block].copyBitmapTo(bits, 0);
      blocks[block] = new BitmapContainer(bits, -1).repairAfterLazy();
    }
    return blocks[block];
  }
}
