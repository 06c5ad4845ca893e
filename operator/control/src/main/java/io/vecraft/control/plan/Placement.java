package io.vecraft.control.plan;

import com.google.common.hash.Hashing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Places replicas of shards on storage nodes. A function of a {@link PlacementTask}; the order in
 * which any of it is given does not matter. {@link NodeLoads} says which shards are large.
 *
 * <p>For every shard that is not held, and as far as the nodes have room:
 *
 * <ul>
 *   <li>It has as many replicas as it wants, or one on every node if there are fewer nodes; never
 *       two on one node.
 *   <li>They are in as many zones as there can be: all zones, or one for each replica.
 *   <li>Two nodes of one zone differ by at most one small replica. Nodes of different zones are
 *       evened out as far as the spread over zones allows.
 *   <li>A large replica moves to a node that is, with it, five percentage points less full than its
 *       own. Half its size is enough if that node has at least two large replicas less. A crowded
 *       node gives away small replicas too.
 *   <li>A replica is moved only for one of these reasons: where all hold, nothing moves.
 * </ul>
 *
 * <p>Moves end. No move makes a node crowded with a small replica; every other move of a small one
 * lowers the sum of the squares of their numbers; every move of a large one makes the fuller of its
 * two nodes less full.
 *
 * <p>Nodes that are as good as each other are told apart by rendezvous hashing, so that the shards
 * of one node are spread over all others when it is gone.
 */
final class Placement {
  private static final double GAIN_MIN = 0.05;

  private final PlacementTask task;
  private final Map<String, PlacementNode> nodes = new TreeMap<>();
  private final Map<String, SortedSet<PlacedShard>> onNode = new TreeMap<>();
  private final SortedMap<PlacedShard, SortedSet<String>> placed = new TreeMap<>();
  private final NodeLoads loads;
  private final long zoneCount;

  /** A replica more for a shard, so that another can be given up. */
  record Move(PlacedShard shard, String from, String to) {}

  private Placement(PlacementTask task) {
    this.task = task;
    this.loads = new NodeLoads(task.nodes(), task.sizes());
    this.zoneCount = task.nodes().stream().map(PlacementNode::zone).distinct().count();
    for (PlacementNode node : task.nodes()) {
      if (nodes.put(node.name(), node) != null) {
        throw new IllegalArgumentException("two nodes are named " + node.name());
      }
      onNode.put(node.name(), new TreeSet<>());
    }
    task.wanted()
        .forEach((shard, count) -> {
          if (count < 1) {
            throw new IllegalArgumentException("shard " + shard + " wants no replica");
          }
          placed.put(shard, new TreeSet<>());
          task.current().getOrDefault(shard, Set.of()).stream()
              .filter(nodes::containsKey)
              .forEach(node -> add(shard, node));
        });
  }

  /** The nodes of each wanted shard, with all rules applied but those that move for bytes. */
  static SortedMap<PlacedShard, SortedSet<String>> place(PlacementTask task) {
    var placement = new Placement(task);
    placement.correct();
    for (Optional<Move> move = placement.forNumbers(Set.of());
        move.isPresent();
        move = placement.forNumbers(Set.of())) {
      placement.apply(move.get());
    }
    return placement.placed;
  }

  /**
   * Moves that can be made at the same time. No node has a part in two of them, as the target or
   * with a replica of the shard, so each is right whichever ends first.
   *
   * @param busy nodes that have a part in a move already
   */
  static List<Move> moves(PlacementTask task, Set<String> busy, int max) {
    var placement = new Placement(task);
    var taken = new HashSet<>(busy);
    var moves = new ArrayList<Move>();
    while (moves.size() < max) {
      Optional<Move> next =
          placement
              .forZones(taken)
              .or(() -> placement.forBytes(taken))
              .or(() -> placement.forNumbers(taken));
      if (next.isEmpty()) {
        break;
      }
      moves.add(next.get());
      taken.add(next.get().to());
      taken.addAll(placement.at(next.get().shard()));
    }
    return moves;
  }

