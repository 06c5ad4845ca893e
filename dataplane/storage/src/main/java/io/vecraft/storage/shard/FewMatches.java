package io.vecraft.storage.shard;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.roaringbitmap.PeekableIntIterator;

/**
 * Finds the records of a filter that few match through the metadata index. A scroll otherwise walks
 * all ids of the shard, which the sweeper of expired records would do every second.
 */
final class FewMatches {
  /** More matches than this are met often enough on the walk. */
  private static final int ROWS_MAX = 1 << 13;

  /** Matches for each record of the page: all of them are sorted for every page. */
  private static final int ROWS_PER_RESULT = 16;

  private FewMatches() {}

  private record Match(byte[] id, int row) {}

  /**
   * The matching rows that are visible at a stamp, by ascending id after {@code afterId}; empty if
   * they are many, or the index does not decide the filter.
   */
  static Optional<List<Integer>> rows(
      ShardState state, Narrowing narrowing, Optional<byte[]> afterId, int limit, long stamp) {
    VersionTable rows = state.rows();
    int end = rows.firstAbove(stamp);
    long most = Math.min(ROWS_MAX, (long) ROWS_PER_RESULT * limit);
    if (!narrowing.exact() || end - narrowing.bound() > most) {
      return Optional.empty();
    }
    var found = new ArrayList<Integer>();
    PeekableIntIterator possible = narrowing.possible();
    while (possible.hasNext() && possible.peekNext() < end) {
      int row = possible.next();
      if (rows.visible(row, stamp) && narrowing.matches(row)) {
        found.add(row);
        if (found.size() > most) {
          return Optional.empty();
        }
      }
    }
    for (int row = narrowing.bound(); row < end; row++) {
      if (rows.visible(row, stamp) && narrowing.matches(row)) {
        found.add(row);
      }
    }
    return Optional.of(
        found.stream()
            .map(row -> new Match(state.payloads().id(rows.payload(row)), row))
            .filter(m -> afterId.isEmpty() || Arrays.compareUnsigned(m.id(), afterId.get()) > 0)
            .sorted((a, b) -> Arrays.compareUnsigned(a.id(), b.id()))
            .limit(limit)
            .map(Match::row)
            .toList());
  }
}
