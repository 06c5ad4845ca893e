package io.vecraft.coordinator.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import io.vecraft.coordinator.query.QueryExecutor;
import io.vecraft.coordinator.read.SearchAnswer.ScoredHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.storage.read.SearchSpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Results of searches and query trees, bounded in bytes. A key names the state that was searched:
 * the same {@link ReadPlan#contents} are the same records on every replica and at every stamp.
 *
 * <p>Results that no search asks for again only lengthen the collector's pauses. So after many
 * results without a hit, one is kept only when its search comes for the second time.
 */
final class ResultCache {
  /** What was found approximately is to be found better soon after a graph was built again. */
  private static final Duration KEPT = Duration.ofMinutes(1);

  private static final int ENTRY_BYTES = 200;
  private static final int HIT_BYTES = 120;

  /** What the messages of one hit of a query tree take beside their contents. */
  private static final long MESSAGE_HIT_BYTES = 500;

  /** Results that are kept on first sight; each hit allows one more. */
  static final int UNUSED_MAX = 256;

  private static final int SEEN_BITS = 16;

  private final Optional<Cache<Object, Entry>> cache;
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
                    .weigher(
                        (Object _, Entry entry) -> (int) Math.min(Integer.MAX_VALUE, entry.bytes()))
                    .build());
  }

  /**
   * What was found.
   *
   * @param hits nearest first
   * @param exact whether every shard answered exactly
   * @param strategy of the shards
   * @param visited vectors compared
   */
  record Result(List<ScoredHit> hits, boolean exact, String strategy, long visited) {}

  /**
   * A query tree against one state of a collection.
   *
   * @param tree as a message, so that no option can be left out
   * @param roleFilter differs from the same filter in the tree: it also hides examples
   * @param contents by shard
   */
  record TreeKey(
      long collectionId,
      long definedAt,
      Optional<String> tenant,
      ByteString tree,
      ByteString roleFilter,
      List<Long> contents) {}

  /** A result of the kind that belongs to its key; both kinds share the bound. */
  private record Entry(Object result, long bytes) {}

  boolean enabled() {
    return cache.isPresent();
  }

  Optional<Result> get(Key key) {
    return find(key).map(Result.class::cast);
  }

  Optional<QueryExecutor.Result> get(TreeKey key) {
    return find(key).map(QueryExecutor.Result.class::cast);
  }

  private Optional<Object> find(Object key) {
    Optional<Object> result = cache.map(c -> c.getIfPresent(key)).map(Entry::result);
    if (result.isPresent() && unused.get() > 0) {
      unused.decrementAndGet();
    }
    return result;
  }

  void put(Key key, Result result) {
    if (cache.isPresent() && admits(key.hash)) {
      cache.get().put(key.withOwnVector(), new Entry(result, bytes(key, result)));
    }
  }

  void put(TreeKey key, QueryExecutor.Result result) {
    if (cache.isPresent() && admits(key.hashCode())) {
      long bytes = ENTRY_BYTES + key.tree().size() + 8L * key.contents().size() + result.bytes();
      bytes += key.roleFilter().size();
      for (QueryPage page : result.pages()) {
        long values =
            page.getFacetsList().stream().mapToInt(f -> f.getCounts().getValuesCount()).sum();
        bytes += MESSAGE_HIT_BYTES * page.getHitsCount() + HIT_BYTES * values;
      }
      cache.get().put(key, new Entry(result, bytes));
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

  private static long bytes(Key key, Result result) {
    long bytes = ENTRY_BYTES + 4L * key.vector.length + 8L * key.contents.length;
    bytes += key.search.filter().map(f -> 2L * f.toString().length()).orElse(0L);
    for (ScoredHit hit : result.hits()) {
      bytes +=
          HIT_BYTES
              + 2L * hit.record().id().length()
              + hit.record().metadata().length
              + hit.record().vectorBytes();
    }
    return bytes;
  }

  /** A query against one state of a collection. */
  static final class Key {
    /** Records compare arrays by identity, so all keys have this one in place of their vector. */
    private static final float[] NO_VECTOR = {};

    private final long collectionId;
    private final long definedAt;
    private final Optional<String> tenant;
    private final float[] vector;

    /** It is compared as a whole, so that no option can be left out. */
    private final SearchSpec search;

    private final long[] contents;
    private final int hash;

    /**
     * @param contents by shard
     */
    Key(
        long collectionId,
        long definedAt,
        Optional<String> tenant,
        SearchSpec search,
        long[] contents) {
      this.collectionId = collectionId;
      this.definedAt = definedAt;
      this.tenant = tenant;
      this.vector = search.vector();
      this.search = search.with(NO_VECTOR);
      this.contents = contents;
      int h = Arrays.hashCode(vector);
      h = 31 * h + Arrays.hashCode(contents);
      h = 31 * h + this.search.hashCode();
      h = 31 * h + tenant.hashCode();
      this.hash = 31 * h + Long.hashCode(collectionId);
    }

    private Key(Key other, float[] vector) {
      this.collectionId = other.collectionId;
      this.definedAt = other.definedAt;
      this.tenant = other.tenant;
      this.vector = vector;
      this.search = other.search;
      this.contents = other.contents;
      this.hash = other.hash;
    }

    /** An equal key that can be kept: the caller may use its vector again. */
    private Key withOwnVector() {
      return new Key(this, vector.clone());
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key k
          && hash == k.hash
          && collectionId == k.collectionId
          && definedAt == k.definedAt
          && tenant.equals(k.tenant)
          && Arrays.equals(contents, k.contents)
          && Arrays.equals(vector, k.vector)
          && search.equals(k.search);
    }
  }
}
