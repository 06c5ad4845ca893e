package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.write.WritesFixture.assertRefused;
import static io.vecraft.coordinator.write.WritesFixture.definition;
import static io.vecraft.coordinator.write.WritesFixture.json;
import static io.vecraft.coordinator.write.WritesFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.append.RequestIdGuard;
import io.vecraft.coordinator.read.QueryModel;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.coordinator.request.FilterPatch;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FilterPatchTest {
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

  private static FilterAnswer patch(WriteContext context, String name, String filter, String json) {
    Filter parsed = FilterParser.fromSql(filter);
    var patch = new FilterPatch(parsed, json(json), (collection, patches) -> List.copyOf(patches));
    return f.cluster.writes.patchByFilter(context, name, patch, Ack.JOURNAL);
  }

  @Test
  void whatChangedMeanwhileIsSkippedAndARetryCountsTheSame() {
    f.create(definition("raced", 1).putSchema("n", "integer"));
    f.upsert("raced", record("a", "{'n':1,'x':1}"), record("b", "{'n':1}"), record("c", "{'n':2}"));
    f.before(
        append -> append.getOperations(0).hasPatch(),
        () -> f.upsert("raced", record("b", "{'n':3}")));

    FilterAnswer first = patch(request("once"), "raced", "n = 1", "{'n':9,'x':null}");
    f.upsert("raced", record("d", "{'n':1}"));
    FilterAnswer retry = patch(request("once"), "raced", "n = 1", "{'n':9,'x':null}");

    assertThat(List.of(first.changed(), first.skipped())).containsExactly(1L, 1L);
    assertThat(retry).isEqualTo(first);
    assertThat(f.all("raced"))
        .isEqualTo(Map.of("a", "{'n':9}", "b", "{'n':3}", "c", "{'n':2}", "d", "{'n':1}"));
    assertRefused(
        ErrorCode.REQUEST_ID_REUSED,
        "request_id",
        () -> patch(request("once"), "raced", "n = 1", "{}"));
  }

  @Test
  void aLargePatchIsWrittenInSeveralRecordsAndSkipsWhatWouldBeTooLarge() {
    f.create(definition("large", 2));
    String half = "x".repeat(600_000);
    f.upsert(
        "large",
        IntStream.range(0, 16)
            .mapToObj(i -> record("r" + i, i == 0 ? "{'n':1,'own':'" + half + "'}" : "{'n':1}"))
            .toArray(WriteItem.Upsert[]::new));
    long before = f.journalRecords();

    FilterAnswer answer = patch(f.next(), "large", "n = 1", "{'added':'" + half + "'}");

    assertThat(List.of(answer.changed(), answer.skipped())).containsExactly(15L, 1L);
    assertThat(f.journalRecords() - before).isGreaterThan(3);
    assertThat(f.all("large").values().stream().filter(m -> m.startsWith("{'added'")).count())
        .isEqualTo(15);
  }

  @Test
  void aPatchStopsWhenMemoryEndsAndARetryCompletesIt() {
    f.create(definition("full", 1));
    f.upsert(
        "full",
        IntStream.range(0, 8)
            .mapToObj(i -> record("r" + i, "{'n':1}"))
            .toArray(WriteItem.Upsert[]::new));
    String large = "{'n':2,'added':'" + "x".repeat(1_000_000) + "'}";
    f.before(
        append -> append.getOperations(0).hasPatch(),
        () -> f.cluster.resources = List.of(new ResourceUse(Resource.MEMORY, 90, 80, 100)));

    try {
      assertRefused(
          ErrorCode.OUTCOME_UNKNOWN, "", () -> patch(request("fills"), "full", "n = 1", large));
    } finally {
      f.cluster.resources = List.of();
    }

    assertThat(f.all("full").values().stream().filter("{'n':1}"::equals).count()).isEqualTo(4);
    assertThat(patch(request("fills"), "full", "n = 1", large).changed()).isEqualTo(8);
  }

  @Test
  void aRecordWithTooManyVersionsStopsAPatchButNotItsRetry() {
    f.create(definition("hot", 1));
    f.upsert("hot", record("a", "{'n':1}"));
    var twoVersions =
        new JournalWritePath(
            f.cluster.access,
            f.cluster.admin,
            RequestIdGuard.with(f.cluster.access.journal()),
            2,
            1 << 20);
    var patch =
        new FilterPatch(
            FilterParser.fromSql("n = 1"), json("{'m':1}"), (_, patches) -> List.copyOf(patches));
    FilterAnswer last = twoVersions.patchByFilter(request("last"), "hot", patch, Ack.APPLIED);

    assertThat(last.changed()).isEqualTo(1);
    assertRefused(
        ErrorCode.BACK_PRESSURE,
        "filters",
        () -> twoVersions.patchByFilter(f.next(), "hot", patch, Ack.APPLIED));
    assertThat(twoVersions.patchByFilter(request("last"), "hot", patch, Ack.APPLIED))
        .isEqualTo(last);
    assertThat(f.all("hot")).isEqualTo(Map.of("a", "{'m':1,'n':1}"));
  }

  /** A full backup puts all records of one version into one record of the journal. */
  @Test
  void aSmallPatchOfLargeMultivectorsGivesThemSeveralVersions() {
    var multi = VectorDefinition.newBuilder().setKind("multi").setDimension(1_024).setMetric("dot");
    f.create(definition("tokens", 1).putVectors("tokens", multi.build()));
    NamedVector rows = QueryModel.multi(Collections.nCopies(1_024, new float[1_024]));
    List<NamedVector> fourMib = List.of(rows.toBuilder().setName("tokens").build());
    for (int i = 0; i < 9; i++) {
      f.upsert(
          "tokens",
          new WriteItem.Upsert(
              "r" + i, new float[] {1, 2}, json("{'n':1}"), "", Condition.NONE, fourMib));
    }

    FilterAnswer first = patch(request("tokens"), "tokens", "n = 1", "{'n':2}");

    assertThat(first.changed()).isEqualTo(9);
    var all =
        new ScrollRequestSpec(
            "tokens",
            Optional.empty(),
            100,
            Optional.empty(),
            Include.NOTHING,
            RealCluster.strong());
    assertThat(
            f.cluster.query.read(all).records().stream()
                .collect(Collectors.groupingBy(RecordView::version, Collectors.counting()))
                .values())
        .containsExactlyInAnyOrder(7L, 2L);
    assertThat(patch(request("tokens"), "tokens", "n = 1", "{'n':2}")).isEqualTo(first);
  }

  @Test
  void aBadPatchWritesNothingEvenWithoutAMatch() {
    f.create(definition("bad", 1).putSchema("n", "integer"));
    long before = f.journalRecords();

    assertRefused(
        ErrorCode.SCHEMA_VIOLATION,
        "vectors[0].metadata.n",
        () -> patch(f.next(), "bad", "n = 1", "{'n':'a'}"));

    assertThat(f.journalRecords()).isEqualTo(before);
  }
}
