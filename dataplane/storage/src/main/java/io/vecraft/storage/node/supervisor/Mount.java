package io.vecraft.storage.node.supervisor;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.node.feed.ReplicaGroup;
import io.vecraft.storage.node.fetch.ShardOpener.Opened;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.shard.format.ShardShape;
import java.util.Optional;

/**
 * A state that is ready to be offered to its {@link Slot}, and the group that is to feed it.
 *
 * @param collection as the state is defined
 * @param goal the state answers no reads before it has reached this stamp
 * @param damage that was met while it was defined
 */
record Mount(
    Opened opened,
    ReplicaGroup group,
    CollectionState collection,
    long goal,
    Optional<String> damage) {

  /** Gives the state the newest definition that is known. That may index all its records. */
  static Mount of(Opened opened, ReplicaGroup group, Optional<ShardReplica> replica, long goal) {
    long first = Math.max(goal, opened.state().compacted().stamp());
    CollectionState known = group.withEarlierChanges(opened.collection());
    CollectionState collection =
        replica
            .map(ShardReplica::collection)
            .filter(own -> own.getSchemaStamp() > known.getSchemaStamp())
            .orElse(known);
    try {
      opened.state().define(ShardShape.of(collection.getDefinition()));
      return new Mount(opened, group, collection, first, Optional.empty());
    } catch (DamagedBlockException e) {
      return new Mount(
          opened, group, collection, first, Optional.of(String.valueOf(e.getMessage())));
    }
  }
}
