package io.vecraft.journal.log.raft;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.segment.FatalError;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.SegmentFile;
import io.vecraft.journal.log.segment.SegmentSettings;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.AppliedPosition;
import io.vecraft.proto.journal.ReplicaFilesRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * The files of a replica: a checkpoint ({@link AppliedFile}) and the segments that reach it, and
 * their transfer from one replica to another.
 *
 * <p>A transfer never touches the files in use: it ends with a second, whole directory, which
 * {@link #adoptFetched} puts in their place, after a crash too.
 */
final class ReplicaDirectory {
  private static final int COPY_TRIES = 100;

  private final RaftConfig config;
  private final SegmentSettings segments;
  private final PartitionSettings partition;
  private final FileAccess files;
  private final FatalError fatal;
  private final MachineTime time;
  private final AppliedFile checkpoint;
  private final IncomingSnapshot incoming;

  /**
   * What another replica needs to start from here.
   *
   * @param position up to which the files are synced and whole
   * @param files segments, which may hold records after the position
   */
  record Copy(AppliedPosition position, List<SegmentFile> files) {}

  ReplicaDirectory(
      RaftConfig config,
      SegmentSettings segments,
      PartitionSettings partition,
      FileAccess files,
      FatalError fatal,
      MachineTime time) {
    this.config = config;
    this.segments = segments;
    this.partition = partition;
    this.files = files;
    this.fatal = fatal;
    this.time = time;
    this.checkpoint = new AppliedFile(files, segments.directory());
    this.incoming = new IncomingSnapshot(files, segments.directory());
  }

  /** The checkpoint; empty for a replica that has never been started. */
  AppliedFile checkpoint() {
    return checkpoint;
  }

  int partition() {
    return partition.partition();
  }

  Path path() {
    return segments.directory();
  }

  /** The position of a replica that has applied nothing. */
  AppliedPosition start() {
    return AppliedPosition.newBuilder()
        .setPartition(partition.partition())
        .setClusterId(config.clusterId().toString())
        .setReplica(config.self().id())
        .setDedupWindowMs(partition.dedupWindow().toMillis())
        .setDedupEntries(partition.dedupEntries())
        .setIndex(-1)
        .build();
  }

  /**
   * Opens the segments, cut back to a checkpoint.
   *
   * @throws VecraftException {@code data_damaged} if they do not reach it, or if it is of another
   *     cluster or replica
   */
  SegmentStore.Opened open(AppliedPosition at) {
    return open(at, segments);
  }

  private SegmentStore.Opened open(AppliedPosition at, SegmentSettings from) {
    if (at.getPartition() != partition.partition()
        || !at.getClusterId().equals(config.clusterId().toString())
        || !at.getReplica().equals(config.self().id())) {
      throw damaged(
          from,
          "belongs to replica %s of partition %d of cluster %s"
              .formatted(at.getReplica(), at.getPartition(), at.getClusterId()));
    }
    if (at.getDedupWindowMs() != partition.dedupWindow().toMillis()
        || at.getDedupEntries() != partition.dedupEntries()) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "partition %d deduplicates %d requests of %d ms, the configuration says %d of %d ms: all replicas need the same settings to decide alike"
              .formatted(
                  partition.partition(),
                  at.getDedupEntries(),
                  at.getDedupWindowMs(),
                  partition.dedupEntries(),
                  partition.dedupWindow().toMillis()));
    }
    SegmentStore.Opened opened =
        SegmentStore.openAt(at.getLastOffset(), from, partition, files, fatal, time);
    if (opened.state().lastStamp() != at.getLastStamp()) {
      opened.store().close();
      throw damaged(
          from,
          "the record at offset %d has stamp %d, the checkpoint says %d"
              .formatted(at.getLastOffset(), opened.state().lastStamp(), at.getLastStamp()));
    }
    opened.state().closeAtLeast(at.getClosed());
    return opened;
  }

  private static VecraftException damaged(SegmentSettings segments, String reason) {
    return new VecraftException(
        ErrorCode.DATA_DAMAGED, segments.directory().resolve(AppliedFile.NAME) + ": " + reason);
  }

  /**
   * The files to send to another replica; any thread.
   *
   * @param durable the newest checkpoint now
   */
  static Copy copy(SegmentStore store, Supplier<AppliedPosition> durable) throws IOException {
    for (int tries = 0; tries < COPY_TRIES; tries++) {
      // A segment is sealed after its checkpoint: one that was sealed before does not exceed it.
      List<String> before = names(store.files());
      AppliedPosition position = durable.get();
      List<SegmentFile> now = store.files();
      if (names(now).equals(before)) {
        return new Copy(position, now);
      }
    }
    throw new IOException("segments are sealed too fast to be copied");
  }

  private static List<String> names(List<SegmentFile> files) {
    return files.stream().map(SegmentFile::name).toList();
  }

  /**
   * Copies the files of another replica and leaves them, checked and durable, for {@link
   * #adoptFetched}. Any thread, one at a time.
   *
   * @param room is asked for before each file
   */
  AppliedPosition fetch(RaftMember from, ReplicaFetch.Room room) throws IOException {
    Path directory = incoming.begin();
    AppliedPosition theirs =
        new ReplicaFetch(files, directory, room, config.tls())
            .run(
                from,
                ReplicaFilesRequest.newBuilder()
                    .setPartition(partition.partition())
                    .setClusterId(config.clusterId().toString())
                    .build());
    AppliedPosition ours = theirs.toBuilder().setReplica(config.self().id()).build();
    try (SegmentStore copy = open(ours, incoming.settings(segments)).store()) {
      List<String> damage = copy.scrub();
      if (!damage.isEmpty()) {
        throw new IOException("the files of " + from.id() + " are damaged: " + damage);
      }
    }
    new AppliedFile(files, directory).write(ours);
    return ours;
  }

  /** Replaces the files by those that were fetched, if they are whole. */
  void adoptFetched() throws IOException {
    files.makeDirectory(segments.directory());
    incoming.adoptComplete();
  }
}
