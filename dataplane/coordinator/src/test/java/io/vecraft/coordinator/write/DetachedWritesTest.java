package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.write.WritesFixture.definition;
import static io.vecraft.coordinator.write.WritesFixture.json;
import static io.vecraft.coordinator.write.WritesFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.append.MovedRetry;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.coordinator.request.FilterPatch;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.Operations;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.ShardFamilies;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.client.ShardMove;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.BeginControl;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PlacedBy;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.WantShardIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Writes and their retries while the children of a shard go to other partitions. */
class DetachedWritesTest {
  private static final int RECORDS = 40;

  @TempDir Path directory;
  private WritesFixture f;
  private int home;
  private int other;

  @BeforeEach
  void start() {
    f = new WritesFixture(directory);
    f.create(definition("c", 1).putSchema("n", "integer"));
    f.system(Operation.newBuilder().setBeginControl(BeginControl.newBuilder().setEpoch(1)));
    home = shard(0).getPartition();
    other = home == 3 ? 4 : 3;
  }

  @AfterEach
  void stop() {
    f.close();
  }

  private CollectionState collection() {
    return f.cluster.access.catalogs().refresh().requireCollection("c");
  }

  private ShardPlacement shard(int number) {
    return collection().getPlacements(number);
  }

  private void want(int shard, int partition) {
    f.cluster.admin.wantShardIn(f.next(), "c", shard, partition);
  }

