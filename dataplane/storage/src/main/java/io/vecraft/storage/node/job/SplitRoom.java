package io.vecraft.storage.node.job;

import io.vecraft.storage.node.budget.MemoryBudget;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardState;

/** What the free memory of a node allows a split. Its children are taken to be equally large. */
final class SplitRoom {
  /** An import adds up to an eighth to the parent, and as much to the children. */
  private static final double WITH_IMPORT = 1.25;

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
   * Whether all children fit beside the parent in its layout. If not, the node would step the first
   * child down right after its codes were written.
   */
  boolean holdsAllChildren() {
    return hasRoom((long) (WITH_IMPORT * children * bytesOfChild) + bytesOfBuild);
  }

  private boolean hasRoom(long bytes) {
    return MemoryBudget.hasRoom(config.resources().get(), bytes);
  }
}
