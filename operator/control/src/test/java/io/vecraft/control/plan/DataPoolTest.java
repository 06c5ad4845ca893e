package io.vecraft.control.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.JournalLayout;
import io.vecraft.journal.catalog.PartitionGrowth;
import io.vecraft.journal.catalog.PartitionHomes;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.BeginControl;
import io.vecraft.proto.journal.ClusterRecord;
import io.vecraft.proto.journal.JournalMember;
import io.vecraft.proto.journal.NodeRegistration;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.OwnPartition;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.SetPartitionGroup;
import io.vecraft.proto.journal.WantPartitionIn;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** The plans for data nodes, applied to a real catalog as the controller applies them. */
class DataPoolTest {
  private static final DataPool POOL = new DataPool("data");
  private static final ClusterRecord MADE =
      ClusterRecord.newBuilder()
          .setClockEpoch(1)
          .addJournal(JournalMember.newBuilder().setName("clock"))
          .build();

  private final Map<String, NodeRegistration> nodes = new TreeMap<>();
  private final Set<String> gone = new HashSet<>();
  private final Set<String> leaving = new HashSet<>();
  private Catalog catalog = Catalog.empty(new Partitions(2));
  private int added;

  DataPoolTest() {
    apply(Operation.newBuilder().setBeginControl(BeginControl.newBuilder().setEpoch(1)));
  }

