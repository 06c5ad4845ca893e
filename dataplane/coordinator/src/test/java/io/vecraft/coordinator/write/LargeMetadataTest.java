package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.RealCluster.strong;
import static io.vecraft.coordinator.write.WritesFixture.assertRefused;
import static io.vecraft.coordinator.write.WritesFixture.definition;
import static io.vecraft.coordinator.write.WritesFixture.json;
import static io.vecraft.coordinator.write.WritesFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.read.HistoryAnswer;
import io.vecraft.coordinator.read.HistoryRequestSpec;
import io.vecraft.coordinator.read.QueryCoordinator;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.proto.journal.AliasAction;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.SearchSpec;
import io.vecraft.storage.read.TestSearch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeMetadataTest {
  private static final int MIB = 1 << 20;

  @TempDir Path directory;

  /** Metadata of exactly so many bytes. */
  private static String of(String key, int bytes) {
    return "{'" + key + "':'" + "x".repeat(bytes - key.length() - 7) + "'}";
  }

  @Test
  void anOversizedPatchOfAnOldJournalKeepsItsConflict() throws IOException {
    Map<String, String> expected;
    try (var f = new WritesFixture(directory)) {
      f.cluster.levels =
          (level, catalog) -> level < FeatureLevels.SEARCH ? List.of() : List.of("node old");
      f.create(definition("docs", 1));
      f.upsert("docs", record("a", of("a", 60_000)));
      ItemResult refused = f.patch("docs", "a", of("b", 10_000));
      assertThat(refused.outcome()).isEqualTo(ItemResult.Outcome.CONFLICT);
      assertThat(f.patch("docs", "a", "{'c':1}").outcome()).isEqualTo(ItemResult.Outcome.UPDATED);
      assertRefused(ErrorCode.CONFLICT, "", () -> f.upsert("docs", record("b", of("a", 70_000))));
      var alias = List.of(AliasAction.newBuilder().setAlias("x").setCollection("docs").build());
      assertRefused(
          ErrorCode.CONFLICT, "actions", () -> f.cluster.admin.changeAliases(f.next(), alias));
      String text = "y".repeat(10_000);
      f.upsert(
          "docs",
          new WriteItem.Upsert(
              "t", new float[] {1, 2}, json(of("a", 60_000)), text, Condition.NONE));

      f.cluster.levels = NodeLevels.ONE_PROCESS;
      f.upsert("docs", record("b", of("a", 70_000)));
      assertThat(f.patch("docs", "a", of("d", 10_000)).outcome())
          .isEqualTo(ItemResult.Outcome.UPDATED);
      expected = f.all("docs");
      assertThat(expected.get("a")).contains("'c'", "'d'").doesNotContain("'b'");
      assertThat(expected.get("t")).doesNotContain("text");
    }
    MoreFiles.deleteRecursively(directory.resolve("node-0"), RecursiveDeleteOption.ALLOW_INSECURE);
    try (var replayed = new WritesFixture(directory)) {
      assertThat(replayed.all("docs")).isEqualTo(expected);
    }
  }

  @Test
  void onlyALargePatchRaisesTheLevel() {
    try (var f = new WritesFixture(directory)) {
      f.create(definition("docs", 1));
      f.upsert("docs", record("a", of("a", 60_000)));
      f.patch("docs", "a", "{'c':1}");
      assertThat(f.cluster.access.catalogs().refresh().featureLevel())
          .isLessThan(FeatureLevels.SEARCH);
      assertThat(f.patch("docs", "a", of("b", 10_000)).outcome())
          .isEqualTo(ItemResult.Outcome.UPDATED);
    }
    try (var restarted = new WritesFixture(directory)) {
      var small = new WriteItem.Patch("a", json("{'d':1}"), Condition.NONE);
      var context = request("after-restart");
      var answer = restarted.cluster.writes.patch(context, "docs", small, Ack.APPLIED);
      assertThat(answer.results().getFirst().outcome()).isEqualTo(ItemResult.Outcome.UPDATED);
    }
  }

  @Test
  void aTransactionCannotGrowARecordBeyondTheLimit() {
    try (var f = new WritesFixture(directory)) {
      f.create(definition("docs", 3));
      f.upsert("docs", record("a", of("a", 600_000)), record("b", "{}"));
      var small = patch("b", "{'n':1}");

      assertRefused(
          ErrorCode.CONFLICT,
          "operations[1]",
          () -> transact(f, f.next(), List.of(small, patch("a", of("b", 600_000)))));
      assertThat(f.all("docs").get("b")).isEqualTo("{}");

      List<TransactionOperation> replace = List.of(small, patch("a", of("a", 700_000)));
      long stamp = transact(f, request("once"), replace);
      f.upsert("docs", record("a", of("b", 600_000)));
      assertThat(transact(f, request("once"), replace)).as("a retry").isEqualTo(stamp);
    }
  }

  private static TransactionOperation patch(String id, String metadata) {
    return new TransactionOperation(
        "docs", new WriteItem.Patch(id, json(metadata), Condition.NONE));
  }

  private static long transact(
      WritesFixture f, WriteContext context, List<TransactionOperation> operations) {
    return f.cluster.writes.transaction(context, operations, Ack.APPLIED).stamp();
  }

  @Test
  void largeRecordsEndPagesEarlyAndBoundOtherAnswers() {
    try (var f = new WritesFixture(directory)) {
      f.create(definition("docs", 1));
      assertRefused(
          ErrorCode.LIMIT_EXCEEDED,
          "vectors[0].metadata",
          () -> f.upsert("docs", record("a", of("a", MIB + 1))));
      List<String> ids = IntStream.range(0, 65).mapToObj(i -> "r" + i).toList();
      ids.forEach(id -> f.upsert("docs", record(id, of("a", MIB))));
      for (int i = 0; i < 19; i++) {
        f.upsert("docs", record("r0", of("a", MIB)));
      }
      assertThat(f.patch("docs", "r0", "{'b':1}").message()).contains("--max-metadata-bytes");

      QueryCoordinator query = f.cluster.query;
      var first =
          new ScrollRequestSpec(
              "docs", Optional.empty(), 100, Optional.empty(), Include.ALL, strong());
      assertThat(query.read(first).records().size()).isEqualTo(16);
      assertThat(f.all("docs").keySet()).containsExactlyInAnyOrderElementsOf(ids);
      HistoryAnswer newer =
          query.read(new HistoryRequestSpec("docs", "r0", 100, Optional.empty(), strong()));
      HistoryAnswer older =
          query.read(new HistoryRequestSpec("docs", "r0", 100, newer.cursor(), strong()));
      assertThat(List.of(newer.versions().size(), older.versions().size())).containsExactly(16, 4);
      assertThat(older.cursor()).isEmpty();
      assertRefused(
          ErrorCode.LIMIT_EXCEEDED,
          "ids",
          () -> query.read(new GetRequestSpec("docs", ids, Include.ALL, strong())));
      assertThat(query.read(new GetRequestSpec("docs", ids, Include.NOTHING, strong())).records())
          .hasSize(65);
      SearchSpec search = TestSearch.near(1, 2).k(100).build();
      assertRefused(
          ErrorCode.LIMIT_EXCEEDED,
          "k",
          () -> query.read(PlainSearches.one("docs", search, strong())));
      List<TransactionOperation> patches = ids.stream().map(id -> patch(id, "{}")).toList();
      assertRefused(ErrorCode.LIMIT_EXCEEDED, "operations", () -> transact(f, f.next(), patches));
    }
  }
}
