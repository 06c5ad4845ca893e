package io.vecraft.storage.replay;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.NeededShards;
import io.vecraft.proto.journal.NeededTransactions;
import io.vecraft.proto.journal.ShardKey;
import io.vecraft.proto.journal.ShardPart;
import io.vecraft.storage.read.ShardId;
import java.util.List;
import java.util.Set;

/**
 * The writes that the shards of a merge need from the journal. These include all writes of
 * collections that are not merged yet, because their shards may still be opened here.
 */
final class NeededWrites {
  private NeededWrites() {}

  static NeededShards ofData(
      Set<ShardId> roots, List<MergeTarget.Child> children, Catalog catalog) {
    var needed = NeededShards.newBuilder().setCollectionsFrom(catalog.nextId());
    for (ShardId shard : roots) {
      needed.addShardsBuilder().setCollectionId(shard.collectionId()).setShard(shard.shard());
    }
    for (MergeTarget.Child child : children) {
      if (child.state().siblings().isPresent()) {
        needed.addShards(child.part().getRoot());
      } else {
        needed.addParts(child.part());
      }
    }
    return needed.build();
  }

  /** The same writes by their hashes, which alone decide the shard in TRANSACTION. */
  static NeededTransactions ofTransactions(NeededShards shards, Catalog catalog) {
    var needed = NeededTransactions.newBuilder().setCollectionsFrom(shards.getCollectionsFrom());
    for (ShardKey root : shards.getShardsList()) {
      catalog
          .collection(root.getCollectionId())
          .ifPresent(collection ->
              needed
                  .addRangesBuilder()
                  .setCollectionId(collection.getId())
                  .setTenancy(collection.getDefinition().getTenancy())
                  .setHashes(
                      ShardHash.range(collection, collection.getPlacements(root.getShard()))));
    }
    for (ShardPart part : shards.getPartsList()) {
      needed
          .addRangesBuilder()
          .setCollectionId(part.getRoot().getCollectionId())
          .setTenancy(part.getTenancy())
          .setHashes(part.getHashes());
    }
    return needed.build();
  }
}
