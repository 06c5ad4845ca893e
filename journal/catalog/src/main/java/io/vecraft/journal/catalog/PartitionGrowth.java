package io.vecraft.journal.catalog;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.ClusterState;
import io.vecraft.proto.journal.OpenDataPartitions;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.WantDataPartitions;
import java.util.List;

/**
 * How a cluster adds DATA partitions, in two steps of the SYSTEM log. First they are wanted: the
 * journal nodes create their replicas. Once each of them has a leader, the controller opens them:
 * from then on new collections have shards there. So a shard is never placed in a partition that
 * does not accept writes yet, and readers of the log know both. Pure.
 */
public final class PartitionGrowth {
  /**
   * At most so many are added at a time: each costs every journal node memory, and none is ever
   * removed.
   */
  public static final int STEP_MAX = 8;

  private PartitionGrowth() {}

  /**
   * The record with which the controller wants so many. Its second operation opens nothing new: it
   * names the control epoch, so that the record of a replaced controller is refused as a whole.
   */
  public static List<Operation> wantedByControl(Partitions open, int count, long epoch) {
    return List.of(
        Operation.newBuilder()
            .setWantDataPartitions(
                WantDataPartitions.newBuilder().setCount(count).setAutomatic(true))
            .build(),
        opened(open, epoch));
  }

  /** The operation with which the controller opens partitions. */
  public static Operation opened(Partitions partitions, long epoch) {
    return Operation.newBuilder()
        .setOpenDataPartitions(
            OpenDataPartitions.newBuilder()
                .setCount(partitions.dataPartitions())
                .setControlEpoch(epoch))
        .build();
  }

  /** Wants so many; as many as are wanted already change nothing. */
  static ClusterState want(ClusterState now, Partitions open, WantDataPartitions change) {
    require(now, open, change.getCount());
    return now.toBuilder()
        .setDataPartitionsWanted(change.getCount())
        .setDataPartitionsDeclared(change.getAutomatic() ? declared(now, open) : 0)
        .build();
  }

  /**
   * Whether a request for so many needs no change. What the controller has added by itself never
   * makes a request a conflict.
   */
  public static boolean isMet(ClusterState now, Partitions open, int count) {
    return now.getControlEpoch() != 0 && count >= declared(now, open) && count <= wanted(now, open);
  }

  private static int wanted(ClusterState now, Partitions open) {
    return Math.max(now.getDataPartitionsWanted(), open.dataPartitions());
  }

  private static int declared(ClusterState now, Partitions open) {
    return now.getDataPartitionsDeclared() == 0
        ? wanted(now, open)
        : now.getDataPartitionsDeclared();
  }

  /**
   * Refuses a number of DATA partitions that cannot be.
   *
   * @throws VecraftException {@code invalid_argument} above what can be added at a time, {@code
   *     conflict} for fewer than exist or are being created, and where no controller has started:
   *     in one process the partitions stay as they were created
   */
  public static void require(ClusterState now, Partitions open, int count) {
    if (now.getControlEpoch() == 0) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "no controller has started: a server of one process keeps the partitions it was made"
              + " with",
          "data_partitions");
    }
    int wanted = wanted(now, open);
    int most = Math.min(Partitions.MAX_DATA_PARTITIONS, open.dataPartitions() + STEP_MAX);
    if (count == wanted) {
      return;
    }
    if (Integer.compareUnsigned(count, most) > 0) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "%s data partitions are too many at a time: with %d open, %d is the limit"
              .formatted(Integer.toUnsignedString(count), open.dataPartitions(), most),
          "data_partitions");
    }
    if (count < wanted) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "%d data partitions exist or are being created; their number cannot decrease"
              .formatted(wanted),
          "data_partitions");
    }
  }

  /** Opens what was wanted, up to a number; {@code moved} for an old control process. */
  static ClusterState open(ClusterState now, Partitions open, OpenDataPartitions change) {
    ClusterChanges.requireControl(now, change.getControlEpoch());
    if (change.getCount() < open.dataPartitions()
        || change.getCount() > now.getDataPartitionsWanted()) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "%s data partitions are not between those open, %d, and those wanted, %d"
              .formatted(
                  Integer.toUnsignedString(change.getCount()),
                  open.dataPartitions(),
                  now.getDataPartitionsWanted()),
          "count");
    }
    return now.toBuilder().setDataPartitions(change.getCount()).build();
  }
}
