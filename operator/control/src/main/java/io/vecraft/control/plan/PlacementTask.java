package io.vecraft.control.plan;

import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * What is to be placed in one pool.
 *
 * @param wanted how many replicas each shard is to have, at least 1
 * @param sizes of one replica of each shard, as far as they are known
 * @param nodes the nodes that replicas can be on
 * @param current where replicas are; those of shards that are not wanted, and those on other nodes,
 *     are left out
 * @param held wanted shards that stay where they are and count as load only
 */
record PlacementTask(
    Map<PlacedShard, Integer> wanted,
    Map<PlacedShard, Bytes> sizes,
    Collection<PlacementNode> nodes,
    Map<PlacedShard, Set<String>> current,
    Set<PlacedShard> held) {

  /** The loads before anything changes. */
  NodeLoads loads() {
    var loads = new NodeLoads(nodes, sizes);
    current.forEach((shard, at) -> at.forEach(node -> loads.add(node, shard)));
    return loads;
  }
}
