package io.vecraft.index.text;

import java.util.LinkedHashMap;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;

/**
 * The terms of a passage as hashes. Analysing all passages of every hit would be most of a search,
 * so recent results are kept, in at most 26 MiB and without any text. Safe for concurrent use.
 */
final class TermHashes {
  private static final int PASSAGES_MAX = 1 << 14;
  private static final int KEPT_TERMS_MAX = 384;

  /** The least recently used comes first. Guarded by itself. */
  private static final LinkedHashMap<Digest, int[]> RECENT = new LinkedHashMap<>(16, 0.75f, true);

  private record Digest(Analysis analysis, long high, long low) {}

  private TermHashes() {}

  static int of(String term) {
    return StringHelper.murmurhash3_x86_32(new BytesRef(term), 0);
  }

  /** In the order of the text. The caller must not change them. */
  static int[] of(Analysis analysis, String passage) {
    long[] hash = StringHelper.murmurhash3_x64_128(new BytesRef(passage));
    var digest = new Digest(analysis, hash[0], hash[1]);
    synchronized (RECENT) {
      int[] kept = RECENT.get(digest);
      if (kept != null) {
        return kept;
      }
    }
    int[] terms = analysis.pieces(passage).stream().mapToInt(piece -> of(piece.term())).toArray();
    if (terms.length <= KEPT_TERMS_MAX) {
      synchronized (RECENT) {
        RECENT.put(digest, terms);
        if (RECENT.size() > PASSAGES_MAX) {
          RECENT.pollFirstEntry();
        }
      }
    }
    return terms;
  }
}