  /**
   * Which replica of a shard to give up: never the only one of its zone while another zone has two,
   * else that of a crowded node, else that of the node with the most load.
   *
   * @param holders the nodes to choose from, at least one
   */
  static String surplus(PlacedShard shard, Collection<PlacementNode> holders, NodeLoads loads) {
    Map<String, Integer> perZone = new HashMap<>();
    holders.forEach(node -> perZone.merge(node.zone(), 1, Integer::sum));
    return Collections.max(
            holders,
            Comparator.comparingInt(
                    (PlacementNode node) -> Math.min(2, perZone.getOrDefault(node.zone(), 0)))
                .thenComparing(node -> loads.isCrowded(node.name()))
                .thenComparingDouble(node -> loads.load(node.name(), shard))
                .thenComparing(
                    Comparator.comparingLong((PlacementNode node) -> score(node.name(), shard))
                        .reversed())
                .thenComparing(PlacementNode::name))
        .name();
  }

  /** The right number of replicas in the right number of zones, whatever the load. */
  private void correct() {
    List<PlacedShard> free = placed.keySet().stream().filter(s -> !isHeld(s)).toList();
    for (PlacedShard shard : free) {
      while (at(shard).size() > wanted(shard)) {
        remove(shard, surplus(shard));
      }
    }
    // After all that is too much has gone: what is added goes where there is least.
    for (PlacedShard shard : free) {
      for (int missing = wanted(shard) - at(shard).size(); missing > 0; missing--) {
        best(shard, Set.of()).ifPresent(node -> add(shard, node));
      }
      for (int i = 0; i < wanted(shard); i++) {
        spread(shard, Set.of()).ifPresent(this::apply);
      }
    }
  }

  private Optional<Move> forZones(Set<String> busy) {
    return placed.keySet().stream().flatMap(shard -> spread(shard, busy).stream()).findFirst();
  }

  /** A move from a zone with several replicas to one with none. */
  private Optional<Move> spread(PlacedShard shard, Set<String> busy) {
    Set<String> used = zones(at(shard));
    if (used.size() == at(shard).size() || used.size() == zoneCount || !isFree(shard, busy)) {
      return Optional.empty();
    }
    return best(shard, busy)
        .filter(to -> !used.contains(zone(to)))
        .map(to -> new Move(shard, surplus(shard), to));
  }

  /** The node that the next replica goes to: of the zone with fewest, then with least load. */
  private Optional<String> best(PlacedShard shard, Set<String> busy) {
    Set<String> at = at(shard);
    Map<String, Integer> perZone = new HashMap<>();
    at.forEach(node -> perZone.merge(zone(node), 1, Integer::sum));
    return nodes.keySet().stream()
        .filter(node -> !at.contains(node) && !busy.contains(node) && loads.fits(node, shard))
        .min(
            Comparator.comparingInt((String node) -> perZone.getOrDefault(zone(node), 0))
                .thenComparing(node -> !loads.isRoomyWith(node, shard))
                .thenComparingDouble(node -> loads.load(node, shard))
                .thenComparing(
                    Comparator.comparingLong((String node) -> score(node, shard)).reversed())
                .thenComparing(Comparator.naturalOrder()));
  }

  /** Relieves the fullest node that can be relieved, by the move that leaves least imbalance. */
  private Optional<Move> forBytes(Set<String> busy) {
    List<String> byFill = sorted(busy, Comparator.comparingDouble(loads::fill));
    for (String from : byFill.reversed()) {
      Optional<Move> best =
          shardsOn(from).stream()
              .filter(shard -> loads.isLarge(shard) || loads.isCrowded(from))
              .filter(shard -> isFree(shard, busy))
              .flatMap(shard -> byFill.stream().map(to -> new Move(shard, from, to)))
              .filter(move -> gainsBytes(move) && keepsZones(move))
              .min(Comparator.comparingDouble(this::fullerAfter));
      if (best.isPresent()) {
        return best;
      }
    }
    return Optional.empty();
  }

