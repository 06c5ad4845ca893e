package io.vecraft.journal.catalog;

import io.vecraft.journal.api.RecordHashes;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.HashRange;
import io.vecraft.proto.journal.ShardPlacement;

/**
 * Where a record lives: a shard is a range of {@link RecordHashes}. The root shards divide all
 * hashes evenly, and the children of a shard divide its range ({@link ShardSplits}).
 */
public final class ShardHash {
  private ShardHash() {}

  /** The shard that serves a record, by the id under which it is stored. */
  public static int shardOf(CollectionState collection, String storedId) {
    return serving(collection, hash(collection, storedId));
  }

  /** The shard that serves a tenant, or an id without tenancy. */
  public static int shardOfKey(CollectionState collection, String key) {
    return serving(collection, RecordHashes.ofKey(key));
  }

  /** The shard that serves a record, which says where the record is written. */
  public static ShardPlacement placementOf(CollectionState collection, String storedId) {
    return collection.getPlacements(shardOf(collection, storedId));
  }

  /** The shard that serves the first of some hashes. */
  public static ShardPlacement placementOf(CollectionState collection, HashRange hashes) {
    return collection.getPlacements(serving(collection, hashes.getFrom()));
  }

  /** The same among shards that were never split: 0 to {@code shards - 1}. */
  public static int shardOf(String key, int shards) {
    return root(RecordHashes.ofKey(key), shards);
  }

  /** The shard that the journal has the writes of a record under. */
  public static int rootOf(CollectionState collection, String storedId) {
    return root(hash(collection, storedId), ShardSplits.rootCount(collection.getDefinition()));
  }

  /** As {@link #shardOf}, but a child counts from the beginning of its split. */
  public static int youngestOf(CollectionState collection, String storedId) {
    long hash = hash(collection, storedId);
    int shard = serving(collection, hash);
    return ShardSplits.hasChildren(collection) ? child(collection, shard, hash) : shard;
  }

  /** The hashes of a shard. */
  public static HashRange range(CollectionState collection, ShardPlacement shard) {
    if (shard.hasOrigin()) {
      return shard.getOrigin().getHashes();
    }
    int roots = ShardSplits.rootCount(collection.getDefinition());
    return HashRange.newBuilder()
        .setFrom(Math.ceilDiv(shard.getShard() * RecordHashes.COUNT, roots))
        .setTo(Math.ceilDiv((shard.getShard() + 1) * RecordHashes.COUNT, roots))
        .build();
  }

  private static long hash(CollectionState collection, String storedId) {
    return RecordHashes.of(collection.getDefinition().getTenancy(), storedId);
  }

  private static int root(long hash, int roots) {
    return (int) ((hash * roots) >>> 32);
  }

  private static int serving(CollectionState collection, long hash) {
    int shard = root(hash, ShardSplits.rootCount(collection.getDefinition()));
    while (collection.getSplitStamp() != 0
        && ShardSplits.isRetired(collection.getPlacements(shard))) {
      shard = child(collection, shard, hash);
    }
    return shard;
  }

  /** The child that has a hash of the shard; the shard itself if it has no children. */
  private static int child(CollectionState collection, int shard, long hash) {
    for (int child : collection.getPlacements(shard).getChildrenList()) {
      if (hash < collection.getPlacements(child).getOrigin().getHashes().getTo()) {
        return child;
      }
    }
    return shard;
  }
}
