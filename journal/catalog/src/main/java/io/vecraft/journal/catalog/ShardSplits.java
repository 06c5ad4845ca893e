package io.vecraft.journal.catalog;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.BeginSplit;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.HashRange;
import io.vecraft.proto.journal.ShardKey;
import io.vecraft.proto.journal.ShardOrigin;
import io.vecraft.proto.journal.ShardPart;
import io.vecraft.proto.journal.ShardPlacement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The shards of a collection as trees. Pure.
 *
 * <p>The <em>root</em> shards were created with the collection. A split has two steps in SYSTEM. It
 * <em>begins</em>: the parent gets children with the next free numbers, which storage nodes build
 * while the parent serves. It is <em>finished</em>: the children serve, and the parent is
 * <em>retired</em>. No write waits for either step, and a split is never cancelled, so the next
 * controller completes it.
 *
 * <p>Invariants: the serving shards divide all hashes, and so do the children of a shard its range.
 * A child has the history of its range from before the split too. It is in the partition of its
 * parent until it is detached ({@link ShardFamilies}).
 */
public final class ShardSplits {
  /** The serving shards of a collection. */
  public static final int SHARDS_MAX = 256;

  private ShardSplits() {}

  /** How many shards a collection was created with. */
  public static int rootCount(CollectionDefinition definition) {
    return definition.getRootShards() == 0 ? definition.getShards() : definition.getRootShards();
  }

  /** Whether a split of one of its shards has ever begun. */
  public static boolean hasChildren(CollectionState collection) {
    int count = collection.getPlacementsCount();
    return count > 0 && collection.getPlacements(count - 1).hasOrigin();
  }

  /** Whether it is a child whose parent still serves. */
  public static boolean isBuilding(ShardPlacement shard) {
    return shard.hasOrigin() && shard.getOrigin().getServesFrom() == 0;
  }

  /** Whether it serves while its children are built. */
  public static boolean isSplitting(ShardPlacement shard) {
    return shard.getChildrenCount() > 0 && !isRetired(shard);
  }

  public static boolean isRetired(ShardPlacement shard) {
    return shard.getRetiredStamp() != 0;
  }

  public static int root(ShardPlacement shard) {
    return shard.hasOrigin() ? shard.getOrigin().getRoot() : shard.getShard();
  }

  /** When the split of a shard began; 0 if it has no children. */
  public static long begunStamp(CollectionState collection, ShardPlacement parent) {
    return parent.getChildrenCount() == 0
        ? 0
        : collection.getPlacements(parent.getChildren(0)).getOrigin().getBegunStamp();
  }

  public static List<ShardPlacement> roots(CollectionState collection) {
    return where(collection, shard -> !shard.hasOrigin());
  }

  /** The shards that reads ask, by number. */
  public static List<ShardPlacement> serving(CollectionState collection) {
    return where(collection, shard -> !isRetired(shard) && !isBuilding(shard));
  }

  /** The shards that serve the records of one that serves or is retired. */
  public static List<ShardPlacement> serving(CollectionState collection, ShardPlacement shard) {
    return isRetired(shard)
        ? children(collection, shard).stream()
            .flatMap(child -> serving(collection, child).stream())
            .toList()
        : List.of(shard);
  }

  /** The shards that served at a timestamp, which is not after that of the catalog's log. */
  public static List<ShardPlacement> servingAt(CollectionState collection, long stamp) {
    return where(
        collection,
        shard ->
            !isBuilding(shard)
                && shard.getOrigin().getServesFrom() <= stamp
                && (!isRetired(shard) || shard.getRetiredStamp() > stamp));
  }

  /** The shards that have replicas: those that serve, and those that are built. */
  public static List<ShardPlacement> stored(CollectionState collection) {
    return where(collection, shard -> !isRetired(shard));
  }

  /** The shards that will serve when all splits are finished. */
  public static List<ShardPlacement> youngest(CollectionState collection) {
    return where(collection, shard -> shard.getChildrenCount() == 0);
  }

  public static List<ShardPlacement> children(CollectionState collection, ShardPlacement parent) {
    return parent.getChildrenList().stream().map(collection::getPlacements).toList();
  }

