package io.vecraft.storage.shard.rewrite;

import io.vecraft.journal.clock.Stamp;
import java.time.Duration;

/**
 * What a compaction keeps of the past: outcomes of operations are a few bytes each and are kept
 * longer than versions, which have vectors and metadata.
 *
 * @param versions versions that ended at or below it may be removed
 * @param outcomes outcomes of operations at or below it may be removed; at most {@code versions}
 */
public record Horizon(long versions, long outcomes) {
  /** Versions up to the safe point, and outcomes that are older than their window as well. */
  public static Horizon of(long safePoint, long frontier, Duration outcomeWindow) {
    long millis = Math.max(0, Stamp.millis(frontier) - outcomeWindow.toMillis());
    return new Horizon(safePoint, Math.min(safePoint, Stamp.of(millis, 0, 0)));
  }

  public Horizon {
    if (outcomes > versions) {
      throw new IllegalArgumentException(
          "outcomes: %d is above the horizon of versions, %d".formatted(outcomes, versions));
    }
  }
}
