package io.vecraft.journal.log.server;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.LocalClockMember;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.log.partition.PartitionState;
import io.vecraft.journal.log.raft.RaftConfig;
import io.vecraft.journal.log.raft.RestoredReplica;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Writes the journal of a cluster that is restored: the records of another journal, with their
 * offsets and stamps, under a new identity. So versions, histories and deduplication continue.
 *
 * <p>The identity is written last. Without it, a journal with one replica is refused as damaged,
 * and the replicas of a journal node are completed by the next attempt.
 */
public final class JournalRestore {
  private static final long PULL_BYTES = 8 << 20;

  private final JournalConfig config;
  private final ClusterIdentity identity;
  private final JournalApi source;
  private final LongConsumer written;
  private final FileAccess files;

  private JournalRestore(
      JournalConfig config,
      ClusterIdentity identity,
      JournalApi source,
      LongConsumer written,
      FileAccess files) {
    this.files = files;
    this.config = config;
    this.identity = identity;
    this.source = source;
    this.written = written;
  }

  /**
   * Writes a journal with one replica.
   *
   * @param config its directory is empty or missing
   * @param source takes no writes any more, and has all records from the first on
   * @param floor the restored cluster gives no stamp up to it
   * @param written gets the number of records of each batch that was written
   * @throws UncheckedIOException when the disk is full, for example; the directory is of no use
   *     then
   */
  public static void write(
      JournalConfig config,
      ClusterIdentity identity,
      JournalApi source,
      long floor,
      LongConsumer written) {
    write(config, identity, source, floor, written, new DiskFiles());
  }

  static void write(
      JournalConfig config,
      ClusterIdentity identity,
      JournalApi source,
      long floor,
      LongConsumer written,
      FileAccess files) {
    var restore = new JournalRestore(config, identity, source, written, files);
    try {
      restore.files.makeDirectories(config.directory());
      try (FileClockBound bound = FileClockBound.open(config.directory())) {
        new LocalClockMember("local", bound, MachineTime.SYSTEM, Runnable::run)
            .install(1, floor)
            .join();
      }
      for (PartitionStatus partition : source.status().getPartitionsList()) {
        PartitionState unused = restore.copy(partition, Optional.empty());
      }
      identity.write(restore.files, config.directory());
    } catch (IOException e) {
      throw cannotWrite(config.directory(), e);
    } catch (UncheckedIOException e) {
      throw cannotWrite(config.directory(), Objects.requireNonNull(e.getCause()));
    }
  }

  /**
   * Writes the replicas of one of the nodes that a journal is created with. All of them must write
   * the same records.
   *
   * @param source as for {@link #write}
   * @param tails the first offsets of the partitions that are not copied whole
   * @param written as for {@link #write}
   * @throws UncheckedIOException when the disk is full, for example
   */
  public static void writeReplicas(
      JournalConfig config,
      ReplicaConfig replica,
      JournalApi source,
      Map<Integer, Long> tails,
      LongConsumer written) {
    writeReplicas(config, replica, source, tails, written, new DiskFiles());
  }

  static void writeReplicas(
      JournalConfig config,
      ReplicaConfig replica,
      JournalApi source,
      Map<Integer, Long> tails,
      LongConsumer written,
      FileAccess files) {
    ClusterIdentity identity = replica.cluster();
    var restore = new JournalRestore(config, identity, source, written, files);
    RaftConfig raft =
        RaftConfig.defaults(
            replica.self(), replica.members(), identity.clusterId(), RaftLogs.consensus(config));
    var held = new PartitionAssignments(Map.of());
    try {
      files.makeDirectories(config.directory());
      Catalog catalog = Catalog.empty(identity.partitions());
      for (PartitionStatus partition : systemFirst(source)) {
        int number = partition.getPartition();
        Optional<PartitionState> before = Optional.empty();
        if (tails.containsKey(number)) {
          before =
              Optional.of(
                  PartitionState.beforeTail(
                      config.partition(number, identity), tails.getOrDefault(number, 1L), catalog));
        }
        PartitionState state = restore.copy(partition, before);
        catalog = number == Partitions.SYSTEM ? state.catalog() : catalog;
        RestoredReplica.complete(
            raft,
            config.segments(number, identity),
            config.partition(number, identity),
            restore.files,
            state);
        if (!identity.partitions().all().contains(number)) {
          held = held.added(number, replica.members());
        }
      }
      files.syncDirectory(raft.directory());
      held.write(restore.files, config.directory());
      identity.write(restore.files, config.directory());
    } catch (IOException e) {
      throw cannotWrite(config.directory(), e);
    } catch (UncheckedIOException e) {
      throw cannotWrite(config.directory(), Objects.requireNonNull(e.getCause()));
    }
  }

