package io.vecraft.storage.shard.task;

import io.vecraft.index.filter.Filter.Value;
import io.vecraft.proto.storage.SortedIds;
import io.vecraft.storage.read.WireFilters;
import io.vecraft.storage.shard.read.MatchingRows;
import io.vecraft.storage.shard.read.Smallest;
import io.vecraft.storage.shard.state.ShardState;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;

/**
 * Orders records by a hash of their ids. All replicas and shards agree on that order, so the first
 * records of all shards are a uniform sample.
 */
final class Shuffle {
  private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

  private record Entry(long hash, int row) {}

  private Shuffle() {}

  static SortedIds first(ShardState state, MatchingRows matches, long seed, int limit) {
    var first = new Smallest<Entry>(Math.max(1, limit), Comparator.comparingLong(Entry::hash));
    matches
        .all()
        .forEach((int row) -> {
          matches.step();
          first.offer(new Entry(hash(id(state, row), seed), row));
        });
    var sorted = SortedIds.newBuilder();
    for (Entry entry : first.sorted()) {
      sorted
          .addEntriesBuilder()
          .setId(new String(id(state, entry.row), StandardCharsets.UTF_8))
          .addKeys(WireFilters.toWire(new Value.Num(BigDecimal.valueOf(entry.hash))));
    }
    return sorted.build();
  }

  private static byte[] id(ShardState state, int row) {
    return state.payloads().id(state.rows().payload(row));
  }

  private static long hash(byte[] id, long seed) {
    long hash = seed;
    for (byte part : id) {
      hash = (hash ^ part) * GOLDEN_RATIO;
      hash = (hash ^ (hash >>> Integer.SIZE)) * GOLDEN_RATIO;
      hash ^= hash >>> Integer.SIZE;
    }
    return hash;
  }
}
