package io.vecraft.storage.shard.read;

import io.vecraft.journal.api.RecordHashes;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.VersionTable;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * How the records of a shard with tenancy are spread over the hashes, by a sample.
 *
 * @param oneTenant whether they have exactly one tenant
 * @param cut the first hash of the upper part that divides them most evenly; 0 if a part would have
 *     less than an eighth, so that a split would gain nothing
 */
public record TenantSpread(boolean oneTenant, long cut) {
  public static final TenantSpread UNKNOWN = new TenantSpread(false, 0);

  private static final int SAMPLE = 256;
  private static final int SMALLEST_PART = 8;

  public static TenantSpread of(ShardState state) {
    VersionTable rows = state.rows();
    int size = rows.size();
    // Evenly spaced rows would meet the same tenant where tenants write in turns.
    IntStream sample =
        size <= SAMPLE
            ? IntStream.range(0, size)
            : new SplittableRandom(size).ints(SAMPLE, 0, size);
    long[] hashes =
        sample
            .filter(row -> rows.kind(row).effective() && !rows.isOutcomeOnly(row))
            .mapToObj(
                row -> new String(state.payloads().id(rows.payload(row)), StandardCharsets.UTF_8))
            .mapToLong(id -> RecordHashes.of(true, id))
            .sorted()
            .toArray();
    int count = hashes.length;
    int best = 0;
    for (int i = 1; i < count; i++) {
      if (hashes[i] != hashes[i - 1] && Math.min(i, count - i) > Math.min(best, count - best)) {
        best = i;
      }
    }
    boolean even = best > 0 && Math.min(best, count - best) * SMALLEST_PART >= count;
    return new TenantSpread(count > 0 && best == 0, even ? hashes[best] : 0);
  }
}
