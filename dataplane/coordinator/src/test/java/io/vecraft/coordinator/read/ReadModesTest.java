package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.FakeCluster;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.coordinator.Share;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.TestSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(Wiring.class)
@Tag("ci_tier")
class ReadModesTest {
  private static final QueryConfig CONFIG = new QueryConfig(1 << 20, Duration.ofMinutes(1), 10);

  @Parameter Wiring wiring;
  private final FakeCluster cluster = new FakeCluster();
  private Wiring.Wired wired;
  private FakeCluster.Node a;
  private FakeCluster.Node b;
  private QueryProcessor query;

  @BeforeEach
  void start() {
    a = cluster.node("a");
    b = cluster.node("b");
    cluster.collection("docs", 2, 3, "l2");
    wired = wiring.wire(cluster, CONFIG);
    query = wired.query;
  }

  @AfterEach
  void stop() throws Exception {
    wired.close();
  }

  private static Deadline soon() {
    return Deadline.afterMillis(30_000);
  }

  private static ReadOptions at(ConsistencyLevel level) {
    return ReadOptions.of(level, soon());
  }

  private static ReadOptions bounded(long ms) {
    return TestReads.bounded(ms, soon());
  }

  private QueryAnswer search(ReadOptions options) {
    return search(options, 1, 1);
  }

  private QueryAnswer search(ReadOptions options, float x, float y) {
    var spec = TestSearch.near(x, y).build();
    return query.read(PlainSearches.one("docs", spec, options));
  }

  private static List<String> ids(QueryAnswer answer) {
    return answer.pages().getFirst().getHitsList().stream()
        .map(h -> h.getRecord().getId())
        .toList();
  }

