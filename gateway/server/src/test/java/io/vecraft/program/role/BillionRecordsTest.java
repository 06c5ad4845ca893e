package io.vecraft.program.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.vecraft.common.CloseStack;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.control.Control;
import io.vecraft.control.ControllerContext;
import io.vecraft.control.Observation;
import io.vecraft.control.plan.ObservedNode.Presence;
import io.vecraft.control.plan.ReplicaPlan;
import io.vecraft.control.plan.SplitPlan;
import io.vecraft.journal.api.RecordHashes;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.catalog.store.ClusterRegistry;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.client.FollowedCatalog;
import io.vecraft.journal.client.JournalConnection;
import io.vecraft.journal.client.SingleAppends;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ShardPlacement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The controller and a journal node keep a billion records on 20 simulated storage nodes. */
@Tag("ci_tier")
class BillionRecordsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int REPLICAS = 2;

  /** The defaults, except that the controller waits neither between passes nor for a lost node. */
  private static final Control.Settings SETTINGS =
      new Control.Settings(
          new ReplicaPlan.Settings(
              REPLICAS, ReplicaPlan.Settings.DEFAULT_REPAIRS, ReplicaPlan.Settings.DEFAULT_MOVES),
          Duration.ZERO,
          Duration.ofMillis(10),
          JournalNodes.CLOCK_OFFSET,
          SplitPlan.DEFAULT_RECORDS,
          true,
          Optional.empty());

  private final CloseStack parts = new CloseStack();
  private final Map<String, SimulatedStorage> storages = new HashMap<>();
  private volatile long records;
  private MetaStore store;
  private JournalConnection connection;
  private Control control;

  @AfterEach
  void stop() {
    parts.close();
  }

  @Test
  void shardsAreSplitSpreadAndRepaired(@TempDir Path directory) throws Exception {
    start(directory);
    var create = Operation.newBuilder();
    // That is the most that a gateway accepts by default.
    create.getCreateCollectionBuilder().getDefinitionBuilder().setName("c").setShards(64);
    var unused =
        new SingleAppends(connection.journal(), "test", PATIENCE)
            .append(Partitions.SYSTEM, create.build(), 0);
    awaitSettled(64);

    records = 1_000_000_000;
    assertEven(awaitSettled(128));

    storages.remove("s7").close();
    assertEven(awaitSettled(128));
    assertThat(store.list("collections/"))
        .singleElement()
        .satisfies(
            entry -> assertThat(entry.value().length).isLessThan(MetaStore.MAX_VALUE_BYTES / 32));
  }

  private void start(Path directory) throws Exception {
    var nodes = parts.add(new JournalNodes(directory, List.of("j1")));
    nodes.start("j1");
    store = nodes.store(_ -> {});
    var registry = new ClusterRegistry(store);
    var channels = parts.add(new InternalChannels(Optional.empty()));
    var cluster = registry.cluster().orElseThrow();
    connection = parts.add(JournalConnection.open(cluster, channels, JournalNodes.CLOCK_OFFSET));
    var catalogs = parts.add(FollowedCatalog.open(store, connection));
    parts.add(() -> storages.values().forEach(SimulatedStorage::close));
    for (int i = 0; i < 20; i++) {
      storages.put(
          "s" + i, new SimulatedStorage("s" + i, "z" + i % 4, registry, catalogs, this::recordsOf));
    }
    var around = new ControllerContext("c", store, channels, MachineTime.SYSTEM, Optional.empty());
    control = parts.add(Control.start(around, SETTINGS, cluster, connection, catalogs));
  }

  private long recordsOf(CollectionState collection, ShardPlacement shard) {
    return records * RecordHashes.width(ShardHash.range(collection, shard)) >>> Integer.SIZE;
  }

  /** Waits until so many shards have their replicas on living nodes, and nothing is planned. */
  private List<ShardPlacement> awaitSettled(int count) {
    return await()
        .atMost(PATIENCE)
        .until(
            () -> control.observed().map(BillionRecordsTest::settled).orElse(List.of()),
            shards -> shards.size() == count && shards.stream().allMatch(this::isWhole));
  }

  private static List<ShardPlacement> settled(Observation seen) {
    boolean isSettled =
        seen.planned().isEmpty()
            && seen.nodes().stream().noneMatch(node -> node.presence() == Presence.AWAY);
    return seen.catalog().collections().stream()
        .filter(_ -> isSettled)
        .flatMap(collection -> ShardSplits.stored(collection).stream())
        .toList();
  }

  private boolean isWhole(ShardPlacement shard) {
    return !ShardSplits.isSplitting(shard)
        && shard.getReplicasCount() == REPLICAS
        && shard.getReplicasList().stream()
            .allMatch(
                r -> r.getStage() == ReplicaStage.SERVING && storages.containsKey(r.getNode()));
  }

  private void assertEven(List<ShardPlacement> shards) {
    Multiset<String> replicas = HashMultiset.create();
    shards.forEach(shard ->
        shard.getReplicasList().stream().map(ReplicaPlacement::getNode).forEach(replicas::add));
    int least = shards.size() * REPLICAS / storages.size();
    assertThat(storages.keySet())
        .allSatisfy(node -> assertThat(replicas.count(node)).as(node).isBetween(least, least + 1));
  }
}
