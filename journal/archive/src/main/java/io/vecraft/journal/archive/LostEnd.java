package io.vecraft.journal.archive;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.format.Snapshot;
import io.vecraft.journal.clock.Stamp;
import java.util.Comparator;
import java.util.Optional;

/**
 * Finds out that the newest objects of an archive are lost. They leave no gap, only an earlier end.
 * But a snapshot is created only of an archived moment, so one after the end proves the loss.
 */
public final class LostEnd {
  private LostEnd() {}

  /** Describes the loss; empty if no snapshot is after the point. */
  public static Optional<String> of(RecoverablePoint point) {
    ClusterArchive archive = point.archive();
    return newestSnapshot(archive)
        .filter(snapshot -> snapshot.stamp() > point.mark().stamp() && !point.isBeforeSystemGap())
        // The archive may have grown since the point was found.
        .filter(snapshot -> snapshot.stamp() > RecoverablePoint.findForPast(archive).mark().stamp())
        .map(snapshot ->
            ("the newest objects of the archive are lost: it ends at %s, but had %s, the moment of"
                    + " snapshot %s. Put them back, or start the database with this archive")
                .formatted(point.instant(), Stamp.instant(snapshot.stamp()), snapshot.name()));
  }

  private static Optional<Snapshot> newestSnapshot(ClusterArchive archive) {
    try {
      return archive.allSnapshots().stream().max(Comparator.comparingLong(Snapshot::stamp));
    } catch (VecraftException e) {
      // A damaged snapshot must not prevent a restore; verify reports it.
      if (e.code() == ErrorCode.DATA_DAMAGED) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
