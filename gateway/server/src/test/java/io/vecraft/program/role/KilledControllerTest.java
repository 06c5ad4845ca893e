package io.vecraft.program.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.store.ClusterRegistry;
import io.vecraft.journal.client.FollowedCatalog;
import io.vecraft.journal.client.JournalConnection;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendResult;
import io.vecraft.proto.journal.BeginControl;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.CreateCollection;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.DescribeReplicasRequest;
import io.vecraft.proto.journal.JournalAdminServiceGrpc;
import io.vecraft.proto.journal.JournalServiceGrpc;
import io.vecraft.proto.journal.OpenShard;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PartitionReplicas;
import io.vecraft.proto.journal.SetNodeLeaving;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.TailRequest;
import io.vecraft.proto.journal.WantPartitionIn;
import io.vecraft.proto.journal.WantShardIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller dies before each step of a change, and its successors complete the change. */
@Tag("ci_tier")
class KilledControllerTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final List<String> THREE = List.of("j1", "j2", "j3");
  private static final String SPARE = "spare";

  private final InternalChannels channels = new InternalChannels(Optional.empty());
  private final List<String> steps = new CopyOnWriteArrayList<>();
  @TempDir private Path directory;
  private JournalNodes nodes;
  private ClusterRegistry registry;
  private JournalConnection connection;

  @AfterEach
  void stop() throws InterruptedException {
    connection.close();
    channels.close();
    nodes.close();
  }

  @Test
  void theLeaderOfSystemIsReplaced() throws Exception {
    replaceTheLeaderOfSystem(THREE, _ -> false);

    assertThat(steps).filteredOn(step -> step.startsWith("seal")).hasSize(3);
    assertThat(steps).filteredOn(step -> step.startsWith("install")).hasSize(3);
    assertThat(steps).contains("record");
  }

  @Test
  void oneMemberGrowsToThree() throws Exception {
    grow(List.of("j1"), List.of("j2", "j3"), _ -> false);
    assertThat(steps).filteredOn(step -> step.startsWith("SET_JOURNAL_GROUP")).hasSize(1);
    assertThat(steps)
        .map(step -> step.split(" ")[0])
        .containsSubsequence("SET_JOURNAL_GROUP", "seal", "install", "replace");
  }

  @Test
  @Tag("last_tier")
  void allProcessesStartBeforeEachStepOfAGrowth() throws Exception {
    grow(List.of("j1"), List.of("j2", "j3"), _ -> true);
  }

  @Test
  @Tag("last_tier")
  void threeMembersGrowToFive() throws Exception {
    grow(THREE, List.of("j4", "j5"), _ -> false);
  }

  /** A controller that followed SYSTEM there would never learn of the former members. */
  @Test
  void aSpareRefusesATail() throws Exception {
    start(List.of("j1"));
    nodes.start(SPARE);
    var tail =
        JournalServiceGrpc.newBlockingStub(channels.to(nodes.address(SPARE)))
            .withDeadlineAfter(PATIENCE)
            .tail(TailRequest.newBuilder().setPartition(Partitions.SYSTEM).build());
    assertThatThrownBy(tail::next).hasMessageContaining("no member of partition");
  }

  @Test
  @Tag("last_tier")
  void allProcessesStartWhileNoClockGroupAnswers() throws Exception {
    replaceTheLeaderOfSystem(
        THREE, next -> next.startsWith("install") && steps.getLast().startsWith("seal"));
  }

  @Test
  @Tag("last_tier")
  void allProcessesStartBeforeEachStep() throws Exception {
    replaceTheLeaderOfSystem(THREE, _ -> true);
  }

  @Test
  @Tag("last_tier")
  void aLoneNodeIsReplaced() throws Exception {
    replaceTheLeaderOfSystem(List.of("j1"), _ -> false);
  }

  @Test
  @Tag("last_tier")
  void aLoneNodeAndItsSpareStartBeforeEachStep() throws Exception {
    replaceTheLeaderOfSystem(List.of("j1"), _ -> true);
  }

  @Test
  @Tag("last_tier")
  void aPartitionIsMovedToAPool() throws Exception {
    start(List.of("j1"));
    nodes.start("d1", "data");
    int partition = Partitions.FIRST_DATA;
    var want = WantPartitionIn.newBuilder().setPartition(partition).setPool("data").setReplicas(1);
    system(Operation.newBuilder().setBeginControl(BeginControl.newBuilder().setEpoch(1)));
    system(Operation.newBuilder().setWantPartitionIn(want));

    // The former node deletes its replica after the last step.
    killControllersUntil(
        () -> replicas("j1").stream().noneMatch(one -> one.getPartition() == partition),
        _ -> false);

    assertThat(steps).filteredOn(step -> step.startsWith("SET_PARTITION_GROUP")).hasSize(2);
    assertThat(replicas("d1"))
        .singleElement()
        .extracting(PartitionReplicas::getReplicasList)
        .isEqualTo(List.of("d1"));
  }

  @Test
  void aShardIsMovedWithItsDeduplicationEntries() throws Exception {
    start(List.of("j1"));
    try (var catalogs = FollowedCatalog.open(nodes.store(_ -> {}), connection)) {
      var definition = CollectionDefinition.newBuilder().setName("c").setShards(1);
      system(
          Operation.newBuilder()
              .setCreateCollection(CreateCollection.newBuilder().setDefinition(definition)));
      CollectionState collection = catalogs.refresh().requireCollection("c");
      long id = collection.getId();
      ShardPlacement before = collection.getPlacements(0);
      var open =
          OpenShard.newBuilder()
              .setEpoch(before.getEpoch())
              .setSchemaStamp(collection.getSchemaStamp());
      append(before.getPartition(), "open", of(collection, before).setOpenShard(open));
      long stamp = write(collection, before, "first").getStamp();
      int target = before.getPartition() == Partitions.FIRST_DATA ? 1 : 0;
      var want =
          WantShardIn.newBuilder().setCollectionId(id).setPartition(Partitions.FIRST_DATA + target);
      // SYSTEM accepts moves only in a cluster that has had a controller.
      system(Operation.newBuilder().setBeginControl(BeginControl.newBuilder().setEpoch(1)));
      system(Operation.newBuilder().setWantShardIn(want));

      killControllersUntil(
          () -> {
            ShardPlacement now = catalogs.refresh().requireShard(id, 0);
            return now.getPartition() == want.getPartition() && now.getMovingTo() == 0;
          },
          _ -> false);

      assertThat(steps)
          .map(step -> step.split(" ")[0])
          .containsSubsequence(
              "REMEMBER_REQUESTS", "SEAL_SHARD", "REHOME_SHARD", "OPEN_SHARD", "SETTLE_SHARD");
      ShardPlacement after = catalogs.refresh().requireShard(id, 0);
      assertThat(write(collection, after, "first").getStamp()).isEqualTo(stamp);
      assertThat(write(collection, after, "second").getStamp()).isGreaterThan(stamp);
    }
  }

  private void replaceTheLeaderOfSystem(List<String> members, Predicate<String> restartBefore)
      throws Exception {
    start(members);
    nodes.start(SPARE);
    String leaving =
        patiently()
            .until(() -> members.stream().filter(this::leadsSystem).findAny(), Optional::isPresent)
            .orElseThrow();
    var leave = SetNodeLeaving.newBuilder().setNode(leaving).setLeaving(true);
    long before = system(Operation.newBuilder().setSetNodeLeaving(leave));
    Set<String> wanted = new HashSet<>(nodes.running());
    wanted.remove(leaving);

    killControllersUntil(
        () -> areTheReplicas(wanted) && registry.cluster().orElseThrow().getClockEpoch() == 2,
        restartBefore);

    // A process that starts now needs only the new members.
    if (nodes.running().contains(leaving)) {
      nodes.stop(leaving);
    }
    connection.close();
    connect();
    assertThat(system(Operation.newBuilder().setSetNodeLeaving(leave))).isGreaterThan(before);
  }

  private void grow(List<String> founders, List<String> further, Predicate<String> restartBefore)
      throws Exception {
    start(founders);
    var leave = SetNodeLeaving.newBuilder().setNode("nobody").setLeaving(true);
    long before = system(Operation.newBuilder().setSetNodeLeaving(leave));
    nodes.join(further);
    for (String name : further) {
      nodes.start(name);
    }
    Set<String> all = Set.copyOf(nodes.running());
    killControllersUntil(
        () -> areTheReplicas(all) && registry.cluster().orElseThrow().getClockEpoch() == 2,
        restartBefore);
    nodes.stop(founders.getFirst());
    connection.close();
    connect();
    assertThat(system(Operation.newBuilder().setSetNodeLeaving(leave))).isGreaterThan(before);
  }

  private void killControllersUntil(BooleanSupplier done, Predicate<String> restartBefore)
      throws Exception {
    while (true) {
      Optional<String> next;
      try (var controller = new MortalController(nodes, steps)) {
        patiently()
            .alias("the step after " + steps)
            .until(() -> controller.diedBefore().isPresent() || done.getAsBoolean());
        next = controller.diedBefore();
      }
      if (next.isEmpty()) {
        return;
      }
      if (restartBefore.test(next.get())) {
        restartAll();
      }
    }
  }

  private void restartAll() throws Exception {
    List<String> names = nodes.running();
    nodes.stopAll();
    for (String name : names) {
      try {
        nodes.start(name);
      } catch (VecraftException e) {
        assertThat(e).hasMessageContaining("has been replaced");
      }
    }
  }

  private void start(List<String> members) throws Exception {
    nodes = new JournalNodes(directory, members);
    registry = new ClusterRegistry(nodes.store(_ -> {}));
    for (String name : members) {
      nodes.start(name);
    }
    connect();
  }

  private void connect() {
    connection =
        JournalConnection.open(
            registry.cluster().orElseThrow(), channels, JournalNodes.CLOCK_OFFSET);
  }

  private boolean leadsSystem(String node) {
    return led(node).stream().anyMatch(one -> one.getPartition() == Partitions.SYSTEM);
  }

  private boolean areTheReplicas(Set<String> wanted) {
    return wanted.stream()
        .flatMap(node -> led(node).stream())
        .filter(one -> one.getAgreed() && Set.copyOf(one.getReplicasList()).equals(wanted))
        .map(PartitionReplicas::getPartition)
        .toList()
        .containsAll(connection.made().all());
  }

  private List<PartitionReplicas> led(String node) {
    return replicas(node).stream().filter(PartitionReplicas::getLeads).toList();
  }

  private List<PartitionReplicas> replicas(String node) {
    return JournalAdminServiceGrpc.newBlockingStub(channels.to(nodes.address(node)))
        .describe(DescribeReplicasRequest.getDefaultInstance())
        .getPartitionsList();
  }

  private static Operation.Builder of(CollectionState collection, ShardPlacement shard) {
    return Operation.newBuilder()
        .setCollectionId(collection.getId())
        .setShardEpoch(shard.getEpoch())
        .setSchemaStamp(collection.getSchemaStamp());
  }

  private AppendResult write(CollectionState collection, ShardPlacement shard, String request) {
    return append(
        shard.getPartition(),
        request,
        of(collection, shard).setDelete(Delete.newBuilder().setId("a")));
  }

  private long system(Operation.Builder operation) {
    return append(Partitions.SYSTEM, UUID.randomUUID().toString(), operation).getStamp();
  }

  /** Repeats it until it is acknowledged, which its request id makes safe. */
  private AppendResult append(int partition, String request, Operation.Builder operation) {
    var append =
        Append.newBuilder()
            .setPrincipal("test")
            .setRequestId(request)
            .setRequestDigest(ByteString.copyFromUtf8(request))
            .addOperations(operation);
    var batch = AppendBatchRequest.newBuilder().setPartition(partition).addAppends(append).build();
    return patiently()
        .until(
            () -> connection.journal().appendBatch(batch).get().getResults(0),
            result -> !result.hasFailure());
  }

  private static ConditionFactory patiently() {
    return await().atMost(PATIENCE).pollDelay(Duration.ZERO).ignoreExceptions();
  }
}
