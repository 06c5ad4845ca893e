package io.vecraft.control.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** Moves between nodes that report their sizes: what they never do, and where they end. */
class PlacementByBytesTest {
  private static final long GIB = 1L << 30;
  private static final int ROUNDS_MAX = 5_000;

  private static final class Pool {
    final List<PlacementNode> nodes = new ArrayList<>();
    final Map<PlacedShard, Integer> wanted = new HashMap<>();
    final Map<PlacedShard, Bytes> sizes = new HashMap<>();
    final Map<PlacedShard, Set<String>> current = new HashMap<>();
    int moved;
    int mostAtOnce;

    void addNode(int zone, long memory, long disk) {
      nodes.add(new PlacementNode("node-" + nodes.size(), "zone-" + zone, new Bytes(memory, disk)));
    }

    PlacedShard addShard(int replicas, long memory, long disk) {
      var shard = new PlacedShard(1 + wanted.size(), 0);
      wanted.put(shard, replicas);
      sizes.put(shard, new Bytes(memory, disk));
      return shard;
    }

    /** Shards are placed while they are empty, and grow afterwards. */
    void placeEmpty() {
      current.putAll(
          Placement.place(new PlacementTask(wanted, Map.of(), nodes, current, Set.of())));
    }

    PlacementTask task() {
      return new PlacementTask(wanted, sizes, nodes, current, Set.of());
    }

    /** Moves as the controller does: it adds a replica, and then chooses which one to give up. */
    void settle() {
      for (int round = 0; round < ROUNDS_MAX; round++) {
        List<Placement.Move> moves =
            Placement.moves(task(), Set.of(), ReplicaPlan.Settings.DEFAULT_MOVES);
        if (moves.isEmpty()) {
          return;
        }
        Set<String> busy = new HashSet<>();
        for (Placement.Move move : moves) {
          at(move.shard()).add(move.to());
          assertThat(at(move.shard())).allMatch(busy::add, "has a part in one move only");
        }
        NodeLoads loads = task().loads();
        for (Placement.Move move : moves) {
          assertThat(loads.fill(move.to())).isLessThanOrEqualTo(0.95);
          Set<String> at = at(move.shard());
          var holders = nodes.stream().filter(node -> at.contains(node.name())).toList();
          at.remove(Placement.surplus(move.shard(), holders, loads));
        }
        moved += moves.size();
        mostAtOnce = Math.max(mostAtOnce, moves.size());
      }
      throw new AssertionError("the moves do not end");
    }

    Set<String> at(PlacedShard shard) {
      return current.getOrDefault(shard, Set.of());
    }

    DoubleSummaryStatistics fills() {
      NodeLoads loads = task().loads();
      return nodes.stream().mapToDouble(node -> loads.fill(node.name())).summaryStatistics();
    }
  }

  @Test
  void aBillionVectorsOnAHundredNodesEndWithinTenPoints() {
    var random = new Random(Long.getLong("vecraft.seed", 1));
    var pool = new Pool();
    for (int node = 0; node < 100; node++) {
      pool.addNode(node % 3, 40 * GIB, 400 * GIB);
    }
    // Log-normal sizes around a mean of 200,000 vectors, up to the size at which a shard splits.
    for (int shard = 0; shard < 5_000; shard++) {
      long vectors = Math.min(10_000_000, (long) (65_000 * Math.exp(1.5 * random.nextGaussian())));
      pool.addShard(2, 1_210 * vectors, 4_300 * vectors);
    }
    pool.placeEmpty();
    DoubleSummaryStatistics before = pool.fills();

    pool.settle();

    DoubleSummaryStatistics after = pool.fills();
    System.out.printf("before %s, after %s, %d moves%n", before, after, pool.moved);
    assertThat(before.getMax() - before.getMin()).isGreaterThan(0.3);
    assertThat(after.getMax() - after.getMin()).isLessThan(0.1);
    assertThat(pool.mostAtOnce).isEqualTo(ReplicaPlan.Settings.DEFAULT_MOVES);
  }

  @Property(tries = 200)
  void movesEndAndOverfillNoNode(
      @ForAll long seed,
      @ForAll @IntRange(min = 2, max = 12) int nodes,
      @ForAll @IntRange(min = 1, max = 3) int zones,
      @ForAll @IntRange(max = 120) int shards) {
    var random = new Random(seed);
    var pool = new Pool();
    for (int node = 0; node < nodes; node++) {
      pool.addNode(
          random.nextInt(zones), random.nextLong(4, 32) * GIB, random.nextLong(8, 99) * GIB);
    }
    for (int shard = 0; shard < shards; shard++) {
      long memory = 1L << random.nextInt(20, 33);
      pool.addShard(1 + random.nextInt(3), memory, memory * random.nextInt(5));
    }
    pool.placeEmpty();

    pool.settle();

    pool.wanted.forEach(
        (shard, count) -> assertThat(pool.at(shard)).hasSize(Math.min(count, nodes)));
  }

  @Test
  void aNewNodeGetsItsShareOfEqualShardsOnNodesThatAreAlmostEmpty() {
    var pool = new Pool();
    pool.addNode(0, 50 * GIB, 500 * GIB);
    pool.addNode(0, 50 * GIB, 500 * GIB);
    for (int shard = 0; shard < 6; shard++) {
      pool.addShard(2, GIB, GIB);
    }
    pool.placeEmpty();
    pool.addNode(0, 50 * GIB, 500 * GIB);

    pool.settle();

    assertThat(pool.moved).isEqualTo(4);
    assertThat(pool.fills().getMax()).isEqualTo(pool.fills().getMin());
  }

  @Test
  void aSmallNodeIsRelievedOfSmallShards() {
    var pool = new Pool();
    pool.addNode(0, GIB, 100 * GIB);
    pool.addNode(0, 10 * GIB, 100 * GIB);
    for (int shard = 0; shard < 400; shard++) {
      pool.addShard(1, GIB / 200, GIB / 200);
    }
    pool.placeEmpty();

    pool.settle();

    assertThat(pool.fills().getMax()).isBetween(0.8, 0.85);
  }

  @Test
  void aMissingReplicaWaitsForANodeWithRoom() {
    var pool = new Pool();
    pool.addNode(0, 10 * GIB, 100 * GIB);
    pool.addNode(0, 10 * GIB, 4 * GIB);
    PlacedShard shard = pool.addShard(2, GIB, 4 * GIB);
    pool.current.put(shard, Set.of("node-0"));
    assertThat(Placement.place(pool.task()).get(shard)).containsExactly("node-0");

    pool.addNode(0, 10 * GIB, 100 * GIB);

    assertThat(Placement.place(pool.task()).get(shard)).containsExactly("node-0", "node-2");
  }
}