  private boolean gainsBytes(Move move) {
    PlacedShard shard = move.shard();
    double gain = loads.fill(move.from()) - loads.fillWith(move.to(), shard);
    if (!loads.isLarge(shard)) {
      return gain >= GAIN_MIN && !loads.isCrowdedWith(move.to(), shard);
    }
    boolean evensNumbers = loads.count(move.from(), shard) - loads.count(move.to(), shard) >= 2;
    double needed =
        evensNumbers ? Math.min(GAIN_MIN, loads.share(move.from(), shard) / 2) : GAIN_MIN;
    return gain > 0 && gain >= needed && loads.fits(move.to(), shard);
  }

  private double fullerAfter(Move move) {
    return Math.max(
        loads.fill(move.from()) - loads.share(move.from(), move.shard()),
        loads.fillWith(move.to(), move.shard()));
  }

  /** A move of a small replica to a node with at least two less. */
  private Optional<Move> forNumbers(Set<String> busy) {
    List<String> byCount = sorted(busy, Comparator.comparingInt(loads::smallCount));
    for (String from : byCount.reversed()) {
      for (String to : byCount) {
        if (loads.smallCount(from) - loads.smallCount(to) < 2) {
          break;
        }
        Optional<Move> best =
            shardsOn(from).stream()
                .filter(shard -> loads.isRoomyWith(to, shard) && !loads.isLarge(shard))
                .filter(shard -> isFree(shard, busy))
                .map(shard -> new Move(shard, from, to))
                .filter(this::keepsZones)
                .max(
                    Comparator.comparingLong((Move move) -> score(to, move.shard()))
                        .thenComparing(Move::shard));
        if (best.isPresent()) {
          return best;
        }
      }
    }
    return Optional.empty();
  }

  private List<String> sorted(Set<String> busy, Comparator<String> order) {
    return nodes.keySet().stream().filter(node -> !busy.contains(node)).sorted(order).toList();
  }

  private boolean isFree(PlacedShard shard, Set<String> busy) {
    return !isHeld(shard) && Collections.disjoint(busy, at(shard));
  }

  /** Whether the replica can go there without its shard being in fewer zones afterwards. */
  private boolean keepsZones(Move move) {
    Set<String> before = at(move.shard());
    Set<String> after = new HashSet<>(before);
    after.remove(move.from());
    return after.add(move.to())
        && !move.to().equals(move.from())
        && zones(after).size() >= zones(before).size();
  }

  private static long score(String node, PlacedShard shard) {
    return Hashing.murmur3_128()
        .newHasher()
        .putUnencodedChars(node)
        .putLong(shard.collectionId())
        .putInt(shard.shard())
        .hash()
        .asLong();
  }

  private String surplus(PlacedShard shard) {
    return surplus(shard, at(shard).stream().map(this::node).toList(), loads);
  }

  private void apply(Move move) {
    remove(move.shard(), move.from());
    add(move.shard(), move.to());
  }

  private void add(PlacedShard shard, String node) {
    at(shard).add(node);
    shardsOn(node).add(shard);
    loads.add(node, shard);
  }

  private void remove(PlacedShard shard, String node) {
    at(shard).remove(node);
    shardsOn(node).remove(shard);
    loads.giveUp(node, shard);
  }

  private boolean isHeld(PlacedShard shard) {
    return task.held().contains(shard);
  }

  private int wanted(PlacedShard shard) {
    return Math.min(task.wanted().getOrDefault(shard, 0), nodes.size());
  }

  private SortedSet<String> at(PlacedShard shard) {
    return Objects.requireNonNull(placed.get(shard));
  }

  private SortedSet<PlacedShard> shardsOn(String node) {
    return Objects.requireNonNull(onNode.get(node));
  }

  private PlacementNode node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private String zone(String node) {
    return node(node).zone();
  }

  private Set<String> zones(Set<String> names) {
    return names.stream().map(this::zone).collect(Collectors.toSet());
  }
}
