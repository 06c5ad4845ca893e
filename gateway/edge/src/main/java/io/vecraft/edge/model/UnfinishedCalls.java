package io.vecraft.edge.model;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.nio.LongBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The vectors of calls whose time ran out. Without them the retries of an import would start over
 * each time, and with a slow model none would ever end. Safe for many threads.
 */
final class UnfinishedCalls {
  private static final long BYTES_MAX = 64L << 20;
  private static final int ENTRY_BYTES = 200;

  private record Input(LongBuffer tokens, ModelOptions options) {}

  private final Cache<Input, float[]> kept =
      CacheBuilder.newBuilder()
          .maximumWeight(BYTES_MAX)
          .weigher((Input input, float[] vector) ->
              ENTRY_BYTES + Long.BYTES * input.tokens.capacity() + Float.BYTES * vector.length)
          .expireAfterWrite(Duration.ofMinutes(10))
          .build();

  /** Keeps the vectors that a call has so far; returns how many. */
  int keep(Tokenizer.Tokens[] texts, ModelOptions options, AtomicReferenceArray<float[]> vectors) {
    int count = 0;
    for (int i = 0; i < texts.length; i++) {
      float[] vector = vectors.get(i);
      if (vector != null) {
        kept.put(new Input(LongBuffer.wrap(texts[i].ids()), options), vector);
        count++;
      }
    }
    return count;
  }

  /** Fills in the vectors that were kept; returns the positions of the others. */
  List<Integer> resume(
      Tokenizer.Tokens[] texts, ModelOptions options, AtomicReferenceArray<float[]> vectors) {
    var open = new ArrayList<Integer>();
    for (int i = 0; i < texts.length; i++) {
      float[] vector = kept.getIfPresent(new Input(LongBuffer.wrap(texts[i].ids()), options));
      if (vector == null) {
        open.add(i);
      } else {
        // Equal texts share the entry, and the caller owns what it gets.
        vectors.set(i, vector.clone());
      }
    }
    return open;
  }
}
