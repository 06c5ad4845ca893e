package io.vecraft.storage.node;

import io.vecraft.index.vector.LayoutSteps;
import io.vecraft.index.vector.VectorIndexConfig;
import io.vecraft.storage.node.budget.MemoryBudget;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * What the replicas of a node take and what it has for them, for placement. Memory is by formula
 * and in the smallest layout that a replica may take, so a shard has one size on every node and
 * across restarts.
 */
public record NodeSizes(Map<ShardId, Size> replicas, Size capacity) {

  /** In bytes. */
  public record Size(long memory, long disk) {}

  static NodeSizes of(Collection<ShardReplica> replicas, List<ResourceUse> uses) {
    Map<ShardId, Size> sizes = new HashMap<>();
    for (ShardReplica replica : replicas) {
      replica
          .measure(state -> new Size(memory(state), replica.files().bytes()))
          .ifPresent(size -> sizes.put(replica.shard(), size));
    }
    long stored = sizes.values().stream().mapToLong(Size::disk).sum();
    long disk =
        uses.stream()
            .filter(use -> use.resource() == Resource.DISK)
            .mapToLong(use -> Math.max(1, stored + use.limit() - use.used()))
            .findFirst()
            .orElse(Long.MAX_VALUE);
    return new NodeSizes(sizes, new Size(MemoryBudget.byFormula(uses), disk));
  }

  /**
   * The fuller of memory and disk with these of its replicas, in percent.
   *
   * @param expected bytes of shards that are yet to be downloaded
   */
  int percentFull(Predicate<ShardId> counted, long expected) {
    long memory = 0;
    long disk = expected;
    for (Map.Entry<ShardId, Size> replica : replicas.entrySet()) {
      if (counted.test(replica.getKey())) {
        memory += replica.getValue().memory();
        disk += replica.getValue().disk();
      }
    }
    double ofMemory = (double) memory / Math.max(1, capacity.memory());
    double ofDisk = (double) disk / capacity.disk();
    return (int) Math.round(100 * Math.max(ofMemory, ofDisk));
  }

  private static long memory(ShardState state) {
    return state.bytesWithoutVectors()
        + state.graphs().stream().mapToLong(g -> state.bytesOf(g).applyAsLong(smallest(g))).sum();
  }

  private static VectorIndexConfig smallest(ShardVectors vectors) {
    VectorIndexConfig present = vectors.config();
    return vectors.isAutomatic() ? LayoutSteps.of(present, vectors.size()).getLast() : present;
  }
}