  private static void assertCode(ErrorCode code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(VecraftException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void equallyNearRecordsComeInOneOrderWhateverKIs() {
    List<String> written = List.of("f", "e", "m", "d", "c", "n", "b", "a", "o", "g");
    for (String id : written) {
      cluster.write("docs", id, written.indexOf(id) % 4 == 0 ? 2 : 1, 1);
    }
    List<String> before = List.of();
    for (int k = 1; k <= written.size(); k++) {
      var spec = TestSearch.near(1, 1).k(k).build();
      ReadOptions options = at(ConsistencyLevel.STRONG);
      List<String> found = ids(query.read(PlainSearches.one("docs", spec, options)));
      assertThat(found).hasSize(k);
      assertThat(found.subList(0, k - 1)).isEqualTo(before);
      before = found;
    }
  }

  @Test
  void eventualReadsAtTheSmallestFrontierWithoutWaiting() {
    cluster.write("docs", "x", 1, 1);
    QueryAnswer answer = search(at(ConsistencyLevel.EVENTUAL));
    assertThat(ids(answer)).isEmpty();
    assertThat(answer.consistency().syncPerformed()).isFalse();
    assertThat(answer.consistency().shardsAnswered()).isEqualTo(3);
    assertThat(cluster.closed).isEmpty();
  }

  @Test
  void strongSeesWhatWasAcknowledgedAtOneInstant() {
    long written = cluster.write("docs", "x", 1, 1);
    QueryAnswer answer = search(at(ConsistencyLevel.STRONG));
    assertThat(ids(answer)).containsExactly("x");
    assertThat(answer.consistency().asOf()).isGreaterThan(written);
    assertThat(answer.consistency().stalenessMs()).isZero();
    assertThat(answer.consistency().syncPerformed()).isTrue();
    assertThat(answer.consistency().sessionStamp()).isEqualTo(answer.consistency().asOf());
  }

  @Test
  void anEventualReadWaitsForReplicasThatAreBehindASwitchOfTheEmbedding() {
    long switched =
        cluster.alter(
            "docs",
            definition -> {
              definition.getStandbyBuilder().setReady(true).getColumnBuilder().setNumber(1);
              definition.addSwitchesBuilder().setFromColumn(1);
            });
    assertThat(search(at(ConsistencyLevel.EVENTUAL)).consistency().asOf())
        .isGreaterThanOrEqualTo(switched);
  }

  @Test
  void readYourWritesWaitsForTheTokenAndNeverGoesBack() {
    long written = cluster.write("docs", "x", 1, 1);
    QueryAnswer first = search(at(ConsistencyLevel.READ_YOUR_WRITES).inSession(written));
    assertThat(ids(first)).containsExactly("x");
    assertThat(first.consistency().asOf()).isGreaterThanOrEqualTo(written);
    QueryAnswer second =
        search(at(ConsistencyLevel.EVENTUAL).inSession(first.consistency().sessionStamp()));
    assertThat(second.consistency().asOf())
        .isGreaterThanOrEqualTo(first.consistency().sessionStamp());
  }

  @Test
  void boundedSyncsOnlyWhenTooStale() throws Exception {
    search(at(ConsistencyLevel.STRONG));
    assertThat(search(bounded(60_000)).consistency().syncPerformed()).isFalse();
    cluster.write("docs", "x", 1, 1);
    Thread.sleep(5);
    QueryAnswer answer = search(bounded(0));
    assertThat(answer.consistency().syncPerformed()).isTrue();
    assertThat(ids(answer)).containsExactly("x");
    assertThat(answer.consistency().maxAllowedStalenessMs()).isZero();
  }

  @Test
  void boundedThatCannotBeKeptIsAnError() {
    a.replicas.values().forEach(r -> r.paused = true);
    b.replicas.values().forEach(r -> r.paused = true);
    var options = TestReads.bounded(0, Deadline.afterMillis(1_000));
    assertThatThrownBy(() -> search(options))
        .isInstanceOfSatisfying(
            VecraftException.class,
            e ->
                // From another process the better error may come too late.
                assertThat(e.code())
                    .isIn(
                        ErrorCode.STALENESS_EXCEEDED,
                        wiring == Wiring.REMOTE_QUERY
                            ? ErrorCode.DEADLINE_EXCEEDED
                            : ErrorCode.STALENESS_EXCEEDED));
  }

  @Test
  void asOfIsRepeatable() {
    long first = cluster.write("docs", "x", 1, 1);
    cluster.write("docs", "y", 1, 1);
    for (int i = 0; i < 2; i++) {
      QueryAnswer answer = search(ReadOptions.asOf(first, soon()));
      assertThat(ids(answer)).containsExactly("x");
      assertThat(answer.consistency().asOf()).isEqualTo(first);
      search(at(ConsistencyLevel.STRONG));
    }
  }

  @Test
  void stampsThatNoClockGaveAreRefused() {
    long future = Stamp.of(Stamp.millis(cluster.acknowledged()) + 100_000, 0, 0);
    assertCode(ErrorCode.STAMP_IN_FUTURE, () -> search(ReadOptions.asOf(future, soon())));
    assertCode(
        ErrorCode.STAMP_IN_FUTURE,
        () -> search(at(ConsistencyLevel.READ_YOUR_WRITES).inSession(future)));
  }

  @Test
  void belowTheWindowIsExpired() {
    long old = cluster.write("docs", "x", 1, 1);
    search(at(ConsistencyLevel.STRONG));
    cluster.nodes.forEach(n -> n.replicas.values().forEach(r -> r.safePoint = r.frontier));
    wired.settle();
    assertCode(ErrorCode.SNAPSHOT_EXPIRED, () -> search(ReadOptions.asOf(old, soon())));
  }

  @Test
  void anUnknownCollectionIsNotFoundButTheDefaultIsEmpty() {
    var spec = TestSearch.near(1).build();
    assertCode(
        ErrorCode.COLLECTION_NOT_FOUND,
        () -> query.read(PlainSearches.one("nope", spec, at(ConsistencyLevel.EVENTUAL))));
    QueryAnswer answer =
        query.read(PlainSearches.one("default", spec, at(ConsistencyLevel.EVENTUAL)));
    assertThat(answer.pages().getFirst().getHitsList()).isEmpty();
    assertThat(answer.consistency().shardsTotal()).isZero();
    assertThat(answer.warnings()).extracting(Warning::code).containsExactly("collection_not_found");
  }

  @Test
  void aPausedReplicaIsPassedOver() {
    long written = cluster.write("docs", "x", 1, 1);
    a.replicas.values().forEach(r -> r.paused = true);
    QueryAnswer answer = search(at(ConsistencyLevel.STRONG));
    assertThat(ids(answer)).containsExactly("x");
    assertThat(answer.consistency().asOf()).isGreaterThan(written);
  }

  @Test
  void aFailingReplicaIsReplacedAndAFailingShardIsNeverHidden() {
    search(at(ConsistencyLevel.STRONG));
    cluster.nodes.forEach(n -> n.replicas.values().forEach(r -> r.frontier += 1));
    wired.settle();
    a.shard(1).failure = Optional.of(ErrorCode.DATA_DAMAGED);
    for (int i = 0; i < 4; i++) {
      assertThat(search(at(ConsistencyLevel.EVENTUAL)).consistency().shardsAnswered()).isEqualTo(3);
    }
    b.shard(1).failure = Optional.of(ErrorCode.UNAVAILABLE);
    // Another query than those that the cache can answer.
    assertThatThrownBy(() -> search(at(ConsistencyLevel.EVENTUAL), 3, 3))
        .isInstanceOf(VecraftException.class);
    var partial = TestReads.partial(ConsistencyLevel.EVENTUAL, soon());
    ConsistencyInfo info = search(partial, 3, 3).consistency();
    assertThat(info.shardsAnswered()).isEqualTo(2);
    assertThat(info.shardsTotal()).isEqualTo(3);
    var strong = TestReads.partial(ConsistencyLevel.STRONG, soon());
    assertThat(search(strong, 3, 3).consistency().shardsAnswered()).isEqualTo(2);
  }

  @Test
  void aPartitionWithoutMajorityStopsStrongReadsOnly() {
    cluster.unavailable.add(2);
    assertCode(ErrorCode.UNAVAILABLE, () -> search(at(ConsistencyLevel.STRONG)));
    assertThat(search(at(ConsistencyLevel.EVENTUAL)).pages().getFirst().getHitsList()).isEmpty();
  }

  @Test
  void theCacheHitsWhileNothingWasAppliedAndNeverAfter() {
    cluster.write("docs", "x", 1, 1);
    assertThat(search(at(ConsistencyLevel.STRONG)).consistency().cacheHit()).isFalse();
    QueryAnswer again = search(at(ConsistencyLevel.STRONG));
    assertThat(again.consistency().cacheHit()).isTrue();
    assertThat(ids(again)).containsExactly("x");
    assertThat(search(at(ConsistencyLevel.STRONG), 2, 2).consistency().cacheHit()).isFalse();
    cluster.write("docs", "y", 1, 1);
    QueryAnswer after = search(at(ConsistencyLevel.STRONG));
    assertThat(after.consistency().cacheHit()).isFalse();
    assertThat(ids(after)).containsExactlyInAnyOrder("x", "y");
    assertThat(after.consistency().indexVersion()).isEqualTo(2);
  }

  @Test
  void theCacheIsBypassedWhileStorageNodesMayKnowOfAnErasure() {
    cluster.write("docs", "x", 1, 1);
    assertThat(ids(search(at(ConsistencyLevel.STRONG)))).containsExactly("x");
    Callable<Boolean> hits = () -> search(at(ConsistencyLevel.EVENTUAL)).consistency().cacheHit();
    Awaitility.await().until(hits);
    cluster.staleCatalog = Optional.of(cluster.catalog);
    cluster.collection("other", 2, 1, "l2");
    Awaitility.await().during(Duration.ofMillis(500)).until(() -> !hits.call());
    cluster.staleCatalog = Optional.empty();
    Awaitility.await().until(hits);
  }

  @Test
  void noReplicaAnswersFromBeforeAnErasureThatOnlyAnotherNodeHasReported() {
    cluster.write("docs", "x", 1, 1);
    assertThat(ids(search(at(ConsistencyLevel.STRONG)))).containsExactly("x");
    var before = cluster.catalog;
    cluster.staleCatalog = Optional.of(before);
    cluster.erase("docs", "x");
    cluster.unavailable.addAll(cluster.closed.keySet());
    Awaitility.await("the report")
        .untilAsserted(() ->
            assertThatThrownBy(() -> search(at(ConsistencyLevel.EVENTUAL)))
                .isInstanceOf(VecraftException.class));
    // The node that knew of it has gone.
    cluster.catalog = before;
    assertThatThrownBy(() -> search(at(ConsistencyLevel.EVENTUAL)))
        .isInstanceOf(VecraftException.class);
  }

  @Test
  void nearestOfAllShardsComeFirst() {
    for (int i = 0; i < 40; i++) {
      cluster.write("docs", "r" + i, i, i);
    }
    QueryAnswer answer = search(at(ConsistencyLevel.STRONG), 0, 0);
    assertThat(ids(answer))
        .containsExactly("r0", "r1", "r2", "r3", "r4", "r5", "r6", "r7", "r8", "r9");
    assertThat(answer.pages().getFirst().getHitsList().getFirst().getScore()).isEqualTo(1f);
  }

  @Test
  void aScrollShowsEachRecordOfItsInstantOnce() {
    var expected = new ArrayList<String>();
    for (int i = 0; i < 25; i++) {
      cluster.write("docs", "r" + i, i, i);
      expected.add("r" + i);
    }
    var seen = new ArrayList<String>();
    Optional<String> cursor = Optional.empty();
    int pages = 0;
    do {
      ScrollAnswer page =
          query.read(
              new ScrollRequestSpec(
                  "docs",
                  Optional.empty(),
                  4,
                  cursor,
                  Include.METADATA,
                  at(ConsistencyLevel.STRONG)));
      page.records().stream().map(RecordView::id).forEach(seen::add);
      cursor = page.cursor();
      cluster.write("docs", "later" + pages++, 1, 1);
    } while (cursor.isPresent());
    assertThat(seen).containsExactlyInAnyOrderElementsOf(expected);
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            cluster.nodes.stream()
                .flatMap(n -> n.replicas.values().stream())
                .allMatch(r -> r.pins.get() == 0));
  }

  private ScrollAnswer page(int limit, Optional<String> cursor, Share share) {
    return query.read(
        new ScrollRequestSpec(
            "docs",
            Optional.empty(),
            limit,
            cursor,
            Include.METADATA,
            at(ConsistencyLevel.STRONG),
            share));
  }

  private static long pinsOf(ScrollAnswer page) {
    return ScrollCursor.decode(page.cursor().orElseThrow()).pins();
  }

  @Test
  void theCustomerWithMostScrollsLosesItsOldestPlace() {
    for (int i = 0; i < 9; i++) {
      cluster.write("docs", "r" + i, i, i);
    }
    var modest = new Share("exporter", "/b");
    ScrollAnswer export = page(1, Optional.empty(), modest);
    var lists = new ArrayList<ScrollAnswer>();
    for (int i = 0; i < 2 * CONFIG.cursorsMax(); i++) {
      lists.add(page(1, Optional.empty(), new Share("user" + i, "/a")));
    }
    assertThat(page(100, Optional.empty(), modest).records()).hasSize(9);

    // A scroll that has kept its place keeps the name of its pins.
    ScrollAnswer oldestKept = lists.get(CONFIG.cursorsMax() + 1);
    ScrollAnswer newestLost = lists.get(CONFIG.cursorsMax());
    assertThat(pinsOf(page(1, export.cursor(), modest))).isEqualTo(pinsOf(export));
    assertThat(pinsOf(page(1, oldestKept.cursor(), Share.NONE))).isEqualTo(pinsOf(oldestKept));
    assertThat(pinsOf(page(1, newestLost.cursor(), Share.NONE))).isNotEqualTo(pinsOf(newestLost));
    assertThat(export.consistency().source()).contains(new ReadSource("docs", ""));
  }

  @Test
  void aCursorBelongsToItsFilter() {
    for (int i = 0; i < 9; i++) {
      cluster.write("docs", "r" + i, i, i);
    }
    ScrollAnswer page =
        query.read(
            new ScrollRequestSpec(
                "docs",
                Optional.empty(),
                2,
                Optional.empty(),
                Include.METADATA,
                at(ConsistencyLevel.STRONG)));
    var other =
        Optional.<io.vecraft.index.filter.Filter>of(
            new io.vecraft.index.filter.Filter.And(List.of()));
    assertCode(
        ErrorCode.INVALID_ARGUMENT,
        () ->
            query.read(
                new ScrollRequestSpec(
                    "docs",
                    other,
                    2,
                    page.cursor(),
                    Include.METADATA,
                    at(ConsistencyLevel.EVENTUAL))));
  }

  @Test
  void getNamesWhatIsMissing() {
    cluster.write("docs", "x", 1, 1);
    GetAnswer answer =
        query.read(
            new GetRequestSpec(
                "docs", List.of("y", "x", "z"), Include.METADATA, at(ConsistencyLevel.STRONG)));
    assertThat(answer.records()).extracting(RecordView::id).containsExactly("x");
    assertThat(answer.missing()).containsExactly("y", "z");
  }

  @Test
  void historyGoesOnByCursor() {
    for (int i = 0; i < 5; i++) {
      cluster.write("docs", "x", i, i);
    }
    var options = at(ConsistencyLevel.STRONG);
    HistoryAnswer first =
        query.read(new HistoryRequestSpec("docs", "x", 3, Optional.empty(), options));
    assertThat(first.versions()).hasSize(3);
    HistoryAnswer rest =
        query.read(new HistoryRequestSpec("docs", "x", 3, first.cursor(), options));
    assertThat(rest.versions()).hasSize(2);
    assertThat(rest.cursor()).isEmpty();
    assertCode(
        ErrorCode.RECORD_NOT_FOUND,
        () -> query.read(new HistoryRequestSpec("docs", "nope", 3, Optional.empty(), options)));
  }

  @Test
  void vectorsThatCannotBeSearchedForAreRefused() {
    assertCode(ErrorCode.INVALID_VECTOR, () -> search(at(ConsistencyLevel.EVENTUAL), Float.NaN, 1));
    assertCode(
        ErrorCode.INVALID_VECTOR, () -> search(at(ConsistencyLevel.EVENTUAL), Float.MAX_VALUE, 1));
    cluster.collection("angles", 2, 1, "cosine");
    wired.settle();
    var zero = TestSearch.near(new float[2]).build();
    assertCode(
        ErrorCode.INVALID_VECTOR,
        () -> query.read(PlainSearches.one("angles", zero, at(ConsistencyLevel.EVENTUAL))));
  }

  @Test
  void collectionsAreDescribedWithTheirReplicas() {
    cluster.write("docs", "x", 1, 1);
    search(at(ConsistencyLevel.STRONG));
    CollectionDescription docs = query.read(new Read.Describe("docs", soon()));
    assertThat(docs.state()).isEqualTo(cluster.catalog.requireCollection("docs"));
    assertThat(docs.records()).isEqualTo(1);
    assertThat(docs.shards()).hasSize(3);
    assertThat(docs.shards().getFirst().replicas())
        .extracting(CollectionDescription.ReplicaDescription::node)
        .containsExactlyInAnyOrder("a", "b");
    assertThat(query.read(new Read.DescribeAll(soon())))
        .extracting(CollectionDescription::state)
        .containsExactly(docs.state());
    assertCode(ErrorCode.COLLECTION_NOT_FOUND, () -> query.read(new Read.Describe("nope", soon())));
  }
}
