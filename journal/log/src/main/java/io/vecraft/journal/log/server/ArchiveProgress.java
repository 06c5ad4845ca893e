package io.vecraft.journal.log.server;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** How far the journal of a node is archived. Safe for concurrent use; calls return at once. */
public interface ArchiveProgress {
  /** The first offset of a partition that is not archived; 0 while that is not known. */
  long next(int partition);

  /** Age of the oldest write that may be missing, by partition that the node leads. */
  Map<Integer, Duration> lags();

  /** Why the last upload failed, and which gap prevents a restore; empty if neither applies. */
  Optional<String> problem();

  /** Whether a write to the archive is in progress that may have read records before that time. */
  default boolean isWritingSince(long nanos) {
    return false;
  }
}
