package io.vecraft.storage.node.job;

import io.vecraft.journal.clock.Stamp;
import java.time.Duration;

/**
 * When the archive should get another checkpoint of a shard. Pure.
 *
 * <p>A growing shard is uploaded whenever a quarter of it is new. These checkpoints add up to less
 * than four times the last, even if they share no part. A shard that has come to rest is uploaded
 * sooner, but only while that sum is below four times its size: pauses of an import cannot raise it
 * above five.
 */
final class UploadRule {
  private static final int GROWING_PARTS = 4;
  private static final int RESTING_PARTS = 32;
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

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

  private static boolean isNew(long added, long all, int parts) {
    return added > 0 && added * parts >= all;
  }
}
