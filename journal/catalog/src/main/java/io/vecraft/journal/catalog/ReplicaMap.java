package io.vecraft.journal.catalog;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.PlaceReplicas;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ShardPlacement;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Which storage nodes have a replica of a shard, and the stages of a replica. Pure.
 *
 * <p>A shard without a map is on every storage node, as in a cluster without a controller and in a
 * single process. A map is removed only when its shard is retired, which is then on no node.
 *
 * <p>Invariants: one replica on a node; at least one serves, according to the map: the controller
 * checks that it has caught up. A replica of any stage may be removed; {@link #mayBecome} lists the
 * other changes.
 */
public final class ReplicaMap {
  /** Most replicas of a shard. */
  public static final int MAX_REPLICAS = 100;

  private ReplicaMap() {}

  /** Whether the node has a replica of the shard, of any stage. */
  public static boolean has(ShardPlacement shard, String node) {
    return isEverywhere(shard) || find(shard, node).isPresent();
  }

  /** Whether it has no map yet. */
  public static boolean isEverywhere(ShardPlacement shard) {
    return shard.getReplicasCount() == 0 && !ShardSplits.isRetired(shard);
  }

  /**
   * Whether reads may go to the node's replica once its frontier is where {@link #servesFrom} says.
   */
  public static boolean serves(ShardPlacement shard, String node) {
    return isEverywhere(shard) || find(shard, node).map(ReplicaMap::serves).orElse(false);
  }

  /** Whether reads go to a replica of that stage. */
  public static boolean serves(ReplicaPlacement replica) {
    return replica.getStage() == ReplicaStage.SERVING || replica.getStage() == ReplicaStage.LEAVING;
  }

  /**
   * The frontier that the node's replica must have before it is read from: a client that has learnt
   * that all replicas have a write must not read from one that lacks it. 0 where there is no such
   * bound.
   */
  public static long servesFrom(ShardPlacement shard, String node) {
    return find(shard, node).map(ReplicaPlacement::getSinceStamp).orElse(0L);
  }

  /** The node's replica in the map. */
  public static Optional<ReplicaPlacement> find(ShardPlacement shard, String node) {
    for (ReplicaPlacement replica : shard.getReplicasList()) {
      if (replica.getNode().equals(node)) {
        return Optional.of(replica);
      }
    }
    return Optional.empty();
  }

  /**
   * The shard after a change of its map.
   *
   * @param stamp of the change
   * @throws VecraftException {@code moved} when the change is of another version of the map, {@code
   *     invalid_argument} for a change that {@link #mayBecome} does not allow
   */
  static ShardPlacement change(ShardPlacement shard, PlaceReplicas change, long stamp) {
    if (shard.getMapVersion() != change.getExpectedVersion() || ShardSplits.isRetired(shard)) {
      throw new VecraftException(
          ErrorCode.MOVED,
          "the replicas of shard %d of collection %d are at version %d, not %d"
              .formatted(
                  change.getShard(),
                  change.getCollectionId(),
                  shard.getMapVersion(),
                  change.getExpectedVersion()));
    }
    if (change.getReplicasCount() > MAX_REPLICAS) {
      throw invalid(
          "a shard has at most " + MAX_REPLICAS + " replicas, not " + change.getReplicasCount());
    }
    var next = new TreeMap<String, ReplicaPlacement>();
    boolean served = false;
    for (ReplicaPlacement wanted : change.getReplicasList()) {
      ReplicaPlacement placed = placed(shard, wanted, stamp);
      served |= placed.getStage() == ReplicaStage.SERVING;
      if (placed.getNode().isEmpty() || next.put(placed.getNode(), placed) != null) {
        throw invalid("node '" + placed.getNode() + "' is named twice or has no name");
      }
    }
    if (!served) {
      throw invalid("no replica would serve");
    }
    return shard.toBuilder()
        .setMapVersion(shard.getMapVersion() + 1)
        .clearReplicas()
        .addAllReplicas(next.values())
        .build();
  }

  /**
   * The stages that may follow another in one change.
   *
   * @param from unspecified for a node without a replica
   * @param first whether the shard had no map
   */
  static boolean mayBecome(ReplicaStage from, ReplicaStage to, boolean first) {
    return switch (from) {
      case REPLICA_STAGE_UNSPECIFIED ->
          to == ReplicaStage.JOINING || (first && to == ReplicaStage.SERVING);
      case JOINING -> to == ReplicaStage.JOINING || to == ReplicaStage.SERVING;
      case SERVING, LEAVING -> to == ReplicaStage.SERVING || to == ReplicaStage.LEAVING;
      // A stage of a later release: all releases have to decide alike.
      case UNRECOGNIZED -> to == ReplicaStage.SERVING;
    };
  }

  private static ReplicaPlacement placed(
      ShardPlacement shard, ReplicaPlacement wanted, long stamp) {
    Optional<ReplicaPlacement> before = find(shard, wanted.getNode());
    ReplicaStage from =
        before.map(ReplicaPlacement::getStage).orElse(ReplicaStage.REPLICA_STAGE_UNSPECIFIED);
    ReplicaStage to = wanted.getStage();
    boolean first = shard.getReplicasCount() == 0;
    if (!mayBecome(from, to, first)) {
      throw invalid(
          "the replica on %s cannot be %s after %s".formatted(wanted.getNode(), to, from));
    }
    if (before.isPresent() && from == to) {
      return before.get();
    }
    // A replica that leaves has served all the time.
    boolean served = before.isPresent() && serves(before.get()) && to != ReplicaStage.JOINING;
    long since = served || first ? before.map(ReplicaPlacement::getSinceStamp).orElse(0L) : stamp;
    return ReplicaPlacement.newBuilder()
        .setNode(wanted.getNode())
        .setStage(to)
        .setSinceStamp(since)
        .build();
  }

  private static VecraftException invalid(String message) {
    return new VecraftException(ErrorCode.INVALID_ARGUMENT, message, "replicas");
  }
}
