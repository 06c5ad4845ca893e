package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.SearchSpec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResultCacheTest {
  private final ResultCache cache = new ResultCache(64 << 20);

  /** Searches as the coordinator does; returns whether the cache had the result. */
  private boolean hits(int query) {
    var search =
        new SearchSpec(new float[] {query}, 1, 0, false, Optional.empty(), Include.NOTHING);
    var key = new ResultCache.Key(1, 1, search, Optional.empty(), new long[] {1});
    boolean hit = cache.get(key).isPresent();
    if (!hit) {
      cache.put(key, new ResultCache.Result(List.of(), true, "scan", 0));
    }
    return hit;
  }

  @Test
  void whileSearchesRepeatEachIsKeptAtOnce() {
    for (int query = 0; query < 3 * ResultCache.UNUSED_MAX; query++) {
      assertThat(List.of(hits(query), hits(query))).containsExactly(false, true);
    }
  }

  @Test
  void amongUniqueSearchesOneIsKeptTheSecondTime() {
    for (int query = 0; query < ResultCache.UNUSED_MAX; query++) {
      assertThat(hits(query)).isFalse();
    }
    assertThat(List.of(hits(-1), hits(-1), hits(-1))).containsExactly(false, false, true);
  }
}
