package io.vecraft.control.plan;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.PartitionHomes;
import io.vecraft.journal.catalog.ShardFamilies;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.OwnPartition;
import io.vecraft.proto.journal.PlacedBy;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.WantPartitionIn;
import io.vecraft.proto.journal.WantShardIn;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Which child of a split moves to another DATA partition next. A pure function.
 *
 * <p>A child leaves a partition that has two more shards of its collection than another one with
 * the same pool and number of replicas. Other collections only decide between equal targets, so
 * creating or dropping one moves nothing.
 *
 * <p>Invariants: one shard moves at a time, and none that was placed by hand. Each move makes its
 * collection more even, so the moves end.
 */
public final class SpreadPlan {
  private SpreadPlan() {}

  public static Optional<WantShardIn> next(Catalog catalog, Collection<ObservedNode> nodes) {
    List<ShardPlacement> all =
        catalog.collections().stream().flatMap(c -> ShardSplits.serving(c).stream()).toList();
    if (all.stream().anyMatch(ShardHomes::isMoving)) {
      return Optional.empty();
    }
    Multiset<Integer> load = byPartition(all);
    return catalog.collections().stream()
        .filter(c -> ShardSplits.hasChildren(c) && !hasRetiredReplica(c, nodes))
        .flatMap(c -> next(catalog, c, load).stream())
        .findFirst();
  }

  /** A detachment would end it, and with it the reads and backups that it stays for. */
  private static boolean hasRetiredReplica(
      CollectionState collection, Collection<ObservedNode> nodes) {
    return collection.getPlacementsList().stream()
        .filter(ShardSplits::isRetired)
        .map(shard -> new PlacedShard(collection.getId(), shard.getShard()))
        .anyMatch(id -> nodes.stream().anyMatch(node -> node.replica(id).isPresent()));
  }

  private static Optional<WantShardIn> next(
      Catalog catalog, CollectionState collection, Multiset<Integer> load) {
    List<ShardPlacement> serving = ShardSplits.serving(collection);
    Multiset<Integer> own = byPartition(serving);
    List<ShardPlacement> movable =
        serving.stream()
            .filter(shard -> shard.hasOrigin() && !ShardFamilies.isPlacedByHand(shard))
            .filter(shard -> shard.getEarlierCount() < ShardHomes.EARLIER_MAX)
            .sorted(
                Comparator.comparingInt((ShardPlacement shard) -> -own.count(shard.getPartition()))
                    .thenComparingInt(ShardPlacement::getEarlierCount))
            .toList();
    for (ShardPlacement shard : movable) {
      Place place = Place.of(catalog, shard.getPartition());
      int to =
          catalog.partitions().data().stream()
              .filter(partition -> Place.of(catalog, partition).equals(place))
              .min(Comparator.<Integer>comparingInt(own::count).thenComparingInt(load::count))
              .orElseThrow();
      if (own.count(shard.getPartition()) - own.count(to) >= 2) {
        return Optional.of(
            WantShardIn.newBuilder()
                .setCollectionId(collection.getId())
                .setShard(shard.getShard())
                .setPartition(to)
                .setPlacedBy(PlacedBy.CONTROLLER)
                .build());
      }
    }
    return Optional.empty();
  }

  private static Multiset<Integer> byPartition(List<ShardPlacement> shards) {
    return HashMultiset.create(Lists.transform(shards, ShardPlacement::getPartition));
  }

  /** Where a partition is wanted. */
  private record Place(String pool, int replicas) {
    static Place of(Catalog catalog, int partition) {
      WantPartitionIn wanted =
          PartitionHomes.of(catalog.cluster(), partition)
              .orElse(OwnPartition.getDefaultInstance())
              .getWanted();
      return new Place(wanted.getPool(), wanted.getReplicas());
    }
  }
}
