package io.vecraft.storage.shard.read;

import io.vecraft.storage.shard.state.VersionTable;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds whether a record has too many versions, without walking them all for each write. The safe
 * point never falls, so an earlier count and the versions since then are an upper bound. Safe for
 * concurrent use.
 */
final class VersionCounts {
  private static final int REMEMBERED_MIN = 16;
  private static final int RECORDS_MAX = 16_384;

  private final VersionTable rows;

  /** By the row that was its record's newest. Guarded by this. */
  private final Map<Integer, Integer> bounds = new HashMap<>();

  VersionCounts(VersionTable rows) {
    this.rows = rows;
  }

  /** Whether reads at or above the safe point can see so many versions up to this one. */
  synchronized boolean reaches(int newest, long safePoint, int versions) {
    int count = 0;
    for (int row = newest; row != VersionTable.NONE && count < versions; count++) {
      Integer earlier = bounds.remove(row);
      if (earlier != null && (long) count + earlier < versions) {
        count += earlier;
        break;
      }
      // What began before the safe point is the last that can be seen from there.
      row = rows.begin(row) <= safePoint ? VersionTable.NONE : rows.previous(row);
    }
    if (count >= REMEMBERED_MIN && count < versions) {
      if (bounds.size() == RECORDS_MAX) {
        bounds.clear();
      }
      bounds.put(newest, count);
    }
    return count >= versions;
  }
}
