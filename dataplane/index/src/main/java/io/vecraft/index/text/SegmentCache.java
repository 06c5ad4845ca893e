package io.vecraft.index.text;

import java.io.IOException;
import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;

/** Keeps what searches derive from a segment, until that is closed. Safe for many threads. */
final class SegmentCache {
  private final Map<IndexReader.CacheKey, OfSegment> bySegment = new ConcurrentHashMap<>();

  /** By field. The tables give way when the heap is short. */
  private record OfSegment(
      Map<String, Norms> norms, Map<String, SoftReference<SpellingTable>> tables) {}

  private OfSegment of(LeafReader segment) {
    IndexReader.CacheHelper core = segment.getCoreCacheHelper();
    return bySegment.computeIfAbsent(
        core.getKey(),
        _ -> {
          core.addClosedListener(bySegment::remove);
          return new OfSegment(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        });
  }

  /** The segment must be open and have terms in the field. */
  Norms norms(LeafReader segment, String field) {
    return of(segment)
        .norms
        .computeIfAbsent(field, _ -> TextView.unchecked(() -> Norms.read(segment, field)));
  }

  /**
   * @param building runs before a table is built, and may throw
   */
  SpellingTable spellings(LeafReader segment, String field, Runnable building) throws IOException {
    SoftReference<SpellingTable> kept = of(segment).tables.get(field);
    SpellingTable table = kept == null ? null : kept.get();
    if (table == null) {
      building.run();
      table = new SpellingTable(segment.terms(field).iterator());
      of(segment).tables.put(field, new SoftReference<>(table));
    }
    return table;
  }
}
