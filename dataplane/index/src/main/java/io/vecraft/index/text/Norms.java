package io.vecraft.index.text;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.search.DocIdSetIterator;

/**
 * The rounded lengths of a field in a segment, one byte for each document. Each posting that is
 * scored needs one, and Lucene reads them only forwards once a row has no text.
 *
 * @param shortest the smallest of a document that has terms
 */
@SuppressWarnings("ArrayRecordComponent")
record Norms(byte[] byDocument, byte shortest) {
  private static Norms read(LeafReader segment, String field) throws IOException {
    byte[] byDocument = new byte[segment.maxDoc()];
    int shortest = 0xFF;
    NumericDocValues values = segment.getNormValues(field);
    while (values.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
      byte norm = (byte) values.longValue();
      byDocument[values.docID()] = norm;
      shortest = Math.min(shortest, Byte.toUnsignedInt(norm));
    }
    return new Norms(byDocument, (byte) shortest);
  }

  /** Keeps norms from the first search of a segment until that is closed. Thread-safe. */
  static final class Cache {
    private final Map<IndexReader.CacheKey, Map<String, Norms>> bySegment =
        new ConcurrentHashMap<>();

    /** The segment must be open and have terms in the field. */
    Norms of(LeafReader segment, String field) {
      IndexReader.CacheHelper core = segment.getCoreCacheHelper();
      return bySegment
          .computeIfAbsent(
              core.getKey(),
              _ -> {
                core.addClosedListener(bySegment::remove);
                return new ConcurrentHashMap<>();
              })
          .computeIfAbsent(field, _ -> TextView.unchecked(() -> read(segment, field)));
    }
  }
}
