package io.vecraft.journal.archive;

import io.vecraft.journal.archive.format.Claim.Writer;
import io.vecraft.journal.clock.Stamp;

/**
 * Two journals with one identity have used an archive.
 *
 * @param refused the one that is not archived any more
 * @param common the last version that both share; 0 if that is not known
 */
public record Fork(String clusterId, Writer refused, long common) {
  /** The operator recognizes a fork by these words in {@code archive_problem}. */
  public static final String PREFIX = "the archive has a fork: ";

  /** What has happened, without a remedy. */
  public String describe() {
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
    return describe()
        + ". Give that directory its own identity with 'vecraft archive new-identity', or confirm"
        + " the other one with 'vecraft archive claim'";
  }
}
