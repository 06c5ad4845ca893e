package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.RealCluster.strong;
import static io.vecraft.coordinator.write.WritesFixture.definition;
import static io.vecraft.coordinator.write.WritesFixture.json;
import static io.vecraft.coordinator.write.WritesFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.expiry.ExpirySweeper;
import io.vecraft.coordinator.read.CountRequestSpec;
import io.vecraft.coordinator.read.HistoryRequestSpec;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Expiry;
import io.vecraft.storage.read.VersionView;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpiryTest {
  private static final String PAST = "{'until':'2020-01-01T00:00:00Z'}";
  private static final String FUTURE = "{'until':'2200-01-01T00:00:00Z'}";

  @TempDir static Path directory;
  private static WritesFixture f;

  @BeforeAll
  static void start() {
    f = new WritesFixture(directory);
  }

  @AfterAll
  static void stop() {
    f.close();
  }

  private final ExpirySweeper sweeper =
      new ExpirySweeper(f.cluster.access, f.cluster.admin.levels());

  private static void create(String name, int shards, Expiry.Builder ttl) {
    f.create(definition(name, shards).putSchema(ttl.getField(), "datetime").setTtl(ttl));
  }

  private static Expiry.Builder until() {
    return Expiry.newBuilder().setField("until");
  }

  @Test
  void aRecordExistsForEveryReadUntilItsDelete() {
    create("reads", 3, until());
    f.upsert("reads", record("due", PAST), record("later", FUTURE), record("never", "{}"));
    assertThat(f.all("reads")).hasSize(3);

    assertThat(sweeper.round()).isFalse();

    assertThat(f.all("reads")).containsOnlyKeys("later", "never");
    assertThat(
            f.cluster.query.read(new CountRequestSpec("reads", Optional.empty(), strong())).count())
        .isEqualTo(2);
    assertThat(f.patch("reads", "due", FUTURE).outcome()).isEqualTo(ItemResult.Outcome.NOT_FOUND);
    VersionView delete =
        f.cluster
            .query
            .read(new HistoryRequestSpec("reads", "due", 9, Optional.empty(), strong()))
            .versions()
            .getFirst();
    assertThat(List.of(delete.kind(), delete.principal())).containsExactly("delete", "expiry");
    assertThat(f.all("reads", strong().at(delete.version() - 1))).containsKey("due");
    assertThat(sweeper.deleted()).isEqualTo(1);
  }

  @Test
  void aRenewalThatRacesTheSweeperSurvives() {
    create("raced", 1, until());
    f.upsert("raced", record("renewed", PAST), record("left", PAST));
    var flagged = new AtomicBoolean();
    f.before(
        append ->
            flagged.compareAndSet(false, append.getOperations(0).getDelete().getVersionRead())
                && flagged.get(),
        () -> f.patch("raced", "renewed", FUTURE));

    sweeper.round();

    assertThat(flagged).isTrue();
    assertThat(f.all("raced")).containsOnlyKeys("renewed");
    assertThat(sweeper.deleted()).isEqualTo(1);
  }

  @Test
  void aPauseThatRacesTheSweeperHolds() {
    create("paused", 1, until());
    f.upsert("paused", record("due", PAST));
    var pause =
        CollectionAdmin.Alteration.of(
            CollectionDefinition.newBuilder().setTtl(until().setPaused(true)).build());
    f.before(
        append -> append.getOperations(0).hasDelete(),
        () -> f.cluster.admin.alter(f.next(), Optional.empty(), "paused", pause));

    sweeper.round();
    sweeper.round();

    assertThat(f.all("paused")).containsOnlyKeys("due");
    assertThat(sweeper.failures()).isZero();
  }

  @Test
  void whileNothingIsDueTheJournalDoesNotGrow() {
    create("idle", 2, until());
    f.upsert("idle", record("later", FUTURE));
    long records = f.journalRecords();

    for (int i = 0; i < 20; i++) {
      assertThat(sweeper.round()).isFalse();
    }

    assertThat(f.journalRecords()).isEqualTo(records);
    // What is written after a long quiet time is still found.
    f.upsert("idle", record("later", PAST));
    sweeper.round();
    assertThat(f.all("idle")).isEmpty();
  }

  @Test
  void anIdleGatewayWhoseClockIsLateDeletesByTheClockOfTheCluster(@TempDir Path own) {
    try (var late = new WritesFixture(own)) {
      late.create(definition("late", 1).putSchema("until", "datetime").setTtl(until()));
      late.upsert(
          "late", record("due", "{'until':'%s'}".formatted(Instant.now().plusSeconds(300))));
      assertThat(late.all("late")).hasSize(1);
      late.cluster.aheadMs = 600_000;
      new ExpirySweeper(late.cluster.access, late.cluster.admin.levels()).round();
      assertThat(late.all("late")).isEmpty();
    }
  }

  @Test
  void aRecordIsNeverDeletedBeforeItsTime() throws InterruptedException {
    create("soon", 1, until());
    Instant time = Instant.now().plusMillis(300);
    f.upsert("soon", record("a", "{'until':'" + time + "'}"));

    Deadline deadline = RealCluster.soon();
    while (sweeper.deleted() == 0) {
      deadline.check("waiting for the expiry");
      sweeper.round();
      Thread.sleep(5);
    }

    VersionView delete =
        f.cluster
            .query
            .read(new HistoryRequestSpec("soon", "a", 1, Optional.empty(), strong()))
            .versions()
            .getFirst();
    assertThat(Stamp.instant(delete.version())).isAfter(time);
  }

  @Test
  void aBacklogIsDeletedInSteps() {
    create("backlog", 1, until());
    int due = 2 * ExpirySweeper.STEP + 7;
    f.upsert(
        "backlog",
        IntStream.range(0, due + 1)
            .mapToObj(i ->
                new WriteItem.Upsert(
                    "r" + i, new float[0], json(i == 5 ? FUTURE : PAST), "", Condition.NONE))
            .toArray(WriteItem.Upsert[]::new));

    assertThat(sweeper.round()).isTrue();
    assertThat(sweeper.deleted()).isEqualTo(ExpirySweeper.STEP);
    assertThat(sweeper.round()).isTrue();
    assertThat(sweeper.round()).isFalse();

    assertThat(f.all("backlog")).containsOnlyKeys("r5");
  }

  @Test
  void theDefaultFillsOnlyAMissingFieldAndARetryKeepsIt() {
    create("filled", 2, Expiry.newBuilder().setField("life.until").setDefaultS(3_600));
    String own = "{'life':" + FUTURE + "}";
    String never = "{'life':{'until':null}}";
    var records =
        List.of(
            record("a", "{'life':{'n':1.50},'z':1}"), record("own", own), record("never", never));
    Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);

    long version = f.cluster.writes.upsert(request("once"), "filled", records, Ack.JOURNAL).stamp();
    f.cluster.writes.transaction(
        f.next(), List.of(new TransactionOperation("filled", record("t", ""))), Ack.JOURNAL);

    Map<String, String> written = f.all("filled");
    assertThat(written).containsEntry("own", own).containsEntry("never", never);
    assertThat(written.get("t")).startsWith("{'life':{'until':'2");
    String time =
        written.get("a").replace("{'life':{'n':1.50,'until':'", "").replace("'},'z':1}", "");
    assertThat(Instant.parse(time).minusSeconds(3_600))
        .isBetween(before, Instant.now().plusSeconds(1));
    assertThat(f.cluster.writes.upsert(request("once"), "filled", records, Ack.JOURNAL).stamp())
        .isEqualTo(version);
    f.patch("filled", "own", "{}");
    assertThat(f.all("filled")).isEqualTo(written);
  }
}
