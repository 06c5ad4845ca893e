package io.vecraft.control.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.common.collect.ImmutableSortedMap;
import io.vecraft.control.plan.ObservedNode.Contents;
import io.vecraft.control.plan.ObservedNode.ObservedReplica;
import io.vecraft.control.plan.ObservedNode.Presence;
import io.vecraft.journal.api.RecordHashes;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.CreateCollection;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ShardPlacement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SplitPlanTest {
  private static final long ID = 1;
  private static final Bytes NODE = new Bytes(1_000, 1_000_000);

  private Catalog catalog = Catalog.empty(new Partitions(1));
  private SplitPlan.Settings settings = new SplitPlan.Settings(1_000_000, true);
  private final List<String> nodes = new ArrayList<>(List.of("a", "b", "c"));

  /** Of the whole collection; each shard has its share of the hashes. */
  private long memory = 100;

  private long records = 10_000;
  private boolean oneTenant;
  private boolean overloaded;
  private Set<PlacedShard> hot = Set.of();
  private long tenantCut;
  private Predicate<ShardPlacement> caughtUp = _ -> true;

  private void apply(List<Operation> operations) {
    catalog =
        catalog.apply(
            Record.newBuilder().setStamp(catalog.stamp() + 1).addAllOperations(operations).build());
  }

  private void create(int roots, int declared, boolean tenancy, String... on) {
    var definition =
        CollectionDefinition.newBuilder()
            .setName("c")
            .setShards(declared)
            .setRootShards(roots)
            .setTenancy(tenancy);
    apply(
        List.of(
            Operation.newBuilder()
                .setCreateCollection(CreateCollection.newBuilder().setDefinition(definition))
                .build()));
    var stages = new TreeMap<String, ReplicaStage>();
    Stream.of(on).forEach(node -> stages.put(node, ReplicaStage.SERVING));
    for (int shard = 0; shard < roots && on.length > 0; shard++) {
      apply(
          List.of(
              new ReplicaChange(
                      new PlacedShard(ID, shard), 0, ImmutableSortedMap.copyOf(stages), "")
                  .operation(0)));
    }
  }

  private CollectionState collection() {
    return catalog.collection(ID).orElseThrow();
  }

  private double share(ShardPlacement shard) {
    return (double) RecordHashes.width(ShardHash.range(collection(), shard)) / RecordHashes.COUNT;
  }

  private List<ObservedNode> observed() {
    var observed = new ArrayList<ObservedNode>();
    for (String name : nodes) {
      Map<PlacedShard, ObservedReplica> replicas = new HashMap<>();
      for (ShardPlacement shard : collection().getPlacementsList()) {
        if (ReplicaMap.has(shard, name)) {
          replicas.put(
              new PlacedShard(ID, shard.getShard()),
              new ObservedReplica(
                  true,
                  caughtUp.test(shard),
                  false,
                  overloaded,
                  new Bytes((long) (memory * share(shard)), 1),
                  new Contents((long) (records * share(shard)), oneTenant, tenantCut)));
        }
      }
      observed.add(new ObservedNode(name, "", Optional.empty(), Presence.HERE, NODE, replicas));
    }
    return observed;
  }

  /** Takes steps until there are none; returns the obstacles that are left. */
  private List<String> settle() {
    while (true) {
      SplitPlan.Result plan = SplitPlan.of(catalog, observed(), hot, settings);
      if (plan.steps().isEmpty()) {
        return plan.obstacles();
      }
      plan.steps().forEach(step -> apply(step.operations()));
      assertThat(observed())
          .allMatch(node -> node.fill().orElseThrow() <= 0.85 || !settings.cluster());
    }
  }

  private List<ShardPlacement> serving() {
    return ShardSplits.serving(collection());
  }

  @ParameterizedTest
  @CsvSource({"1, 3", "1, 8", "2, 8", "3, 256"})
  void aCollectionGetsTheShardsThatItDeclaresInOneGeneration(int roots, int declared) {
    create(roots, declared, false, "a", "b");

    assertThat(settle()).isEmpty();

    assertThat(collection().getPlacementsCount()).isEqualTo(roots + declared);
    assertThat(serving())
        .hasSize(declared)
        .allSatisfy(shard -> {
          assertThat(share(shard) * declared).isCloseTo(1, within(0.01));
          assertThat(shard.getReplicasCount()).isEqualTo(2);
        });
  }

  @ParameterizedTest
  @CsvSource({
    // Records, memory, the setting, whether it is a cluster, and the shards in the end.
    "999999,  249, 1000000, true,  1",
    "1000000, 100, 1000000, true,  2",
    "3500000, 100, 1000000, true,  4",
    "10000,   300, 1000000, true,  2",
    "999,     300, 1000000, true,  1",
    "10000,   800, 1000000, false, 1",
    "1000000, 800, 1000000, false, 2",
    "9000000, 300, 0,       true,  1"
  })
  void aShardIsSplitByItsRecordsAndInAClusterByItsMemory(
      long count, long bytes, long setting, boolean cluster, int shards) {
    records = count;
    memory = bytes;
    settings = new SplitPlan.Settings(setting, cluster);
    create(1, 1, false, cluster ? new String[] {"a"} : new String[0]);

    assertThat(settle()).isEmpty();

    assertThat(serving()).hasSize(shards);
  }

  @Test
  void aFullNodeIsRelievedOnceAnotherHasRoom() {
    nodes.retainAll(List.of("a"));
    memory = 800;
    create(1, 1, false, "a");
    assertThat(settle()).singleElement().asString().contains("no storage nodes have room");

    nodes.add("b");

    assertThat(settle()).isEmpty();
    assertThat(serving()).hasSize(4).allMatch(shard -> ReplicaMap.has(shard, "b"));
  }

  @Test
  void aSplitIsFinishedOnlyWhenEveryChildHasCaughtUp() {
    create(2, 6, false, "a", "b");
    caughtUp = shard -> shard.getShard() != 3;
    settle();
    assertThat(collection().getPlacementsList()).filteredOn(ShardSplits::isSplitting).hasSize(1);
    assertThat(serving()).hasSize(2);
    assertThat(ReplicaPlan.of(catalog, observed(), new ReplicaPlan.Settings(2, 1, 8)))
        .noneMatch(change -> change.shard().shard() != 1);

    caughtUp = _ -> true;
    settle();

    assertThat(serving()).hasSize(6);
  }

  @Test
  void aShardWithOneTenantIsNotSplit() {
    records = 5_000_000;
    oneTenant = true;
    create(1, 4, true, "a");

    assertThat(settle()).singleElement().asString().contains("holds one tenant");
    assertThat(serving()).hasSize(1);
  }

  @Test
  void tenantsAreDividedWhereTheirRecordsAre() {
    records = 1_000_000;
    tenantCut = 0xC000_0000L;
    create(1, 1, true, "a");

    settle();

    assertThat(serving()).extracting(this::share).containsExactly(0.75, 0.25);
  }

  @ParameterizedTest
  @CsvSource({
    // Seconds, how many of ten are overloaded, nodes, the setting, and the shards in the end.
    "299,  10, 4, 1000000, 1",
    "300,  10, 4, 1000000, 2",
    "400,  9,  4, 1000000, 2",
    "2000, 5,  4, 1000000, 1",
    "1000, 10, 3, 1000000, 1",
    "1000, 10, 6, 1000000, 3",
    "1000, 10, 4, 0,       1"
  })
  void aHotShardIsSplitWhileNodesHaveNoShardOfItsCollection(
      int seconds, int ofTen, int nodeCount, long setting, int shards) {
    nodes.addAll(List.of("d", "e", "f").subList(0, nodeCount - nodes.size()));
    settings = new SplitPlan.Settings(setting, true);
    create(1, 1, false, "a", "b");
    var heat = new HotShards();

    for (int second = 0; second <= seconds; second++) {
      overloaded = second % 10 < ofTen;
      hot = heat.observe(observed(), TimeUnit.SECONDS.toNanos(second));
      settle();
    }

    assertThat(serving()).hasSize(shards);
    assertThat(observed()).allMatch(node -> node.replicas().size() <= 1);
  }
}
