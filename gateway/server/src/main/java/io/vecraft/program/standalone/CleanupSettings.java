package io.vecraft.program.standalone;

import io.vecraft.journal.archive.ArchiveRetention;
import io.vecraft.storage.node.config.CompactionSettings;
import java.time.Duration;

/**
 * How a single-node server frees disk space, as far as users cannot set it.
 *
 * @param segmentBytes size of a segment of the journal, which is removed as a whole
 * @param journalPause between two removals of old segments
 * @param compaction when old versions are removed from shards
 * @param archivePause between two cleanings of the archive
 */
public record CleanupSettings(
    long segmentBytes,
    Duration journalPause,
    CompactionSettings compaction,
    Duration archivePause) {
  public static final CleanupSettings DEFAULTS =
      new CleanupSettings(
          64L << 20, Duration.ofSeconds(30), CompactionSettings.DEFAULTS, ArchiveRetention.PAUSE);
}
