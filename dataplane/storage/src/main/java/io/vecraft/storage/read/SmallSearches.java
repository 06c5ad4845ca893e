package io.vecraft.storage.read;

import io.vecraft.proto.journal.NamedVector;

/** The bounds within which a search without a filter is little work, whatever the data. */
public final class SmallSearches {
  public static final int CANDIDATES = 1_000;
  public static final int WORDS_BYTES = 2_000;

  private SmallSearches() {}

  /** Whether a search for the nearest vectors is a short walk of the graph. */
  public static boolean isWalk(NamedVector query, int ef, boolean exact) {
    return !exact && ef <= CANDIDATES && !query.getDense().isEmpty();
  }
}
