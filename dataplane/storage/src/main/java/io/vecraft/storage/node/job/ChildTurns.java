package io.vecraft.storage.node.job;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.StorageNodeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Which node builds a child of a split: one of those that get it and have its parent, in turns by
 * the child's number. The others copy the result. They build it after all if that node is not
 * connected or takes too long, so nothing depends on it. For one thread.
 */
final class ChildTurns {
  private static final long PATIENCE_MILLIS = 5_000;

  /** About three times what a core needs to link a vector. */
  private static final long PATIENCE_MILLIS_PER_RECORD = 1;

  private final String node;
  private final Supplier<List<? extends StorageNodeView>> others;

  /** By parent. */
  private final Map<ShardId, Deadline> patience = new HashMap<>();

  ChildTurns(String node, Supplier<List<? extends StorageNodeView>> others) {
    this.node = node;
    this.others = others;
  }

  /** Whether this node leaves a child to another one for now. */
  boolean leaves(ShardId parentId, ShardPlacement parent, ShardPlacement child) {
    List<String> able =
        child.getReplicasList().stream()
            .map(ReplicaPlacement::getNode)
            .filter(name -> ReplicaMap.serves(parent, name))
            .sorted()
            .toList();
    if (able.isEmpty()) {
      return false;
    }
    String builder = able.get(child.getShard() % able.size());
    Optional<ShardReader> theirs =
        others.get().stream()
            .filter(other -> other.name().equals(builder) && !builder.equals(node))
            .flatMap(other -> other.reader(parentId).stream())
            .findFirst();
    try {
      return theirs.isPresent()
          && !patience.computeIfAbsent(parentId, _ -> patienceWith(theirs.get())).passed();
    } catch (VecraftException e) {
      return false;
    }
  }

  private static Deadline patienceWith(ShardReader parent) {
    return Deadline.afterMillis(
        PATIENCE_MILLIS + PATIENCE_MILLIS_PER_RECORD * parent.stats().records());
  }

  /** This node has all its children of a shard. */
  void forget(ShardId parentId) {
    patience.remove(parentId);
  }
}
