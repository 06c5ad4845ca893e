package io.vecraft.qdrant;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The last write of each caller to each collection, which stands in for the session tokens that
 * Qdrant's clients lack. Safe for concurrent use.
 *
 * <p>The table has a fixed size and never forgets. Callers that share a slot wait for each other's
 * writes too, which costs time and no correctness.
 */
final class OwnWrites {
  /** Stands for changes of collections and aliases, which every later call must see. */
  static final String CATALOG = "";

  private static final int SLOT_BITS = 16;
  private static final int GOLDEN_RATIO = 0x9E37_79B9;

  private final AtomicLongArray stamps = new AtomicLongArray(1 << SLOT_BITS);

  void wrote(String caller, String collection, long stamp) {
    stamps.accumulateAndGet(slot(caller, collection), stamp, Math::max);
  }

  /** At least the stamp of the caller's last write to the collection or the catalog; else 0. */
  long last(String caller, String collection) {
    return Math.max(stamps.get(slot(caller, collection)), stamps.get(slot(caller, CATALOG)));
  }

  private static int slot(String caller, String collection) {
    int hash = (caller.hashCode() * GOLDEN_RATIO + collection.hashCode()) * GOLDEN_RATIO;
    return hash >>> (Integer.SIZE - SLOT_BITS);
  }
}
