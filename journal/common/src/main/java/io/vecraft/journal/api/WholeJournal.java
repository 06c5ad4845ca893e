package io.vecraft.journal.api;

/**
 * A journal together with the records that were removed from it, which its archive has.
 *
 * <p>The archive leaves out operations that later ones replaced. So it has to be read from its
 * first record on, and shows no moment before {@link #from}.
 */
public interface WholeJournal {
  /** The journal; its status has the first offsets that can be read. */
  JournalApi journal();

  /** The stamp from which on all states are right; 0 if nothing is left out. */
  long from();

  /** How many operations on a root shard are left out, all of them before {@link #from}. */
  long leftOut(long collectionId, int shard);
}
