package io.vecraft.control.plan;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Lists;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.LeavingNode;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ShardPlacement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The nodes for the children of a split. The parent stays until they serve, so it frees no room for
 * them.
 *
 * @param hot shards whose children need cores, and so go to nodes without a shard of their
 *     collection
 */
record ChildPlacement(Catalog catalog, Collection<ObservedNode> observed, Set<PlacedShard> hot) {
  /**
   * The first map of each child: the emptiest nodes, in different zones where there are any. Empty
   * if that would crowd a node.
   *
   * @param replicas of each child, or all nodes that can have one if they are fewer
   * @param busy nodes that get none
   */
  Optional<List<ReplicaChange>> place(
      CollectionState collection, int parent, int children, int replicas, Set<String> busy) {
    List<PlacementNode> pool = pool(NodePool.of(collection.getDefinition()));
    Map<PlacedShard, Bytes> sizes = ShardSizes.of(catalog, observed);
    Bytes whole = sizes.getOrDefault(new PlacedShard(collection.getId(), parent), Bytes.UNKNOWN);
    List<PlacedShard> ids =
        IntStream.range(0, children)
            .mapToObj(i -> new PlacedShard(collection.getId(), collection.getPlacementsCount() + i))
            .toList();
    ids.forEach(id -> sizes.put(id, whole.dividedBy(children)));
    NodeLoads loads = loads(pool, sizes);
    boolean apart = hot.contains(new PlacedShard(collection.getId(), parent));
    Set<String> used = nodesOf(collection, shard -> shard.getShard() != parent);
    var places = new ArrayList<ReplicaChange>();
    for (PlacedShard child : ids) {
      var chosen = new TreeMap<String, ReplicaStage>();
      Set<String> zones = new HashSet<>();
      do {
        Optional<PlacementNode> best =
            pool.stream()
                .filter(n -> !chosen.containsKey(n.name()) && !busy.contains(n.name()))
                .filter(n -> !loads.isCrowdedWith(n.name(), child))
                .min(
                    Comparator.comparing((PlacementNode n) -> zones.contains(n.zone()))
                        .thenComparing(n -> apart && used.contains(n.name()))
                        .thenComparingDouble(n -> loads.load(n.name(), child)));
        if (best.isEmpty()) {
          return Optional.empty();
        }
        // A child is not read before the split is finished, so it needs no stage of joining.
        chosen.put(best.get().name(), ReplicaStage.SERVING);
        zones.add(best.get().zone());
        used.add(best.get().name());
        loads.add(best.get().name(), child);
      } while (chosen.size() < Math.min(replicas, pool.size()));
      places.add(new ReplicaChange(child, 0, ImmutableSortedMap.copyOf(chosen), "is placed"));
    }
    return Optional.of(places);
  }

  /** How many nodes could take a child and have no shard of the collection. */
  long unusedNodes(CollectionState collection, Set<String> busy) {
    Set<String> used = nodesOf(collection, _ -> true);
    return pool(NodePool.of(collection.getDefinition())).stream()
        .filter(node -> !used.contains(node.name()) && !busy.contains(node.name()))
        .count();
  }

  private static Set<String> nodesOf(CollectionState collection, Predicate<ShardPlacement> shards) {
    return collection.getPlacementsList().stream()
        .filter(shards)
        .flatMap(shard -> shard.getReplicasList().stream())
        .map(ReplicaPlacement::getNode)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private List<PlacementNode> pool(String name) {
    List<String> leaving =
        Lists.transform(catalog.cluster().getLeavingList(), LeavingNode::getNode);
    return observed.stream()
        .filter(node -> node.isHere() && !leaving.contains(node.name()))
        .filter(node -> node.pool().orElse(NodePool.SHARED).equals(name))
        .map(node -> new PlacementNode(node.name(), node.zone(), node.capacity()))
        .sorted(Comparator.comparing(PlacementNode::name))
        .toList();
  }

  private NodeLoads loads(List<PlacementNode> pool, Map<PlacedShard, Bytes> sizes) {
    var loads = new NodeLoads(pool, sizes);
    for (CollectionState collection : catalog.collections()) {
      for (ShardPlacement shard : collection.getPlacementsList()) {
        var id = new PlacedShard(collection.getId(), shard.getShard());
        shard.getReplicasList().forEach(replica -> loads.add(replica.getNode(), id));
      }
    }
    return loads;
  }
}