  @Property(tries = 100)
  void anyHistoryOfNodesEndsEvenAndSpreadOverZones(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 5) int zones) {
    new DataPoolTest().live(new Random(seed), zones);
  }

  private void live(Random random, int zones) {
    WantPartitionIn byHand = WantPartitionIn.newBuilder().setPartition(4).build();
    want(byHand);
    for (int event = 0; event < 20; event++) {
      List<String> staying = staying();
      if (staying.size() <= 3 || random.nextInt(3) > 0) {
        add("zone-" + random.nextInt(zones));
      } else {
        String node = staying.get(random.nextInt(staying.size()));
        if (random.nextBoolean()) {
          leaving.add(node);
        } else {
          nodes.remove(node);
          gone.add(node);
        }
      }
      // The next event often meets a partition that is moving.
      for (int steps = random.nextInt(8); steps > 0; steps--) {
        step();
      }
    }
    settle();

    assertThat(PartitionHomes.of(catalog.cluster(), 4).map(OwnPartition::getWanted))
        .contains(byHand);
    List.of(1, 2, 4).forEach(partition -> assertThat(members(partition)).containsExactly("clock"));
    assertThat(catalog.partitions().dataPartitions()).isGreaterThanOrEqualTo(staying().size());
    for (int partition : catalog.partitions().data()) {
      if (partition != 4) {
        assertThat(members(partition)).hasSize(3).isSubsetOf(staying());
        assertThat(byZone(members(partition))).hasSize(Math.min(3, byZone(staying()).size()));
      }
    }
    for (List<String> zone : byZone(staying()).values()) {
      List<Integer> loads = zone.stream().map(this::load).toList();
      assertThat(Collections.max(loads) - Collections.min(loads)).as("%s", loads).isLessThan(2);
    }
  }

  @Test
  void withAZoneForEachNodeEveryNodeHasThreePartitionsAtEverySize() {
    add("a");
    add("b");
    assertThat(step()).as("two nodes get nothing").isFalse();
    while (nodes.size() < 20) {
      add("zone-" + added);
      settle();
      assertThat(staying()).map(this::load).containsOnly(3);
    }
  }

  @Test
  void aPlacementByHandWinsAgainstAControllerThatHasNotSeenIt() {
    WantPartitionIn planned = POOL.placements(catalog, 1).getFirst();
    want(WantPartitionIn.newBuilder().setPartition(planned.getPartition()).build());
    assertThatThrownBy(() -> want(planned)).hasMessageContaining("partition 3 is already placed");
    assertThat(POOL.placements(catalog, 1)).map(WantPartitionIn::getPartition).containsExactly(4);
    assertThat(FeatureLevels.minimum(Operation.newBuilder().setWantPartitionIn(planned).build()))
        .as("an older journal node would accept it")
        .isEqualTo(FeatureLevels.GROWTH);
  }

  @Test
  void threeMoreNodesGetNewPartitionsAndNoDataIsCopied() {
    List.of("a", "b", "c").forEach(this::add);
    settle();
    List<OwnPartition> before = catalog.cluster().getOwnList();
    List.of("a", "b", "c").forEach(this::add);
    settle();
    assertThat(catalog.cluster().getOwnList()).hasSize(6).containsAll(before);
  }

  @Test
  void aReplacedControllerPlacesNothing() {
    apply(Operation.newBuilder().setBeginControl(BeginControl.newBuilder().setEpoch(2)));
    assertThatThrownBy(() -> want(POOL.placements(catalog, 1).getFirst()))
        .hasMessageContaining("has taken over");
  }

  @Test
  void nothingIsEvenedOutWhileANodeIsUnfitOrAReplicaMoves() {
    List.of("", "", "").forEach(this::add);
    settle();
    add("");
    assertThat(balance(Set.of("n0", "n1", "n2"))).isEmpty();
    assertThat(balance(Set.of("n1", "n2", "n3"))).isEmpty();
    set(balance(nodes.keySet()).orElseThrow());
    assertThat(balance(nodes.keySet())).isEmpty();
    assertThat(staying())
        .as("a drain waits for both ends of a move")
        .map(this::load)
        .containsExactly(3, 3, 3, 1);
  }

  private void settle() {
    for (int steps = 0; step(); steps++) {
      assertThat(steps).as("steps").isLessThan(1_000);
    }
  }

  /** One pass of the controller, before which the replicas have reached the members that answer. */
  private boolean step() {
    long before = catalog.stamp();
    List<NodeRegistration> registered = List.copyOf(nodes.values());
    Map<Integer, Set<String>> agreed = new TreeMap<>();
    catalog.partitions().data().forEach(p -> agreed.put(p, Set.copyOf(members(p))));
    agreed.values().removeIf(members -> !Collections.disjoint(members, gone));
    PartitionPlan.of(catalog.cluster(), layout(), registered, gone, leaving, agreed)
        .or(() ->
            balance(nodes.keySet())
                .filter(_ -> POOL.hasItsPartitions(catalog, registered, leaving)))
        .ifPresent(this::set);
    int usable = POOL.usableNodes(registered, leaving);
    PartitionCount.next(catalog, List.of(), 1, usable)
        .ifPresent(count -> {
          PartitionGrowth.wantedByControl(catalog.partitions(), count, 1)
              .forEach(operation -> apply(operation.toBuilder()));
          apply(PartitionGrowth.opened(new Partitions(count), 1).toBuilder());
        });
    if (usable > 0) {
      POOL.placements(catalog, 1).forEach(this::want);
    }
    return catalog.stamp() > before;
  }

  private Optional<PartitionPlan.Change> balance(Set<String> fit) {
    Optional<PartitionPlan.Change> change =
        PartitionPlan.balance(
            catalog.cluster(), layout(), List.copyOf(nodes.values()), leaving, fit, POOL);
    change
        .map(PartitionPlan.Change::next)
        .ifPresent(next ->
            assertThat(next.getMembersList())
                .as("replicas that stay")
                .filteredOn(next.getBeforeList()::contains)
                .hasSize(2));
    return change;
  }

  private void add(String zone) {
    String name = "n" + added++;
    nodes.put(
        name,
        NodeRegistration.newBuilder()
            .setName(name)
            .setReplica(name)
            .setRaftAddress(name + ":2")
            .setPool(POOL.name())
            .setZone(zone)
            .build());
  }

  private List<String> staying() {
    return nodes.keySet().stream().filter(name -> !leaving.contains(name)).toList();
  }

  private Map<String, List<String>> byZone(List<String> names) {
    return names.stream().collect(Collectors.groupingBy(name -> nodes.get(name).getZone()));
  }

  private int load(String node) {
    return PartitionHomes.on(catalog.cluster(), node).size();
  }

  private List<String> members(int partition) {
    return layout().members(partition).stream().map(JournalMember::getName).toList();
  }

  private JournalLayout layout() {
    return JournalLayout.of(catalog.cluster(), MADE);
  }

  private void want(WantPartitionIn wanted) {
    apply(Operation.newBuilder().setWantPartitionIn(wanted));
  }

  private void set(PartitionPlan.Change change) {
    apply(
        Operation.newBuilder()
            .setSetPartitionGroup(
                SetPartitionGroup.newBuilder().setGroup(change.next()).setControlEpoch(1)));
  }

  private void apply(Operation.Builder operation) {
    catalog =
        catalog.apply(
            Record.newBuilder().setStamp(catalog.stamp() + 1).addOperations(operation).build());
  }
}
