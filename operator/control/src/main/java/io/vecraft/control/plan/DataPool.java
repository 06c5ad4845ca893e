package io.vecraft.control.plan;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.catalog.PartitionHomes;
import io.vecraft.proto.journal.NodeRegistration;
import io.vecraft.proto.journal.WantPartitionIn;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The pool of the data nodes: journal nodes outside the clock group that share the DATA partitions.
 * Pure.
 */
public record DataPool(String name) {
  /** Refuses a name that it cannot have. */
  public static void requireName(String name) {
    if (!NodePool.isName(name)) {
      throw new IllegalArgumentException("--data-pool " + NodePool.mustBeName(name));
    }
    if (name.equals(NodePool.SHARED)) {
      throw new IllegalArgumentException(
          "--data-pool cannot be '" + name + "', the pool of the clock group");
    }
  }

  /** Its nodes that stay; 0 while they are too few for the replicas of a partition. */
  public int usableNodes(List<NodeRegistration> registered, Set<String> leaving) {
    long nodes =
        registered.stream()
            .filter(node -> NodePool.of(node).equals(name) && !leaving.contains(node.getName()))
            .count();
    return nodes < PartitionHomes.REPLICAS_DEFAULT ? 0 : (int) nodes;
  }

  /**
   * The requests with which a controller places here each open DATA partition that was never
   * placed.
   */
  public List<WantPartitionIn> placements(Catalog catalog, long controlEpoch) {
    return unplaced(catalog)
        .map(partition ->
            WantPartitionIn.newBuilder()
                .setPartition(partition)
                .setPool(name)
                .setReplicas(PartitionHomes.REPLICAS_DEFAULT)
                .setControlEpoch(controlEpoch)
                .build())
        .toList();
  }

  /**
   * Whether no partition is still to come. Only then is it evened out: new partitions fill new
   * nodes without a copy of any data.
   */
  public boolean hasItsPartitions(
      Catalog catalog, List<NodeRegistration> registered, Set<String> leaving) {
    int wanted = PartitionCount.atLeast(0, 0, usableNodes(registered, leaving));
    return catalog.partitions().dataPartitions() >= wanted && unplaced(catalog).findAny().isEmpty();
  }

  private static Stream<Integer> unplaced(Catalog catalog) {
    return catalog.partitions().data().stream()
        .filter(partition -> PartitionHomes.of(catalog.cluster(), partition).isEmpty());
  }
}
