package io.vecraft.storage.shard.state;

import org.roaringbitmap.RoaringBitmap;

/**
 * The newest versions that wait for their value in a column. It is in no file, because the slots
 * have the marks. Safe for concurrent use.
 */
final class PendingRows {
  private final RoaringBitmap rows = new RoaringBitmap();

  /** The last row that has ended a wait. */
  private int lastEnd = VersionTable.NONE;

  synchronized void add(int row) {
    rows.add(row);
  }

  /** A later row gives a version its value, or replaces it. */
  synchronized void end(int version, int by) {
    rows.remove(version);
    lastEnd = Math.max(lastEnd, by);
  }

  synchronized int count() {
    return rows.getCardinality();
  }

  /** At least the versions that waited when there were so many rows. */
  synchronized RoaringBitmap possibleAt(int end) {
    return lastEnd < end ? rows.selectRange(0, end) : RoaringBitmap.bitmapOfRange(0, end);
  }

  synchronized boolean wasUsed() {
    return lastEnd != VersionTable.NONE || !rows.isEmpty();
  }
}
