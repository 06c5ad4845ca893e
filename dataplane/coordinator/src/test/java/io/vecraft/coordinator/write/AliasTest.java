package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.RealCluster.strong;
import static io.vecraft.coordinator.write.WritesFixture.assertRefused;
import static io.vecraft.coordinator.write.WritesFixture.definition;
import static io.vecraft.coordinator.write.WritesFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.coordinator.AliasGuard;
import io.vecraft.coordinator.Allowance;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.QueryWiring;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.append.RequestIdGuard;
import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.coordinator.read.CountRequestSpec;
import io.vecraft.coordinator.read.QueryConfig;
import io.vecraft.coordinator.read.QueryCoordinator;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.coordinator.read.ScrollAnswer;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.coordinator.read.TestReads;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.CollectionHistory;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.AliasAction;
import io.vecraft.proto.journal.Record;
import io.vecraft.storage.read.Include;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AliasTest {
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

  private static AliasAction set(String alias, String collection) {
    return AliasAction.newBuilder().setAlias(alias).setCollection(collection).build();
  }

  private static long change(AliasAction... actions) {
    return f.cluster.admin.changeAliases(f.next(), List.of(actions));
  }

  /** Creates NAME-1 with the alias NAME, and NAME-2. */
  private static void pair(String name) {
    f.create(definition(name + "-1", 3));
    f.create(definition(name + "-2", 2));
    change(set(name, name + "-1"));
  }

  /** Another gateway, which learns of changes only when it asks. */
  private static ClusterAccess lagging() {
    CatalogSource newest = f.cluster.access.catalogs();
    var known = new AtomicReference<>(newest.refresh());
    var source =
        new CatalogSource() {
          @Override
          public Catalog current() {
            return known.get();
          }

          @Override
          public Catalog refresh() {
            return known.updateAndGet(old -> newest.refresh());
          }
        };
    return new ClusterAccess(f.cluster.journal, f.cluster.clock, source, () -> f.cluster.nodes);
  }

  private static WritePath writes(ClusterAccess access) {
    return new JournalWritePath(
        access, f.cluster.admin, RequestIdGuard.ofThisProcess(), 100, 1 << 20);
  }

  @Test
  void noWriteReachesTheFormerCollectionThroughAGatewayThatLags() {
    pair("live");
    f.upsert("live", record("before", "{}"));
    List<WritePath> gateways = Stream.generate(() -> writes(lagging())).limit(3).toList();

    change(set("live", "live-2"));

    gateways.get(0).upsert(f.next(), "live", List.of(record("a", "{}")), Ack.JOURNAL);
    var inTransaction = new TransactionOperation("live", record("b", "{}"));
    gateways.get(1).transaction(f.next(), List.of(inTransaction), Ack.JOURNAL);
    assertThat(f.all("live")).containsOnlyKeys("a", "b");
    gateways.get(2).deleteByFilter(f.next(), "live", Filter.ALL, Ack.JOURNAL);
    assertThat(f.all("live-2")).isEmpty();
    assertThat(f.all("live-1")).containsOnlyKeys("before");
  }

  @Test
  void aDeleteByFilterThatTheChangeOvertakesBeginsAgain() {
    pair("overtaken");
    f.upsert("overtaken-1", record("old", "{}"));
    f.upsert("overtaken-2", record("new", "{}"));
    f.before(a -> a.getOperations(0).hasDelete(), () -> change(set("overtaken", "overtaken-2")));

    FilterAnswer answer =
        f.cluster.writes.deleteByFilter(f.next(), "overtaken", Filter.ALL, Ack.JOURNAL);

    assertThat(answer.changed()).isEqualTo(1);
    assertThat(f.all("overtaken-1")).containsOnlyKeys("old");
    assertThat(f.all("overtaken-2")).isEmpty();
  }

  @Test
  void theSessionOfAChangeReadsTheNewCollectionThroughAProcessThatLags() {
    pair("session");
    f.upsert("session-1", record("old", "{}"));
    try (var query = new QueryCoordinator(QueryConfig.defaults(), lagging())) {
      long token = change(set("session", "session-2"));
      // The replicas of the former collection reach the token, too.
      assertThat(f.all("session-1")).hasSize(1);
      var read =
          ReadOptions.of(ConsistencyLevel.READ_YOUR_WRITES, RealCluster.soon()).inSession(token);

      assertThat(query.read(new CountRequestSpec("session", Optional.empty(), read)).count())
          .isZero();
    }
  }

  private static AliasGuard guard(Allowance... granted) {
    return new AliasGuard(Optional.of(List.of(granted)), Map.of());
  }

  private static Allowance only(String collections, String filter) {
    return new Allowance(
        collections, Allowance.EVERY_TENANT, Optional.of(FilterParser.fromSql(filter)));
  }

  private static long count(QueryProcessor query, String name, AliasGuard guard) {
    var read = TestReads.guarded(ConsistencyLevel.STRONG, RealCluster.soon(), guard);
    return query.read(new CountRequestSpec(name, Optional.empty(), read)).count();
  }

  @Test
  void theFilterIsThatOfTheCollectionWhichIsRead() throws Exception {
    pair("roles");
    for (String name : List.of("roles-1", "roles-2")) {
      f.upsert(name, record("a", "{'n':1}"), record("b", "{'n':2}"), record("c", "{'n':2}"));
    }
    AliasGuard guard = guard(only("roles-*", "n = 1"), only("roles-2", "n = 2"));
    try (var wiring = new QueryWiring(f.cluster)) {
      QueryProcessor remote = wiring.remote(f.cluster.query);
      assertThat(count(remote, "roles", guard)).isEqualTo(1);
      change(set("roles", "roles-2"));
      assertThat(count(remote, "roles", guard)).isEqualTo(3);
      assertThat(count(remote, "roles", guard(only("roles-2", "n = 2")))).isEqualTo(2);
      // The gateway took the name for a collection, or the collection for an alias.
      for (String name : List.of("roles", "roles-1")) {
        AliasGuard stale = guard(Allowance.of(name.equals("roles") ? "roles" : "roles-2"));
        assertRefused(ErrorCode.PERMISSION_DENIED, "", () -> count(remote, name, stale));
      }
    }
  }

  @Test
  void anAliasIsMovedOrRemovedOnlyWithAGrantOnItsCollection() {
    pair("taken");
    AliasGuard guard = guard(Allowance.of("taken"), Allowance.of("taken-2"));
    var context =
        new WriteContext("t", false, "p", "", 0, RealCluster.soon(), guard, Optional.empty());
    for (String target : List.of("taken-2", "")) {
      assertRefused(
          ErrorCode.PERMISSION_DENIED,
          "",
          () -> f.cluster.admin.changeAliases(context, List.of(set("taken", target))));
    }
    assertThat(f.cluster.admin.aliases()).containsEntry("taken", "taken-1");
  }

  @Test
  void aRequestIsNotCarriedToACollectionThatItWasNotCheckedFor() {
    pair("guarded");
    WritePath gateway = writes(lagging());
    change(set("guarded", "guarded-2"));
    var granted =
        new AliasGuard(
            Optional.of(List.of(Allowance.of("guarded-1"), Allowance.of("guarded"))), Map.of());
    var embedded = new AliasGuard(Optional.empty(), Map.of("guarded", "{}"));

    Map.of(granted, ErrorCode.PERMISSION_DENIED, embedded, ErrorCode.UNAVAILABLE)
        .forEach((guard, code) -> {
          String field = code == ErrorCode.UNAVAILABLE ? "embedding" : "";
          var context =
              new WriteContext("g", false, "p", "", 0, RealCluster.soon(), guard, Optional.empty());
          assertRefused(
              code,
              field,
              () -> gateway.upsert(context, "guarded", List.of(record("a", "{}")), Ack.JOURNAL));
          var read = TestReads.guarded(ConsistencyLevel.EVENTUAL, RealCluster.soon(), guard);
          assertRefused(code, field, () -> f.all("guarded", read));
        });
    assertThat(f.all("guarded-1")).isEmpty();
    assertThat(f.all("guarded-2")).isEmpty();
  }

  @Test
  void aScrollStaysWithTheCollectionInWhichItBegan() {
    pair("scrolled");
    f.upsert("scrolled", record("a", "{}"), record("b", "{}"), record("c", "{}"));
    Function<Optional<String>, ScrollAnswer> page =
        cursor ->
            f.cluster.query.read(
                new ScrollRequestSpec(
                    "scrolled", Optional.empty(), 2, cursor, Include.NOTHING, strong()));
    ScrollAnswer first = page.apply(Optional.empty());

    change(set("scrolled", "scrolled-2"));

    assertThat(page.apply(first.cursor()).records()).hasSize(1);
  }

  @Test
  void aliasesAndCollectionsShareTheirNames() {
    pair("shared");
    Map<String, String> before = f.cluster.admin.aliases();
    AliasAction good = set("shared", "shared-2");

    assertRefused(
        ErrorCode.COLLECTION_EXISTS,
        "actions[1].set",
        () -> change(good, set("shared-1", "shared-2")));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        "actions[1].collection",
        () -> change(good, set("x", "shared")));
    assertRefused(
        ErrorCode.COLLECTION_NOT_FOUND,
        "actions[1].collection",
        () -> change(good, set("x", "none")));
    assertRefused(ErrorCode.NOT_FOUND, "actions[1].remove", () -> change(good, set("none", "")));
    assertRefused(ErrorCode.COLLECTION_EXISTS, "name", () -> f.create(definition("shared", 3)));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        "collection",
        () -> f.cluster.admin.drop(f.next(), Optional.empty(), "shared"));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        "collection",
        () -> f.cluster.admin.swap(f.next(), "shared", "shared-2"));
    AliasAction[] many =
        IntStream.range(0, 1_000)
            .mapToObj(i -> set("n" + i, "shared-2"))
            .toArray(AliasAction[]::new);
    assertRefused(ErrorCode.LIMIT_EXCEEDED, "actions[100].set", () -> change(many));
    List<TransactionOperation> twice =
        Stream.of("shared", "shared-1")
            .map(name -> new TransactionOperation(name, record("a", "{}")))
            .toList();
    assertRefused(
        ErrorCode.DUPLICATE_ID,
        "operations[1].id",
        () -> f.cluster.writes.transaction(f.next(), twice, Ack.JOURNAL));
    assertThat(f.cluster.admin.aliases()).isEqualTo(before);
  }

  @Test
  void anAliasKeepsItsNameThroughASwapAndEndsWithItsCollection() {
    pair("swapped");
    f.upsert("swapped-2", record("second", "{}"));

    WriteContext once = f.next();
    f.cluster.admin.swap(once, "swapped-1", "swapped-2");
    f.cluster.admin.swap(once, "swapped-1", "swapped-2");

    assertThat(f.cluster.admin.aliases()).containsEntry("swapped", "swapped-1");
    assertThat(f.all("swapped")).containsOnlyKeys("second");
    f.cluster.admin.drop(f.next(), Optional.empty(), "swapped-1");
    assertThat(f.cluster.admin.aliases()).doesNotContainKey("swapped");
    f.create(definition("swapped", 1));
  }

  @Test
  void theHistoryOfCollectionsNamesBothSidesOfAMove() {
    pair("told");
    change(set("told", "told-2"));
    var history = new CollectionHistory();
    List<CollectionHistory.Event> last = List.of();

    for (Record record : f.cluster.lineage.records(Partitions.SYSTEM, 1, 10_000).getRecordsList()) {
      last = history.add(record);
    }

    assertThat(last.stream().map(event -> event.kind() + " " + event.detail()))
        .containsExactly("change_aliases has no alias", "change_aliases has told");
  }

  @Test
  void aRetryChangesNothingAgain() {
    pair("retried");
    List<AliasAction> remove = List.of(set("retried", ""));
    f.cluster.admin.changeAliases(request("remove"), remove);
    change(set("retried", "retried-2"));

    f.cluster.admin.changeAliases(request("remove"), remove);

    assertThat(f.cluster.admin.aliases()).containsEntry("retried", "retried-2");
  }
}
