package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.write.WritesFixture.assertRefused;
import static io.vecraft.coordinator.write.WritesFixture.definition;
import static io.vecraft.coordinator.write.WritesFixture.json;
import static io.vecraft.coordinator.write.WritesFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.coordinator.QueryWiring;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.append.RequestIdGuard;
import io.vecraft.coordinator.read.CountRequestSpec;
import io.vecraft.coordinator.read.GetAnswer;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.read.HistoryRequestSpec;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.coordinator.read.TenantsAnswer;
import io.vecraft.coordinator.read.TenantsSpec;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.FilterPatch;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.storage.TenantCounts;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.TestSearch;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tenants where storage nodes and query processors are other processes. */
class TenantWiringTest {
  @TempDir private Path directory;

  @Test
  void otherProcessesReadOneTenantFromOneShard() throws Exception {
    try (var f = new WritesFixture(directory);
        var wiring = new QueryWiring(f.cluster)) {
      f.create(definition("docs", 8).setTenancy(true));
      for (int i = 0; i < 20; i++) {
        var records = List.of(record("same", "{'of':" + i + "}"), record("only-" + i, "{}"));
        f.cluster.writes.upsert(
            f.next().ofTenant(Optional.of("t" + i)), "docs", records, Ack.APPLIED);
      }
      QueryProcessor query =
          wiring.remote(wiring.over(List.of(wiring.remote(f.cluster.nodes.getFirst()))));
      ReadOptions own = RealCluster.strong().ofTenant(Optional.of("t7"));

      var spec = TestSearch.near(1, 2).k(50).build();
      QueryAnswer found = query.read(PlainSearches.one("docs", spec, own));
      assertThat(found.pages().getFirst().getHitsList())
          .extracting(hit -> hit.getRecord().getId())
          .containsExactly("only-7", "same");
      assertThat(found.consistency().shardsTotal()).isEqualTo(1);
      GetAnswer got =
          query.read(new GetRequestSpec("docs", List.of("same", "only-8"), Include.METADATA, own));
      assertThat(got.records().getFirst().metadata()).isEqualTo(json("{'of':7}"));
      assertThat(got.missing()).containsExactly("only-8");
      assertThat(query.read(new CountRequestSpec("docs", Optional.empty(), own)).count())
          .isEqualTo(2);
      assertThat(
              query
                  .read(
                      new ScrollRequestSpec(
                          "docs", Optional.empty(), 50, Optional.empty(), Include.NOTHING, own))
                  .records())
          .extracting(RecordView::id)
          .containsExactly("only-7", "same");
      assertThat(
              query
                  .read(new HistoryRequestSpec("docs", "same", 5, Optional.empty(), own))
                  .versions())
          .hasSize(1);
      QueryTree all = QueryTree.newBuilder().setK(50).build();
      assertThat(
              query
                  .read(new QuerySpec("docs", List.of(all), own))
                  .pages()
                  .getFirst()
                  .getHitsCount())
          .isEqualTo(2);
      TenantsAnswer page =
          query.read(new TenantsSpec("docs", 3, Optional.of("t1"), RealCluster.strong()));
      assertThat(page.tenants())
          .extracting(TenantCounts.Entry::getTenant)
          .containsExactly("t10", "t11", "t12");
      assertThat(page.cursor()).contains("t12");
      assertRefused(
          ErrorCode.TENANT_REQUIRED,
          Tenants.HEADER,
          () -> query.read(new CountRequestSpec("docs", Optional.empty(), RealCluster.strong())));
    }
  }

  @Test
  void theBoundsOnPatchesMeasureTheRecordsOfTheTenant() {
    try (var f = new WritesFixture(directory)) {
      f.create(definition("docs", 4).setTenancy(true));
      Function<String, WriteContext> as = tenant -> f.next().ofTenant(Optional.of(tenant));
      String half = "x".repeat(600_000);
      List<WriteItem.Upsert> large =
          IntStream.range(0, 57).mapToObj(i -> record("r" + i, "{'own':'" + half + "'}")).toList();
      large.forEach(
          one -> f.cluster.writes.upsert(as.apply("large"), "docs", List.of(one), Ack.APPLIED));
      f.cluster.writes.upsert(as.apply("small"), "docs", List.of(record("r0", "{}")), Ack.APPLIED);

      var grow =
          List.of(
              new TransactionOperation(
                  "docs",
                  new WriteItem.Patch("r0", json("{'more':'" + half + "'}"), Condition.NONE)));
      assertThatThrownBy(() -> f.cluster.writes.transaction(as.apply("large"), grow, Ack.APPLIED))
          .hasMessageContaining("metadata of record r0 larger");
      f.cluster.writes.transaction(as.apply("small"), grow, Ack.APPLIED);

      var patch =
          new FilterPatch(Filter.ALL, json("{'n':1}"), (_, patches) -> List.copyOf(patches));
      assertThat(
              f.cluster
                  .writes
                  .patchByFilter(as.apply("large"), "docs", patch, Ack.APPLIED)
                  .changed())
          .isEqualTo(large.size());
      var all =
          new ScrollRequestSpec(
              "docs",
              Optional.empty(),
              100,
              Optional.empty(),
              Include.NOTHING,
              RealCluster.strong().ofTenant(Optional.of("large")));
      // They are more than one record of the journal may patch.
      assertThat(f.cluster.query.read(all).records().stream().map(RecordView::version).distinct())
          .hasSize(2);

      var twoVersions =
          new JournalWritePath(
              f.cluster.access,
              f.cluster.admin,
              RequestIdGuard.with(f.cluster.access.journal()),
              2,
              1 << 20);
      assertThatThrownBy(
              () -> twoVersions.patchByFilter(as.apply("small"), "docs", patch, Ack.APPLIED))
          .hasMessageContaining("record r0 has 2 versions");
    }
  }

  @Test
  void tenancyNeedsItsFeatureLevelWhateverElseADefinitionHas() {
    var texts = CollectionDefinition.newBuilder().setName("Any name").setTenancy(true).build();
    assertThat(FeatureLevels.need(texts).level()).isEqualTo(FeatureLevels.ACCESS);
    try (var f = new WritesFixture(directory)) {
      f.create(definition("docs", 1).setTenancy(true));
      assertThat(f.cluster.access.catalogs().refresh().featureLevel())
          .isEqualTo(FeatureLevels.ACCESS);
    }
  }

  /** The values are part of the format on disk. */
  @Test
  void theTenantAloneDecidesTheShard() {
    var docs =
        CollectionState.newBuilder()
            .setDefinition(definition("docs", 256).setTenancy(true))
            .build();
    // MurmurHash3 of "hello" is 0x248bfa47.
    assertThat(Stream.of("hello/1", "hello/a/b", "hello//").map(id -> ShardHash.shardOf(docs, id)))
        .containsOnly(0x24);
  }
}
