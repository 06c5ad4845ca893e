package io.vecraft.journal.archive;

import java.util.Optional;

/** Decides whether a journal may write to a place. Safe for concurrent use. */
public interface ArchiveGuard {
  /** Permits every write. */
  ArchiveGuard NONE = new ArchiveGuard() {};

  /**
   * Comes before each run of an {@link Archiver}, and throws if it must not write.
   *
   * @return whether the archive may have been replaced since the last call
   */
  default boolean check() {
    return false;
  }

  /** Has the first key of the key file used from now on, as {@link #check} does. */
  default void adoptKey() {}

  /** Reports that the archive has other records than the journal. */
  default void forked() {}

  /** What prevents a restore of the newest moment although uploads succeed. */
  default Optional<String> problem() {
    return Optional.empty();
  }

  /** The place, without credentials; empty if it is not known. */
  default String place() {
    return "";
  }
}
