package io.vecraft.control.plan;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** What one replica of each shard takes. */
final class ShardSizes {
  private ShardSizes() {}

  /** The largest that is reported. A child that is being built counts as its part of the parent. */
  static Map<PlacedShard, Bytes> of(Catalog catalog, Collection<ObservedNode> nodes) {
    Map<PlacedShard, Bytes> sizes = new HashMap<>();
    for (ObservedNode node : nodes) {
      node.replicas().forEach((shard, replica) -> sizes.merge(shard, replica.size(), Bytes::max));
    }
    for (CollectionState collection : catalog.collections()) {
      for (ShardPlacement parent : collection.getPlacementsList()) {
        if (ShardSplits.isSplitting(parent)) {
          Bytes whole =
              sizes.getOrDefault(
                  new PlacedShard(collection.getId(), parent.getShard()), Bytes.UNKNOWN);
          Bytes part = whole.dividedBy(parent.getChildrenCount());
          parent
              .getChildrenList()
              .forEach(child ->
                  sizes.merge(new PlacedShard(collection.getId(), child), part, Bytes::max));
        }
      }
    }
    return sizes;
  }
}
