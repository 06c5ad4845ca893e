package io.vecraft.journal.log.raft;

import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.proto.journal.AppliedPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The deduplication settings that the replicas of a node were created with. They cannot change,
 * because all replicas must decide each append alike.
 *
 * @param window how long a request id is remembered
 * @param entries how many request ids a partition remembers at most
 */
public record StoredDedup(Duration window, int entries) {
  /** Reads them from a journal's directory; empty if it has no replica. */
  public static Optional<StoredDedup> read(Path journal) {
    var files = new DiskFiles();
    try {
      for (Path folder : files.list(journal)) {
        if (!Files.isDirectory(folder)) {
          continue;
        }
        Optional<AppliedPosition> applied = new AppliedFile(files, folder).read();
        if (applied.isPresent()) {
          return applied.map(
              a -> new StoredDedup(Duration.ofMillis(a.getDedupWindowMs()), a.getDedupEntries()));
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the replicas in " + journal, e);
    }
  }

  /** A memory limit that gives this number of entries. */
  public long bytes() {
    return PartitionSettings.dedupBytes(entries);
  }
}
