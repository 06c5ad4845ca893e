package io.vecraft.coordinator.append;

import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardFamilies;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Shards of operations. */
public final class ShardIds {
  public static final Comparator<ShardId> ORDER =
      Comparator.comparingLong(ShardId::collectionId).thenComparingInt(ShardId::shard);

  private ShardIds() {}

  /** The numbers of the shards that the partitions of a collection know. */
  public static List<Integer> heads(CollectionState collection) {
    return ShardFamilies.heads(collection).stream().map(ShardPlacement::getShard).toList();
  }

  /** The one of those that a record is written under. */
  public static int headOf(CollectionState collection, String storedId) {
    return ShardFamilies.head(ShardHash.placementOf(collection, storedId));
  }

  /** A collection with the shards that it has now, as far as this process knows. */
  public static CollectionState newest(ClusterAccess cluster, CollectionState known) {
    return cluster.catalogs().current().collection(known.getId()).orElse(known);
  }

  /** The operations, each write with the shard that serves its record in the place of the root. */
  public static List<Operation> served(ClusterAccess cluster, List<Operation> operations) {
    Catalog catalog = cluster.catalogs().current();
    var served = new ArrayList<Operation>(operations.size());
    long id = -1;
    Optional<CollectionState> split = Optional.empty();
    for (Operation operation : operations) {
      if (operation.getCollectionId() != id) {
        id = operation.getCollectionId();
        split = catalog.collection(id).filter(c -> c.getSplitStamp() != 0);
      }
      served.add(
          split.isPresent() && OperationEffect.writesRecord(operation)
              ? operation.toBuilder()
                  .setShard(ShardHash.shardOf(split.get(), OperationEffect.id(operation)))
                  .build()
              : operation);
    }
    return served;
  }

  /** The shard that an operation names: in the journal a root, else that of {@link #served}. */
  public static ShardId of(Operation operation) {
    return new ShardId(operation.getCollectionId(), operation.getShard());
  }
}
