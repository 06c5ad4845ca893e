package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.coordinator.query.QueryExecutor;
import io.vecraft.storage.read.TestSearch;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResultCacheTest {
  private final ResultCache cache = new ResultCache(64 << 20);

  /** Searches as the coordinator does; returns whether the cache had the result. */
  private boolean hits(int query) {
    var tree = new ResultCache.Bytes(PlainSearches.tree(TestSearch.near(query).build()));
    var key = new ResultCache.Key(1, 1, Optional.empty(), tree, ByteString.EMPTY, List.of(1L));
    boolean hit = cache.get(key).isPresent();
    if (!hit) {
      cache.put(key, new QueryExecutor.Result(List.of(), List.of(), List.of(), true));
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
