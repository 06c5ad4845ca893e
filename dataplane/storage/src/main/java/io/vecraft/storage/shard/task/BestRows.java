package io.vecraft.storage.shard.task;

import io.vecraft.proto.storage.RankedIds;
import io.vecraft.storage.read.CollectionMetric;
import io.vecraft.storage.shard.state.ShardState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The records with the highest scores; equal ones by distance and id, also at the cut. Not
 * thread-safe.
 */
final class BestRows {
  private static final Comparator<Entry> BEST_FIRST =
      (a, b) -> {
        int better = CollectionMetric.compare(a.score, a.distance, b.score, b.distance);
        return better != 0 ? better : Arrays.compareUnsigned(a.id, b.id);
      };

  private final ShardState state;
  private final int limit;

  /** The first records, as they came. Most searches offer no others, and in their order. */
  private final List<Entry> first = new ArrayList<>();

  private final PriorityQueue<Entry> worstFirst = new PriorityQueue<>(BEST_FIRST.reversed());

  private record Entry(int row, byte[] id, float score, float distance) {}

  /** Keeps at most {@code limit} records, one or more. */
  BestRows(ShardState state, int limit) {
    this.state = state;
    this.limit = limit;
  }

  int limit() {
    return limit;
  }

  /** Whether a record with that score may be kept. */
  boolean admits(float score) {
    return worstFirst.isEmpty() || score >= worstFirst.element().score;
  }

  /**
   * Offers the record of a row.
   *
   * @param distance NaN for all rows or for none
   */
  void add(int row, float score, float distance) {
    if (admits(score)) {
      add(row, state.payloads().id(state.rows().payload(row)), score, distance);
    }
  }

  /** The same for a record whose id has been read. */
  void add(int row, byte[] id, float score, float distance) {
    var entry = new Entry(row, id, score, distance);
    if (worstFirst.isEmpty() && first.size() < limit) {
      first.add(entry);
      return;
    }
    worstFirst.addAll(first);
    first.clear();
    worstFirst.add(entry);
    worstFirst.remove();
  }

  /** The rows of {@link #ranked}, in its order. */
  int[] rows() {
    int[] rows = new int[first.size()];
    for (int i = 0; i < rows.length; i++) {
      rows[i] = first.get(i).row;
    }
    return rows;
  }

  /** No record may be offered afterwards. */
  RankedIds.Builder ranked(boolean exact, long visited) {
    first.addAll(worstFirst);
    worstFirst.clear();
    first.sort(BEST_FIRST);
    var ranked = RankedIds.newBuilder().setExact(exact).setVisited(visited);
    for (Entry entry : first) {
      ranked.addIds(new String(entry.id, StandardCharsets.UTF_8)).addScores(entry.score);
      if (!Float.isNaN(entry.distance)) {
        ranked.addDistances(entry.distance);
      }
    }
    return ranked;
  }
}
