package io.vecraft.journal.log.server;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.PartitionRepair;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Repairs the damaged partitions of a journal with one replica; see {@link PartitionRepair}. */
public final class JournalRepair {
  private JournalRepair() {}

  /** A copy of committed records. */
  public interface Source {
    /** The record exactly as it was written; empty if the copy does not have it. */
    Optional<Record> find(int partition, long offset);
  }

  /**
   * Checks all records of a journal that is not open, and repairs it.
   *
   * @return the partitions that were repaired
   * @throws VecraftException {@code data_damaged} if one cannot be, {@code unavailable} if a
   *     process has the journal open
   */
  public static List<Integer> run(JournalConfig config, ClusterIdentity identity, Source source) {
    return run(config, identity, source, new DiskFiles());
  }

  static List<Integer> run(
      JournalConfig config, ClusterIdentity identity, Source source, FileAccess files) {
    if (files.exists(RaftLogs.consensus(config))) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          config.directory() + " is of a journal node, which is repaired from the other nodes");
    }
    var repaired = new ArrayList<Integer>();
    try (DirectoryLock _ = DirectoryLock.take(config.directory(), "lock")) {
      PartitionRepair.complete(files, config.directory());
      for (Path path : files.list(config.directory())) {
        OptionalInt partition = JournalOpener.partition(path);
        if (partition.isEmpty()) {
          continue;
        }
        int number = partition.getAsInt();
        var repair =
            new PartitionRepair(
                config.segments(number, identity), config.partition(number, identity), files);
        if (repair.isNeeded()) {
          repair.write(offset -> source.find(number, offset));
          PartitionRepair.complete(files, config.directory());
          repaired.add(number);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot repair " + config.directory() + ": " + e, e);
    }
    return repaired;
  }
}
