package io.vecraft.index.text;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/**
 * The terms of a passage as hashes. Analysing all passages of every hit would be most of a search,
 * so recent results are kept, in at most 26 MiB and without any text. Safe for concurrent use.
 */
final class TermHashes {
  private static final int SLOTS = 1 << 14;
  private static final int KEPT_TERMS_MAX = 384;
  private static final AtomicReferenceArray<@Nullable Kept> RECENT =
      new AtomicReferenceArray<>(SLOTS);

  private record Kept(Analysis analysis, long[] digest, int[] terms) {}

  private TermHashes() {}

  static int of(String term) {
    return StringHelper.murmurhash3_x86_32(new BytesRef(term), 0);
  }

  /** In the order of the text. The caller must not change them. */
  static int[] of(Analysis analysis, String passage) {
    long[] digest = StringHelper.murmurhash3_x64_128(new BytesRef(passage));
    int slot = Math.floorMod(digest[0], SLOTS);
    Kept kept = RECENT.get(slot);
    if (kept != null && kept.analysis.equals(analysis) && Arrays.equals(kept.digest, digest)) {
      return kept.terms;
    }
    int[] terms = analysis.pieces(passage).stream().mapToInt(piece -> of(piece.term())).toArray();
    if (terms.length <= KEPT_TERMS_MAX) {
      RECENT.set(slot, new Kept(analysis, digest, terms));
    }
    return terms;
  }
}
