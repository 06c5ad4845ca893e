package io.vecraft.journal.log.server;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.journal.log.PartitionLog;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.PartitionRepair;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Opens the directory of a journal: its lock, its identity and its partitions, which are recovered.
 *
 * @param config of the journal
 * @param clock gives the stamps
 * @param files the file system
 */
record JournalOpener(JournalConfig config, StampClock clock, FileAccess files) {
  static final String FOLDER = "partition-";

  /**
   * An opened directory.
   *
   * @param lock excludes other processes
   * @param logs opens further partitions
   * @param partitions those that the directory has
   */
  record Opened(
      ClusterIdentity identity, DirectoryLock lock, LogOpener logs, List<Partition> partitions) {

    void close(Collection<Partition> open) {
      JournalOpener.close(open, List.of(logs), lock);
    }
  }

  /**
   * Opens the directory.
   *
   * @param kind of the logs: one replica, or replicated
   * @throws VecraftException as {@link JournalServer#open} and {@link JournalServer#openReplica}
   */
  Opened open(Supplier<LogOpener> kind) {
    DirectoryLock lock = DirectoryLock.take(config.directory(), "lock");
    var opened = new ArrayList<Partition>();
    var logs = new ArrayList<LogOpener>(1);
    try {
      PartitionRepair.complete(files, config.directory());
      LogOpener opener = kind.get();
      logs.add(opener);
      ClusterIdentity identity = identity(opener);
      if (opener instanceof RaftLogs replicated) {
        // The previous process may have stopped before it had deleted all of them.
        for (int number : replicated.left()) {
          delete(replicated, number, identity);
        }
      }
      for (int number : new TreeSet<>(opener.held(identity.partitions().all()))) {
        opened.add(partition(number, identity, opener));
      }
      long lossIn = opened.stream().mapToLong(p -> p.store().lossIncarnation()).max().orElse(0);
      if (lossIn >= identity.incarnation()) {
        // Lost offsets are used again: readers must not take the new records for the old ones.
        identity = identity.nextIncarnation();
        identity.write(files, config.directory());
      }
      opener.opened(opened.stream().mapToLong(p -> p.log().lastStamp()).max().orElse(0));
      return new Opened(identity, lock, opener, opened);
    } catch (IOException e) {
      close(opened, logs, lock);
      throw new UncheckedIOException("cannot open " + config.directory(), e);
    } catch (RuntimeException e) {
      close(opened, logs, lock);
      throw e;
    }
  }

  private static void close(
      Collection<Partition> opened, Collection<LogOpener> logs, DirectoryLock lock) {
    if (logs.stream().noneMatch(LogOpener::closesItsLogs)) {
      opened.forEach(p -> p.log().close());
    }
    logs.forEach(LogOpener::close);
    lock.close();
  }

  private ClusterIdentity identity(LogOpener opener) throws IOException {
    Optional<ClusterIdentity> found = ClusterIdentity.read(files, config.directory());
    if (found.isPresent()) {
      ClusterIdentity checked = opener.check(found.get());
      if (!checked.equals(found.get())) {
        checked.write(files, config.directory());
      }
      return checked;
    }
    boolean segments =
        files.list(config.directory()).stream()
            .anyMatch(p -> p.getFileName().toString().startsWith(FOLDER));
    if (segments) {
      throw new VecraftException(
          ErrorCode.DATA_DAMAGED, config.directory().resolve(ClusterIdentity.FILE) + " is missing");
    }
    ClusterIdentity created = opener.newIdentity();
    files.makeDirectories(config.directory());
    created.write(files, config.directory());
    return created;
  }

  /** The number of the partition that a path is the directory of. */
  static OptionalInt partition(Path path) {
    String name = String.valueOf(path.getFileName());
    return name.matches(FOLDER + "[0-9]{3}")
        ? OptionalInt.of(Integer.parseInt(name.substring(FOLDER.length())))
        : OptionalInt.empty();
  }

  /** Opens one partition and recovers it. */
  Partition partition(int number, ClusterIdentity identity, LogOpener logs) {
    PartitionLog log =
        logs.open(config.segments(number, identity), config.partition(number, identity));
    return new Partition(
        number, log, new AppendPipeline(number, log, clock, config.limits().batchBytes()));
  }

  /** Deletes what the directory has of a partition. */
  void delete(RaftLogs logs, int number, ClusterIdentity identity) {
    logs.delete(config.segments(number, identity), config.partition(number, identity));
  }
}
