package io.vecraft.storage.node.job;

import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.PartitionStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * When the archive should get another checkpoint of a shard. Pure.
 *
 * <p>A growing shard is uploaded whenever a quarter of it is new. These checkpoints add up to less
 * than four times the last, even if they share no part. A shard that has come to rest is uploaded
 * sooner, but only while that sum is below four times its size: pauses of an import cannot raise it
 * above five.
 *
 * <p>A restore reads all records of a partition from where a checkpoint ends, also those of other
 * shards. So a small or idle shard is uploaded too when that has become too much. Its unchanged
 * parts cost nothing.
 */
final class UploadRule {
  private static final int GROWING_PARTS = 4;
  private static final int RESTING_PARTS = 32;
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  /** Tests with small journals lower it. */
  private static final long BEHIND_BYTES = Long.getLong("vecraft.upload.behind.bytes", 1L << 30);

  private UploadRule() {}

  /**
   * A state of a shard.
   *
   * @param stamp of its last checkpoint, which is written only after a change
   * @param rows its records, with their old versions
   * @param indexed vectors in its graphs
   * @param compacted up to where old versions were removed
   */
  record Figures(
      long stamp, long operations, long rows, long indexed, long compacted, long bytes) {}

  /**
   * The newest checkpoint in the archive.
   *
   * @param seriesBytes uploaded for it and those before it, since the last pause of a day
   */
  record Archived(Figures figures, long seriesBytes) {
    /** What an upload at that timestamp adds its bytes to. */
    long seriesAt(long now) {
      return isOld(now) ? 0 : seriesBytes;
    }

    private boolean isOld(long now) {
      return Stamp.millis(now) - Stamp.millis(figures.stamp()) >= DAY_MS;
    }
  }

  /**
   * @param now the frontier of the shard
   * @param rests whether its writes have paused and its indexes are complete
   */
  static boolean isDue(Archived archived, Figures shard, long now, boolean rests) {
    Figures last = archived.figures();
    int parts =
        rests && archived.seriesAt(now) < GROWING_PARTS * shard.bytes()
            ? RESTING_PARTS
            : GROWING_PARTS;
    return isNew(shard.operations() - last.operations(), shard.rows(), parts)
        || isNew(shard.indexed() - last.indexed(), Math.max(shard.indexed(), shard.rows()), parts)
        // The archive must not keep what a compaction has erased.
        || shard.compacted() > last.compacted()
        || (shard.stamp() > last.stamp() && archived.isOld(now));
  }

  /**
   * Whether a restore would read too much of the journal.
   *
   * @param resumes the offsets at which it would begin, by partition
   */
  static boolean isFarBehind(Map<Integer, Long> resumes, List<PartitionStatus> journal) {
    double bytes = 0;
    for (PartitionStatus partition : journal) {
      long end = partition.getLastOffset() + 1;
      // The records that were cut are taken to be as large as the others.
      double perRecord =
          (double) partition.getBytes() / Math.max(1, end - partition.getFirstOffset());
      bytes += perRecord * Math.max(0, end - resumes.getOrDefault(partition.getPartition(), end));
    }
    return bytes >= BEHIND_BYTES;
  }

  private static boolean isNew(long added, long all, int parts) {
    return added > 0 && added * parts >= all;
  }
}
