package io.vecraft.coordinator.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import io.vecraft.coordinator.query.QueryExecutor;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Results of query trees, bounded in bytes. A key names the state that was searched: the same
 * {@link ReadPlan#contents} are the same records on every replica and at every stamp.
 *
 * <p>Results that no search asks for again only lengthen the collector's pauses. So after many
 * results without a hit, one is kept only when its search comes for the second time.
 */
final class ResultCache {
  /** What was found approximately is to be found better soon after a graph was built again. */
  private static final Duration KEPT = Duration.ofMinutes(1);

  private static final int ENTRY_BYTES = 200;
  private static final int FACET_VALUE_BYTES = 120;

  /** What the messages of one hit take beside their contents. */
  private static final long HIT_BYTES = 500;

  /** Results that are kept on first sight; each hit allows one more. */
  static final int UNUSED_MAX = 256;

  private static final int SEEN_BITS = 16;

  private final Optional<Cache<Key, QueryExecutor.Result>> cache;
  private final AtomicInteger unused = new AtomicInteger();

  /** Hashes of keys that were not kept. Threads may overwrite each other's: that is one miss. */
  private final int[] seen = new int[1 << SEEN_BITS];

  ResultCache(long bytes) {
    this.cache =
        bytes <= 0
            ? Optional.empty()
            : Optional.of(
                Caffeine.newBuilder()
                    // Evicting takes less time than waking another thread for it.
                    .executor(Runnable::run)
                    .expireAfterWrite(KEPT)
                    .maximumWeight(bytes)
                    .weigher(ResultCache::bytes)
                    .build());
  }

  /**
   * A query tree against one state of a collection.
   *
   * @param definedAt the same contents may name other records after a change of the definition or
   *     of the shards, or after an erasure
   * @param tree the bytes of its message, so that no option can be left out
   * @param roleFilter differs from the same filter in the tree: it also hides examples
   * @param contents by shard, then the column of the embedding
   */
  record Key(
      long collectionId,
      long definedAt,
      Optional<String> tenant,
      Bytes tree,
      ByteString roleFilter,
      List<Long> contents) {
    // That of a record goes through method handles, which are slow until they are fully compiled.
    @Override
    public int hashCode() {
      int hash = 31 * tree.hashCode() + contents.hashCode();
      hash = 31 * (31 * hash + tenant.hashCode()) + roleFilter.hashCode();
      return 31 * (31 * hash + Long.hashCode(collectionId)) + Long.hashCode(definedAt);
    }
  }

  /** Most of a tree is its vector, and an array is hashed many times faster than a ByteString. */
  static final class Bytes {
    private final byte[] array;
    private final int hash;

    Bytes(QueryTree tree) {
      this.array = tree.toByteArray();
      this.hash = Arrays.hashCode(array);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
    }
  }

  boolean enabled() {
    return cache.isPresent();
  }

  Optional<QueryExecutor.Result> get(Key key) {
    Optional<QueryExecutor.Result> result = cache.map(c -> c.getIfPresent(key));
    if (result.isPresent() && unused.get() > 0) {
      unused.decrementAndGet();
    }
    return result;
  }

  void put(Key key, QueryExecutor.Result result) {
    if (cache.isPresent() && admits(key.hashCode())) {
      cache.get().put(key, result);
    }
  }

  private boolean admits(int hash) {
    if (unused.get() < UNUSED_MAX) {
      unused.incrementAndGet();
      return true;
    }
    int place = hash * 0x9E3779B9 >>> (Integer.SIZE - SEEN_BITS);
    boolean again = seen[place] == hash;
    seen[place] = hash;
    return again;
  }

  private static int bytes(Key key, QueryExecutor.Result result) {
    long bytes = ENTRY_BYTES + key.tree().array.length + 8L * key.contents().size();
    bytes += key.roleFilter().size();
    for (QueryPage page : result.pages()) {
      long values =
          page.getFacetsList().stream().mapToInt(f -> f.getCounts().getValuesCount()).sum();
      bytes +=
          page.getSerializedSize() + HIT_BYTES * page.getHitsCount() + FACET_VALUE_BYTES * values;
    }
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }
}
