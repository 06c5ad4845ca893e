package io.vecraft.journal.log.raft;

import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.partition.PartitionState;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.SegmentSettings;
import io.vecraft.proto.journal.AppliedPosition;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A replica that has records before it starts for the first time: those of a restored cluster.
 *
 * <p>To Raft they are a checkpoint that all first replicas of the partition have, so all of them
 * must be created with the same records.
 */
public final class RestoredReplica {
  private static final long TERM = 1;

  /** Above 0: a later member would otherwise take an empty log for all there is. */
  private static final long INDEX = 1;

  private RestoredReplica() {}

  /**
   * Completes a replica whose segments are written and synced.
   *
   * @param config of the node
   * @param state after the last record
   */
  public static void complete(
      RaftConfig config,
      SegmentSettings segments,
      PartitionSettings partition,
      FileAccess files,
      PartitionState state)
      throws IOException {
    Path consensus = config.directory().resolve(RaftNode.groupId(config, partition).toString());
    files.deleteTree(consensus);
    files.makeDirectory(config.directory());
    new ConsensusFiles(files, consensus).create(TERM);
    var directory =
        new ReplicaDirectory(
            config, segments, partition, files, (what, cause) -> {}, MachineTime.SYSTEM);
    AppliedPosition position =
        directory.start().toBuilder()
            .setTerm(TERM)
            .setIndex(INDEX)
            .setLastOffset(state.lastOffset())
            .setLastStamp(state.lastStamp())
            .setClosed(state.closed())
            .build();
    directory.checkpoint().write(position);
  }
}
