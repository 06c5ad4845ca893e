package io.vecraft.program.assembly;

import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.archive.ArchiveRetention;
import io.vecraft.journal.archive.CheckpointStore;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.storage.node.config.CheckpointArchiving;
import io.vecraft.storage.read.StorageNodeView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Which checkpoints of shards an archive has.
 *
 * @param kept of each shard; 0: none is written or read
 * @param recordsMin of a shard that gets one
 */
public record CheckpointSettings(int kept, int recordsMin) {
  public static final CheckpointSettings DEFAULTS =
      new CheckpointSettings(ArchiveRetention.Rules.CHECKPOINTS_DEFAULT, 10_000);
  public static final CheckpointSettings NONE = new CheckpointSettings(0, DEFAULTS.recordsMin);
  private static final int KEPT_MAX = 100;

  public CheckpointSettings {
    if (kept < 0 || kept > KEPT_MAX) {
      throw new IllegalArgumentException(
          "archive-checkpoints %d not in 0..%d".formatted(kept, KEPT_MAX));
    }
  }

  public boolean areUsed() {
    return kept > 0;
  }

  /** The uploads of the storage nodes in this process; registers their metrics. */
  public Optional<CheckpointArchiving.Uploads> uploads(
      Supplier<ClusterArchive> archive,
      Supplier<List<? extends StorageNodeView>> nodes,
      Metrics metrics) {
    if (!areUsed()) {
      return Optional.empty();
    }
    var store = new CheckpointStore(archive);
    Map<String, Integer> failures = new ConcurrentHashMap<>();
    metrics.counter(
        "vecraft_archive_checkpoint_bytes_total",
        "Bytes of checkpoints written to the archive",
        store::uploadedBytes);
    metrics.gauge(
        "vecraft_archive_checkpoint_failures",
        "Shards whose last upload of a checkpoint has failed",
        () -> failures.values().stream().mapToInt(Integer::intValue).sum());
    return Optional.of(new CheckpointArchiving.Uploads(store, recordsMin, nodes, failures::put));
  }
}
