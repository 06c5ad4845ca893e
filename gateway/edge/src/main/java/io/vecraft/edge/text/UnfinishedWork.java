package io.vecraft.edge.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.vecraft.inference.model.EmbeddingWork;
import java.time.Duration;
import java.util.List;

/**
 * The embedding work of writes that have not succeeded yet. Without it each retry would start over
 * at the end of the queue, and with a slow model none would ever end. Safe for concurrent use.
 */
final class UnfinishedWork {
  private static final int BYTES_MAX = 64 << 20;
  private static final int BYTES_PER_TEXT = 32;
  private static final int BYTES_PER_ENTRY = 256;

  private record Entry(EmbeddingWork work, String requestId, int bytes) {}

  private final Cache<HashCode, Entry> kept =
      CacheBuilder.newBuilder()
          // Several segments would each get only a part of the bytes.
          .concurrencyLevel(1)
          .maximumWeight(BYTES_MAX)
          .weigher((HashCode _, Entry entry) -> entry.bytes())
          .expireAfterAccess(Duration.ofMinutes(10))
          .build();

  /**
   * The work of an earlier attempt with these texts, or a new one.
   *
   * @param settings of the embedding that makes the vectors
   */
  EmbeddingWork of(String requestId, String settings, int dimension, List<String> texts) {
    Hasher key = Hashing.sha256().newHasher().putInt(settings.length()).putString(settings, UTF_8);
    texts.forEach(text -> key.putInt(text.length()).putUnencodedChars(text));
    long size = BYTES_PER_ENTRY + texts.size() * (BYTES_PER_TEXT + (long) dimension * Float.BYTES);
    // The largest request is kept too, with room for small ones.
    int bytes = (int) Math.min(size, BYTES_MAX / 4 * 3);
    return kept.asMap()
        .compute(
            key.hash(),
            (_, earlier) ->
                new Entry(
                    earlier == null ? new EmbeddingWork(texts.size()) : earlier.work(),
                    requestId,
                    bytes))
        .work();
  }

  /** How many vectors the work of a request has got since this was last asked. */
  int advance(String requestId) {
    int advanced = 0;
    for (Entry entry : kept.asMap().values()) {
      advanced += entry.requestId().equals(requestId) ? entry.work().advance() : 0;
    }
    return advanced;
  }

  /** Drops the work of a request that has succeeded. */
  void forget(String requestId) {
    if (kept.size() > 0) {
      kept.asMap().values().removeIf(entry -> entry.requestId().equals(requestId));
    }
  }
}