  private static List<PartitionStatus> systemFirst(JournalApi source) {
    return source.status().getPartitionsList().stream()
        .sorted(Comparator.comparing(one -> one.getPartition() != Partitions.SYSTEM))
        .toList();
  }

  /** The bytes that a journal can take in its directory, which exists and is empty. */
  public static long limit(JournalConfig config) {
    try {
      JournalLimits limits = config.limits();
      return new JournalSpace(
              0,
              0,
              new DiskFiles().usableBytes(config.directory()),
              limits.diskReserveBytes(),
              limits.diskBytes(new DiskFiles(), config.directory()))
          .limit();
    } catch (IOException e) {
      throw cannotWrite(config.directory(), e);
    }
  }

  /** The failure of a restore to write to a directory, with its cause and the remedy. */
  public static UncheckedIOException cannotWrite(Path directory, IOException cause) {
    // The message of an exception about a file may be no more than its name.
    String why =
        cause instanceof FileSystemException file && file.getReason() == null
            ? cause.toString()
            : String.valueOf(cause.getMessage());
    return new UncheckedIOException(
        ("cannot write to %s: %s. The restore needs a writable disk with space for the"
                + " journal: free space or use a larger disk, then start it again")
            .formatted(directory, why),
        cause);
  }

  /**
   * Continues after the last record that is there; returns the state after the last one.
   *
   * @param before the state before a tail. An interrupted tail begins again
   */
  private PartitionState copy(PartitionStatus partition, Optional<PartitionState> before)
      throws IOException {
    int number = partition.getPartition();
    if (partition.getFirstOffset() > 1) {
      throw new VecraftException(
          ErrorCode.SNAPSHOT_EXPIRED,
          "partition %d can be restored from record %d on only: the source lacks the earlier ones"
              .formatted(number, partition.getFirstOffset()));
    }
    if (before.isPresent()) {
      files.deleteTree(config.segments(number, identity).directory());
    }
    SegmentStore.Opened opened =
        SegmentStore.open(
            config.segments(number, identity),
            config.partition(number, identity),
            files,
            (what, cause) -> {
              throw new UncheckedIOException(what, new IOException(cause.getMessage(), cause));
            },
            MachineTime.SYSTEM);
    PartitionState state = before.orElse(opened.state());
    try (SegmentStore store = opened.store()) {
      if (before.isPresent()) {
        store.beginAt(state.lastOffset() + 1);
      }
      while (state.lastOffset() < partition.getLastOffset()) {
        if (store.due()) {
          store.seal(state.snapshot());
        }
        PullResponse batch =
            source.pull(
                PullRequest.newBuilder()
                    .setPartition(number)
                    .setFromOffset(state.lastOffset() + 1)
                    .setMaxBytes(PULL_BYTES)
                    .build());
        for (Record record : batch.getRecordsList()) {
          state.restore(record);
        }
        store.append(batch.getRecordsList());
        written.accept(batch.getRecordsCount());
      }
      store.sync();
      if (before.isPresent()) {
        store.seal(state.snapshot());
      }
    }
    return state;
  }
}
