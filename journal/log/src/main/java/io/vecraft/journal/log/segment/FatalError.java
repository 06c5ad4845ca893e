package io.vecraft.journal.log.segment;

import io.vecraft.common.Threads;

/**
 * What happens when going on could break a promise: the process ends. After a failed write or sync
 * nobody knows what is on disk, and a second sync may report success for pages that were dropped.
 */
@FunctionalInterface
public interface FatalError {
  /** Ends the process, without running what could write more. */
  FatalError HALT = Threads::halt;

  /** Does not return normally, but in tests. */
  void die(String what, Throwable cause);
}
