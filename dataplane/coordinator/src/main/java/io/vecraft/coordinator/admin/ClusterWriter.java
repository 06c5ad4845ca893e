package io.vecraft.coordinator.admin;

import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.LevelRaiser;
import io.vecraft.coordinator.append.MovedRetry;
import io.vecraft.coordinator.append.SystemAppender;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.catalog.PartitionGrowth;
import io.vecraft.journal.catalog.PartitionHomes;
import io.vecraft.journal.catalog.ShardFamilies;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.OwnPartition;
import io.vecraft.proto.journal.PlacedBy;
import io.vecraft.proto.journal.SetNodeLeaving;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.WantDataPartitions;
import io.vecraft.proto.journal.WantPartitionIn;
import io.vecraft.proto.journal.WantShardIn;

/**
 * Writes changes of the cluster: nodes that leave, the number and the place of partitions, and the
 * partition of a shard. The records say what is wanted; the controller brings it about. Safe for
 * concurrent use: it has no state.
 */
final class ClusterWriter {
  private final ClusterAccess cluster;
  private final SystemAppender system;
  private final LevelRaiser levels;

  ClusterWriter(ClusterAccess cluster, SystemAppender system, LevelRaiser levels) {
    this.levels = levels;
    this.cluster = cluster;
    this.system = system;
  }

  long setNodeLeaving(WriteContext context, String node, boolean leaving, boolean forced) {
    Operation change =
        Operation.newBuilder()
            .setSetNodeLeaving(
                SetNodeLeaving.newBuilder().setNode(node).setLeaving(leaving).setForced(forced))
            .build();
    ByteString digest =
        RequestDigest.ofTexts(
            "node_leaving", node, Boolean.toString(leaving), Boolean.toString(forced));
    return system.change(context, change, digest);
  }

  long wantDataPartitions(WriteContext context, int count) {
    Catalog now = cluster.catalogs().refresh();
    if (PartitionGrowth.isMet(now.cluster(), now.partitions(), count)) {
      return now.stamp();
    }
    PartitionGrowth.require(now.cluster(), now.partitions(), count);
    Operation want =
        Operation.newBuilder()
            .setWantDataPartitions(WantDataPartitions.newBuilder().setCount(count))
            .build();
    ByteString digest = RequestDigest.ofTexts("data_partitions", Integer.toString(count));
    return system.change(context, want, digest);
  }

  long wantPartitionIn(WriteContext context, int partition, String pool, int replicas) {
    WantPartitionIn wanted =
        WantPartitionIn.newBuilder()
            .setPartition(partition)
            .setPool(NodePool.stored(pool))
            .setReplicas(replicas)
            .build();
    Catalog now = cluster.catalogs().refresh();
    PartitionHomes.require(now.cluster(), now.partitions(), wanted);
    // A first placement is logged even if nothing moves: it keeps the partition off the data nodes.
    boolean wantedAlready =
        PartitionHomes.of(now.cluster(), partition)
            .map(OwnPartition::getWanted)
            .filter(wanted::equals)
            .isPresent();
    if (wantedAlready) {
      return now.stamp();
    }
    ByteString digest =
        RequestDigest.ofTexts(
            "partition_in", Integer.toString(partition), pool, Integer.toString(replicas));
    Operation want = Operation.newBuilder().setWantPartitionIn(wanted).build();
    return system.change(context, want, digest);
  }

  long wantShardIn(WriteContext context, String name, int shard, int partition) {
    Catalog now = afterSpreading(context, name, shard);
    CollectionState collection = now.requireCollection(name);
    ShardPlacement placed = now.requireShard(collection.getId(), shard);
    ShardHomes.require(now.cluster(), now.partitions(), placed, partition);
    var wanted =
        WantShardIn.newBuilder()
            .setCollectionId(collection.getId())
            .setShard(shard)
            .setPartition(partition);
    // During an upgrade a child moves with its whole family, as it does in the earlier release.
    if (now.featureLevel() >= FeatureLevels.GROWTH
        || (placed.hasOrigin() && levels.raise(context, FeatureLevels.GROWTH).isEmpty())) {
      wanted.setPlacedBy(PlacedBy.HAND);
    }
    if (ShardFamilies.want(now, wanted.build()).equals(collection)) {
      return now.stamp();
    }
    Operation want = Operation.newBuilder().setWantShardIn(wanted).build();
    ByteString digest =
        RequestDigest.ofTexts(
            "shard_in", name, Integer.toString(shard), Integer.toString(partition));
    return system.change(context, want, digest);
  }

  /**
   * The controller's own move of the shard would be a conflict, so it gets half of the time to end.
   */
  private Catalog afterSpreading(WriteContext context, String name, int shard) {
    var patience = new Deadline(System.nanoTime() + context.deadline().remainingNanos() / 2);
    for (int attempt = 1; ; attempt++) {
      Catalog now = cluster.catalogs().refresh();
      CollectionState collection = now.requireCollection(name);
      if (patience.passed()
          || ShardFamilies.family(collection, now.requireShard(collection.getId(), shard))
              .noneMatch(one -> ShardHomes.isMoving(one) && !ShardFamilies.isPlacedByHand(one))) {
        return now;
      }
      MovedRetry.pause(attempt);
    }
  }
}
