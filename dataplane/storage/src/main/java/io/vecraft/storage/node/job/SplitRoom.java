package io.vecraft.storage.node.job;

import io.vecraft.storage.node.budget.MemoryBudget;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardState;

/** What the free memory of a node allows a split. Its children are taken to be equally large. */
final class SplitRoom {
  private final StorageConfig config;
  private final int children;
  private final long bytesOfChild;
  private final long bytesOfBuild;

  SplitRoom(StorageConfig config, ShardState parent, Horizon horizon, int children) {
    this.config = config;
    this.children = children;
    this.bytesOfChild = ShardCompaction.bytesOfCopy(parent, horizon) / children;
    this.bytesOfBuild =
        parent.graphs().stream()
            .flatMap(graph -> graph.index().stream())
            .mapToLong(index -> index.builds().scratchBytes(index.size() / children))
            .max()
            .orElse(0);
  }

  /** The memory of a child in the layout of its parent. */
  long bytesOfChild() {
    return bytesOfChild;
  }

  /**
   * How many children to copy at once. They must leave as much memory again, or the node would step
   * the parent down for the sake of speed. Nodes that share the memory hear of a split together.
   */
  int childrenAtOnce() {
    int nodes = config.sharers().get().nodes();
    int count = Math.min(children, Runtime.getRuntime().availableProcessors());
    while (count > 1 && !hasRoom(2L * nodes * (count * bytesOfChild + bytesOfBuild))) {
      count--;
    }
    return count;
  }

  /**
   * Whether the node would keep so many further children in the layout of their parent. If not, it
   * would step a child down right after its codes were written.
   */
  boolean keepsLayoutOf(int count, MemoryBudget budget) {
    long needed = budget.needed() + count * bytesOfChild;
    return !LayoutPlan.stepsDownAt(needed, budget.available(), bytesOfBuild);
  }

  private boolean hasRoom(long bytes) {
    return MemoryBudget.hasRoom(config.resources().get(), bytes);
  }
}
