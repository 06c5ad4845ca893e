package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.TestSearch;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResultCacheTest {
  private final ResultCache cache = new ResultCache(64 << 20);

  /** Searches as the coordinator does; returns whether the cache had the result. */
  private boolean hits(int query) {
    var search = TestSearch.near(query).k(1).include(Include.NOTHING).build();
    var key = new ResultCache.Key(1, 1, Optional.empty(), search, new long[] {1});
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
  void aKeptKeyDoesNotChangeWithTheVectorOfItsCaller() {
    float[] vector = {1};
    var key =
        new ResultCache.Key(
            1,
            1,
            Optional.empty(),
            TestSearch.near(vector).k(1).include(Include.NOTHING).build(),
            new long[] {1});
    cache.put(key, new ResultCache.Result(List.of(), true, "scan", 0));
    vector[0] = 2;
    assertThat(List.of(hits(1), hits(2))).containsExactly(true, false);
  }

  @Test
  void amongUniqueSearchesOneIsKeptTheSecondTime() {
    for (int query = 0; query < ResultCache.UNUSED_MAX; query++) {
      assertThat(hits(query)).isFalse();
    }
    assertThat(List.of(hits(-1), hits(-1), hits(-1))).containsExactly(false, false, true);
  }
}
