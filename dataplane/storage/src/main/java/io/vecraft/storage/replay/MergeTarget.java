package io.vecraft.storage.replay;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardPart;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.state.ShardState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a merge of partitions writes to. Called by one thread at a time. */
public interface MergeTarget {

  /** The state of a root shard that this merge feeds; empty when it has no replica here. */
  Optional<ShardState> shard(ShardId shard);

  /**
   * The shards that it feeds and that come from splits, perhaps from ones that are not merged yet.
   */
  default List<Child> children() {
    return List.of();
  }

  /** A shard that gets a part of the writes of its root. */
  record Child(ShardState state, ShardPart part) {
    ShardId root() {
      return new ShardId(part.getRoot().getCollectionId(), part.getRoot().getShard());
    }
  }

  /**
   * The catalog has changed at this place of the order: shards are made, take another definition
   * into use, come to another DATA partition, or go. The frontier is still below it.
   *
   * @param catalog whose stamp is that place
   * @param next where a merge would go on that has applied all up to here; of its DATA partition
   *     only if it merges the same
   */
  void merged(Catalog catalog, PartitionMerge.Offsets next);

  /**
   * A DATA record has come and will be applied later: a hint to do ahead what does not depend on
   * the order. What is returned is handed to {@link ShardState#apply} with the record: an ordinal
   * of a vector stored already for each operation, or -1.
   */
  default int[] prepare(Record record) {
    return NOTHING;
  }

  /**
   * A stored block of a shard turned out to be damaged while a record was applied. The shard must
   * not be given to the merge again.
   */
  default void damaged(ShardState shard, DamagedBlockException damage) {
    throw damage;
  }

  /**
   * Whether it has no shard, and gets none from the SYSTEM records up to a stamp. The records of
   * DATA and TRANSACTION are then passed over without being read.
   */
  default boolean isIdleUpTo(long systemStamp) {
    return false;
  }

  /**
   * The root shards that it feeds; empty to get the writes of all. A further shard of a collection
   * that is merged already may then be fed only once it has reached {@link
   * PartitionMerge#continuesAfter}.
   */
  default Optional<Set<ShardId>> onlyShards() {
    return Optional.empty();
  }

  /** Nothing was prepared. */
  int[] NOTHING = new int[0];
}