  private void carry(int shard, JournalApi journal) {
    try {
      new ShardMove(
              journal, f.cluster.access.catalogs()::refresh, "control/test", Duration.ofMinutes(1))
          .carryThrough(collection(), shard(shard), 1);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void move(int shard, int partition) {
    want(shard, partition);
    for (ShardPlacement one : collection().getPlacementsList()) {
      if (ShardFamilies.leadsMove(collection(), shard(one.getShard()))) {
        carry(one.getShard(), f.cluster.journal);
      }
    }
  }

  /** Moves until the controller fails at the first record of a kind; returns that record. */
  private AppendBatchRequest moveUntil(int shard, Operation.KindCase kind) {
    want(shard, other);
    var lost = new ArrayList<AppendBatchRequest>();
    var journal =
        new LossyJournal(
            f.cluster.journal,
            batch ->
                batch.getAppends(0).getOperations(0).getKindCase() == kind && lost.add(batch)
                    ? LossyJournal.Fate.REFUSED
                    : LossyJournal.Fate.ARRIVES);
    assertThatThrownBy(() -> carry(shard, journal)).hasMessageContaining("refused by the test");
    return lost.getFirst();
  }

  /** Creates records; a second application would be a conflict. */
  private WriteAnswer create(String name) {
    List<WriteItem.Upsert> items =
        IntStream.range(0, RECORDS)
            .mapToObj(i ->
                new WriteItem.Upsert(
                    name + i, new float[] {1, 2}, json("{'n':1}"), "", Condition.IF_ABSENT))
            .toList();
    return f.cluster.writes.upsert(request(name), "c", items, Ack.JOURNAL);
  }

  /** The same, but the part of the detached shard is not written. */
  private void createHalf(String name) {
    f.before(
        append -> append.getOperations(0).getDetachedShard() != 0,
        () -> {
          throw new VecraftException(ErrorCode.UNAVAILABLE, "refused by the test");
        });
    create(name);
    assertThat(f.all("c")).hasSizeBetween(1, RECORDS - 1);
  }

  private void assertAppliedOnce(String name, WriteAnswer answer) {
    assertThat(answer.results())
        .hasSize(RECORDS)
        .allMatch(result -> result.outcome() == ItemResult.Outcome.CREATED);
    assertThat(f.all("c").keySet()).filteredOn(id -> id.startsWith(name)).hasSize(RECORDS);
    assertThat(f.cluster.lineage.operation(name, _ -> true).operations())
        .hasSize(RECORDS)
        .allMatch(operation -> operation.outcome().equals("created"));
  }

  @Test
  void retriesHaveTheirFirstOutcomesAfterEveryMove() {
    f.upsert("c", record("a3", "{}"), record("a17", "{}"));
    WriteAnswer created = create("a");
    var patch =
        new FilterPatch(
            FilterParser.fromSql("n = 1"), json("{'n':2}"), (_, all) -> List.copyOf(all));
    FilterAnswer patched =
        f.cluster.writes.patchByFilter(request("patch"), "c", patch, Ack.JOURNAL);
    f.split(0, 1);

    // Each move hands over entries that the one before has handed over.
    for (int[] step : new int[][] {{0, other}, {1, home}, {3, other}, {2, home}, {0, home}}) {
      move(step[0], step[1]);
      long records = f.journalRecords();
      assertThat(create("a")).isEqualTo(created);
      assertThat(f.cluster.writes.patchByFilter(request("patch"), "c", patch, Ack.JOURNAL))
          .isEqualTo(patched);
      assertThat(f.journalRecords()).isEqualTo(records);
    }
    assertThat(collection().getPlacementsList()).allMatch(shard -> shard.getPartition() == home);
  }

  @Test
  void aHalfWrittenRequestIsCompletedAfterTheChildrenMeetAgain() {
    f.split(0);
    move(1, other);
    assertThat(shard(2).getPartition()).isEqualTo(home);
    createHalf("a");
    move(1, home);

    assertAppliedOnce("a", create("a"));
  }

  @Test
  void anAttemptThatWasRoutedBeforeTheDetachmentIsNoDuplicateOfAHalf() {
    f.split(0);
    f.before(
        append -> append.getRequestId().equals("a"),
        () -> {
          move(1, other);
          createHalf("a");
        });

    assertAppliedOnce("a", create("a"));
  }

  @Test
  void aChunkOfAFilterIsDividedWhenItsShardIs() {
    create("a");
    f.before(
        append -> append.getOperations(0).hasPatch(),
        () -> {
          f.split(0);
          move(2, other);
        });
    var patch =
        new FilterPatch(
            FilterParser.fromSql("n = 1"), json("{'n':2}"), (_, all) -> List.copyOf(all));

    assertThat(f.cluster.writes.patchByFilter(f.next(), "c", patch, Ack.APPLIED).changed())
        .isEqualTo(RECORDS);
    assertThat(f.all("c").values()).hasSize(RECORDS).containsOnly("{'n':2}");
  }

  @Test
  void aRetryIsDividedByTheSameSizes() {
    f.split(0);
    IntSupplier bytes =
        () -> Operations.bytes(Operations.of(collection(), Optional.empty(), record("a", "{}")));
    int before = bytes.getAsInt();
    move(ShardHash.shardOf(collection(), "a"), other);

    assertThat(bytes.getAsInt()).isEqualTo(before);
  }

  @Test
  void writesWaitForASealedSiblingAndRetriesDoNot() {
    WriteAnswer first = create("a");
    f.split(0);
    moveUntil(1, Operation.KindCase.REHOME_SHARD);
    assertThat(create("a")).isEqualTo(first);
    var attempts = new AtomicInteger();
    f.before(
        append ->
            append.getRequestId().equals("b") && attempts.incrementAndGet() > MovedRetry.ATTEMPTS,
        () -> carry(1, f.cluster.journal));

    assertAppliedOnce("b", create("b"));
  }

  @ParameterizedTest
  @EnumSource(names = {"SEAL_SHARD", "REHOME_SHARD", "OPEN_SHARD", "SETTLE_SHARD"})
  void aSiblingOvertakesAMoveThatHasFailed(Operation.KindCase step) {
    create("a");
    f.split(0, 2);
    moveUntil(1, step);
    WritesFixture.assertRefused(ErrorCode.CONFLICT, "partition", () -> want(0, other));
    want(3, other);
    carry(3, f.cluster.journal);
    carry(1, f.cluster.journal);

    assertAppliedOnce("a", create("a"));
    assertAppliedOnce("b", create("b"));
  }

  @Test
  void aDeposedControllerHandsNothingOverAfterTheDetachment() {
    create("a");
    f.split(0);
    AppendBatchRequest late = moveUntil(1, Operation.KindCase.REMEMBER_REQUESTS);
    carry(1, f.cluster.journal);

    assertThat(f.cluster.journal.appendBatch(late).join().getResults(0).getFailure().getCode())
        .isEqualTo("moved");
  }

  @Test
  void duringAnUpgradeAChildMovesWithItsFamily() {
    f.close();
    f = new WritesFixture(directory.resolve("older"));
    f.cluster.levels =
        (level, _) -> level < FeatureLevels.GROWTH ? List.of() : List.of("a node is older");
    f.create(definition("c", 1));
    f.system(Operation.newBuilder().setBeginControl(BeginControl.newBuilder().setEpoch(1)));
    f.split(0);

    move(1, other);
    assertThat(shard(2).getPartition()).isEqualTo(other);

    f.cluster.levels = NodeLevels.ONE_PROCESS;
    move(1, home);
    assertThat(List.of(shard(1).getPartition(), shard(2).getPartition()))
        .containsExactly(home, other);
  }

  @Test
  void aMoveByHandWaitsForThatOfTheController() throws Exception {
    f.split(0);
    f.system(
        Operation.newBuilder()
            .setWantShardIn(
                WantShardIn.newBuilder()
                    .setCollectionId(collection().getId())
                    .setShard(1)
                    .setPartition(other)
                    .setPlacedBy(PlacedBy.CONTROLLER)));
    var byHand = new FutureTask<>(() -> want(1, home), true);
    Thread caller = Thread.ofPlatform().start(byHand);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> byHand.isDone() || caller.getState() == Thread.State.TIMED_WAITING);

    carry(1, f.cluster.journal);

    byHand.get();
    assertThat(shard(1).getMovingTo()).isEqualTo(home);
  }
}
