package io.vecraft.control.plan;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * How full the nodes of a pool are, and how many replicas each has.
 *
 * <p>A shard is <em>large</em> if it takes a hundredth of the smallest node. Small shards are
 * spread by their number, which spreads their searches, and large ones by their bytes. The two are
 * counted apart, so that neither rule undoes the moves of the other.
 *
 * <p>While a node does not report its capacity, as those of older releases do not, every shard is
 * small and every node empty.
 */
final class NodeLoads {
  private static final double LARGE = 0.01;

  /** No replica is moved to a node that it would fill beyond this, only to share the load. */
  private static final double ROOMY = 0.70;

  /** A node that is fuller gives away small shards too. */
  private static final double CROWDED = 0.85;

  /** No replica goes to a node that it would fill beyond this, not even for a repair. */
  private static final double FULL = 0.95;

  private final Map<String, Bytes> capacities = new HashMap<>();
  private final Map<PlacedShard, Bytes> sizes;
  private final Bytes smallest;
  private final Map<String, Bytes> used = new HashMap<>();
  private final Multiset<String> small = HashMultiset.create();
  private final Multiset<String> large = HashMultiset.create();

  /** Nodes without replicas. */
  NodeLoads(Collection<PlacementNode> nodes, Map<PlacedShard, Bytes> sizes) {
    nodes.forEach(node -> capacities.put(node.name(), node.capacity()));
    this.sizes = capacities.containsValue(Bytes.UNKNOWN) ? Map.of() : sizes;
    this.smallest =
        new Bytes(
            capacities.values().stream().mapToLong(Bytes::memory).min().orElse(0),
            capacities.values().stream().mapToLong(Bytes::disk).min().orElse(0));
  }

  void add(String node, PlacedShard shard) {
    used.merge(node, size(shard), Bytes::plus);
    counts(shard).add(node);
  }

  /** The bytes stay: they are free only once the replica has been replaced and deleted. */
  void giveUp(String node, PlacedShard shard) {
    counts(shard).remove(node);
  }

  boolean isLarge(PlacedShard shard) {
    return size(shard).shareOf(smallest) >= LARGE;
  }

  int smallCount(String node) {
    return small.count(node);
  }

  /** The node's replicas that are of the same kind as the shard: small or large. */
  int count(String node, PlacedShard like) {
    return counts(like).count(node);
  }

  /** The fuller of the node's memory and disk; 1 is full. */
  double fill(String node) {
    return used(node).shareOf(capacity(node));
  }

  /** The same with a replica more. */
  double fillWith(String node, PlacedShard shard) {
    return used(node).plus(size(shard)).shareOf(capacity(node));
  }

  double share(String node, PlacedShard shard) {
    return size(shard).shareOf(capacity(node));
  }

  /** What the shard's kind is spread by: the fill for a large one, else the number. */
  double load(String node, PlacedShard shard) {
    return isLarge(shard) ? fill(node) : smallCount(node);
  }

  boolean isCrowded(String node) {
    return fill(node) > CROWDED;
  }

  boolean isRoomyWith(String node, PlacedShard shard) {
    return fillWith(node, shard) <= ROOMY;
  }

  boolean isCrowdedWith(String node, PlacedShard shard) {
    return fillWith(node, shard) > CROWDED;
  }

  boolean fits(String node, PlacedShard shard) {
    return fillWith(node, shard) <= FULL;
  }

  private Multiset<String> counts(PlacedShard shard) {
    return isLarge(shard) ? large : small;
  }

  private Bytes size(PlacedShard shard) {
    return sizes.getOrDefault(shard, Bytes.UNKNOWN);
  }

  private Bytes used(String node) {
    return used.getOrDefault(node, Bytes.UNKNOWN);
  }

  private Bytes capacity(String node) {
    return capacities.getOrDefault(node, Bytes.UNKNOWN);
  }
}
