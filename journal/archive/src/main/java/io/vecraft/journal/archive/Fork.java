package io.vecraft.journal.archive;

import io.vecraft.journal.archive.format.Claim.Writer;
import io.vecraft.journal.clock.Stamp;
import java.util.Optional;

/**
 * Two journals with one identity have used an archive, or a database runs beside its successor.
 *
 * @param refused the one that is not archived any more, or the successor
 * @param common the last version that both share; 0 if that is not known
 * @param successor its id
 */
public record Fork(String clusterId, Writer refused, long common, Optional<String> successor) {
  /** The operator recognizes a fork by these words in {@code archive_problem}. */
  public static final String PREFIX = "the archive has a fork: ";

  /** What has happened, without a remedy. */
  public String describe() {
    if (successor.isPresent()) {
      return "%sdatabase %s on %s has superseded %s, which has kept running. Each may have writes that the other lacks"
          .formatted(PREFIX, successor.get(), refused.machine(), clusterId);
    }
    String shared =
        common == 0
            ? "Their last common version is not known, and the archive may have"
            : "Their last common version is %d (%s); after it the archive has"
                .formatted(common, Stamp.instant(common));
    return ("%stwo data directories have the identity %s, because one is a copy or was replaced by"
            + " an older copy. %s the writes of the other one, not those of %s")
        .formatted(PREFIX, clusterId, shared, refused);
  }

  /** The same with the remedies. */
  public String advise() {
    if (successor.isPresent()) {
      return describe()
          + ". At the site that is to continue, run 'vecraft archive claim --supersede ID' with the id of the other one";
    }
    return describe()
        + ". Give that directory its own identity with 'vecraft archive new-identity', or confirm"
        + " the other one with 'vecraft archive claim'";
  }
}