  private static List<ShardPlacement> where(
      CollectionState collection, Predicate<ShardPlacement> wanted) {
    return hasChildren(collection)
        ? collection.getPlacementsList().stream().filter(wanted).toList()
        : collection.getPlacementsList();
  }

  /** Which writes of its root belong to a child; empty for a root. */
  public static Optional<ShardPart> part(CollectionState collection, ShardPlacement shard) {
    if (!shard.hasOrigin()) {
      return Optional.empty();
    }
    return Optional.of(
        ShardPart.newBuilder()
            .setRoot(
                ShardKey.newBuilder().setCollectionId(collection.getId()).setShard(root(shard)))
            .setTenancy(collection.getDefinition().getTenancy())
            .setHashes(shard.getOrigin().getHashes())
            .build());
  }

  /** Whether a shard begins with the first hash of another, or is that one. */
  public static boolean leads(CollectionState collection, ShardPlacement shard, int ancestor) {
    return ShardHash.range(collection, shard).getFrom()
        == ShardHash.range(collection, collection.getPlacements(ancestor)).getFrom();
  }

  /** The collection with the children of a shard. */
  static CollectionState begin(
      CollectionState collection, ShardPlacement parent, BeginSplit split, long stamp) {
    if (isBuilding(parent)
        || parent.getChildrenCount() > 0
        || split.getFirstChild() != collection.getPlacementsCount()) {
      throw new VecraftException(
          ErrorCode.MOVED,
          "the shards of collection %d have changed".formatted(collection.getId()));
    }
    if (youngest(collection).size() + split.getCutsCount() > SHARDS_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED, "a collection has at most " + SHARDS_MAX + " shards", "cuts");
    }
    CollectionState.Builder changed = collection.toBuilder();
    for (HashRange hashes : divide(ShardHash.range(collection, parent), split.getCutsList())) {
      int number = changed.getPlacementsCount();
      changed.getPlacementsBuilder(parent.getShard()).addChildren(number);
      var origin =
          ShardOrigin.newBuilder()
              .setRoot(root(parent))
              .setParent(parent.getShard())
              .setHashes(hashes)
              .setBegunStamp(stamp);
      changed.addPlacements(
          inHomeOf(parent, ShardPlacement.newBuilder().setShard(number).setOrigin(origin)));
    }
    return changed.build();
  }

  private static List<HashRange> divide(HashRange whole, List<Integer> cuts) {
    var ranges = new ArrayList<HashRange>();
    long from = whole.getFrom();
    for (int i = 0; i <= cuts.size(); i++) {
      long to = i == cuts.size() ? whole.getTo() : Integer.toUnsignedLong(cuts.get(i));
      if (cuts.isEmpty() || to <= from) {
        throw new VecraftException(
            ErrorCode.INVALID_ARGUMENT, "the cuts must ascend within the shard's hashes", "cuts");
      }
      ranges.add(HashRange.newBuilder().setFrom(from).setTo(to).build());
      from = to;
    }
    return ranges;
  }

  /** The collection in which the children of a shard serve. */
  static CollectionState finish(CollectionState collection, ShardPlacement parent, long stamp) {
    if (!isSplitting(parent)) {
      throw new VecraftException(
          ErrorCode.MOVED, "shard %d is not being split".formatted(parent.getShard()));
    }
    CollectionState.Builder changed = collection.toBuilder().setSplitStamp(stamp);
    changed
        .getPlacementsBuilder(parent.getShard())
        .setRetiredStamp(stamp)
        .setMapVersion(parent.getMapVersion() + 1)
        .clearReplicas();
    for (int child : parent.getChildrenList()) {
      changed.getPlacementsBuilder(child).getOriginBuilder().setServesFrom(stamp);
    }
    return changed.build();
  }

  private static ShardPlacement.Builder inHomeOf(
      ShardPlacement other, ShardPlacement.Builder shard) {
    return shard
        .setEpoch(other.getEpoch())
        .setPartition(other.getPartition())
        .setSinceStamp(other.getSinceStamp())
        .setFromOffset(other.getFromOffset())
        .setMovingTo(other.getMovingTo())
        .setDetachedShard(other.getDetachedShard())
        .setPlacedBy(other.getPlacedBy())
        .addAllEarlier(other.getEarlierList());
  }
}
