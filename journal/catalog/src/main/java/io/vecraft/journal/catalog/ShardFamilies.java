package io.vecraft.journal.catalog;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PlacedBy;
import io.vecraft.proto.journal.ShardHome;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.WantShardIn;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which shards of a tree of splits take part in a move ({@link ShardHomes}). Pure.
 *
 * <p>DATA partitions fence and deduplicate a write by its <em>head</em>. That is its root, until a
 * child moves without its parent. The child is then <em>detached</em>: it is the head of itself and
 * its descendants for good. Its former head stays where it is, at the next epoch.
 *
 * <p>Invariants: shards with one head have the same epoch and homes. The hashes of a head only
 * become fewer, so what it remembers of a request also holds for a child that is detached later. A
 * shard does not begin to move while a descendant is moving.
 */
public final class ShardFamilies {
  private ShardFamilies() {}

  public static int head(ShardPlacement shard) {
    return head(ShardSplits.root(shard), shard.getDetachedShard());
  }

  /** The head of a write; of another operation of a DATA partition, the shard that it names. */
  public static int head(Operation operation) {
    return head(operation.getShard(), operation.getDetachedShard());
  }

  /** The head that a shard had in one of its homes. */
  public static int head(ShardPlacement shard, ShardHome home) {
    return head(ShardSplits.root(shard), home.getDetachedShard());
  }

  private static int head(int root, int detached) {
    return detached == 0 ? root : detached;
  }

  public static boolean isHead(ShardPlacement shard) {
    return head(shard) == shard.getShard();
  }

  /** The shards that the DATA partitions know, also retired ones. */
  public static List<ShardPlacement> heads(CollectionState collection) {
    return collection.getPlacementsList().stream().filter(ShardFamilies::isHead).toList();
  }

  /** A shard and all its descendants. */
  public static Stream<ShardPlacement> family(CollectionState collection, ShardPlacement shard) {
    return Stream.concat(
        Stream.of(shard),
        ShardSplits.children(collection, shard).stream()
            .flatMap(child -> family(collection, child)));
  }

  /**
   * Whether a descendant was detached, so that the shard's partition no longer has all its writes.
   */
  public static boolean isDivided(CollectionState collection, ShardPlacement shard) {
    return family(collection, shard).anyMatch(other -> head(other) != head(shard));
  }

  /** Whether it is moving, and not merely with its parent. */
  public static boolean leadsMove(CollectionState collection, ShardPlacement shard) {
    return ShardHomes.isMoving(shard) && mover(collection, shard).getShard() == shard.getShard();
  }

  private static ShardPlacement mover(CollectionState collection, ShardPlacement shard) {
    ShardPlacement parent = collection.getPlacements(shard.getOrigin().getParent());
    return !isHead(shard) && ShardHomes.isMoving(parent) ? mover(collection, parent) : shard;
  }

  /** Earlier releases move shards only on request, and do not record that. */
  public static boolean isPlacedByHand(ShardPlacement shard) {
    return shard.getPlacedBy() == PlacedBy.HAND
        || (shard.getPlacedBy() != PlacedBy.CONTROLLER
            && (shard.getEarlierCount() > 0 || ShardHomes.isMoving(shard)));
  }

  /**
   * The collection in which a shard and its descendants are wanted in a partition.
   *
   * @throws VecraftException as {@link ShardHomes#require}; {@code conflict} while a descendant is
   *     moving, and if the controller wants a shard that was placed by hand
   */
  public static CollectionState want(Catalog catalog, WantShardIn change) {
    ShardPlacement top = catalog.requireShard(change.getCollectionId(), change.getShard());
    CollectionState collection = catalog.collection(change.getCollectionId()).orElseThrow();
    if (change.getPlacedBy() == PlacedBy.PLACED_BY_UNSPECIFIED) {
      top = collection.getPlacements(ShardSplits.root(top));
    } else if (ShardSplits.isBuilding(top)) {
      // The parent still serves its records.
      top = collection.getPlacements(top.getOrigin().getParent());
    }
    List<ShardPlacement> family = family(collection, top).toList();
    Optional<ShardPlacement> moving = family.stream().filter(ShardHomes::isMoving).findFirst();
    CollectionState.Builder changed = collection.toBuilder();
    for (ShardPlacement shard : family) {
      ShardPlacement wanted =
          ShardHomes.want(catalog.cluster(), catalog.partitions(), shard, change);
      if (moving.isPresent() && wanted.getMovingTo() != shard.getMovingTo()) {
        throw conflict(
            "shard %d is moving to partition %d"
                .formatted(moving.get().getShard(), moving.get().getMovingTo()));
      }
      if (change.getPlacedBy() == PlacedBy.CONTROLLER && isPlacedByHand(shard)) {
        throw conflict("shard %d was placed by hand".formatted(shard.getShard()));
      }
      changed.setPlacements(
          shard.getShard(), wanted.toBuilder().setPlacedByValue(change.getPlacedByValue()));
    }
    return changed.build();
  }

  private static VecraftException conflict(String message) {
    return new VecraftException(ErrorCode.CONFLICT, message, "partition");
  }

  /** The collection after a later step of a shard's move. The first one detaches a child. */
  static CollectionState moved(
      CollectionState collection, ShardPlacement named, UnaryOperator<ShardPlacement> step) {
    ShardPlacement mover = mover(collection, named);
    Set<Integer> family =
        family(collection, mover).map(ShardPlacement::getShard).collect(Collectors.toSet());
    CollectionState.Builder changed = collection.toBuilder();
    for (ShardPlacement shard : collection.getPlacementsList()) {
      if (head(shard) != head(mover)) {
        continue;
      }
      changed.setPlacements(
          shard.getShard(),
          family.contains(shard.getShard())
              ? step.apply(shard).toBuilder()
                  .setDetachedShard(mover.hasOrigin() ? mover.getShard() : 0)
              : shard.toBuilder().setEpoch(shard.getEpoch() + 1));
    }
    return changed.build();
  }
}
