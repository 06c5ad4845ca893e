package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.write.WritesFixture.assertRefused;
import static io.vecraft.coordinator.write.WritesFixture.definition;
import static io.vecraft.coordinator.write.WritesFixture.json;
import static io.vecraft.coordinator.write.WritesFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.lineage.RequestRecords;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Batch;
import io.vecraft.coordinator.request.Batch.Kind;
import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.ItemResult.Outcome;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.index.metadata.MetadataPath;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.rpc.WireBytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OrderedWriterTest {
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

  private static BatchAnswer write(
      WriteContext context, String name, Batch.Operation... operations) {
    return f.cluster.writes.batch(
        context,
        name,
        new Batch(List.of(operations), (_, patches) -> List.copyOf(patches), Ack.JOURNAL, false));
  }

  private static Batch.Operation of(Kind kind, String filter, WriteItem... items) {
    return new Batch.Operation(
        kind,
        List.of(items),
        Optional.of(filter).filter(sql -> !sql.isEmpty()).map(FilterParser::fromSql));
  }

  private static WriteItem.Patch patch(String id, String metadata) {
    return new WriteItem.Patch(id, json(metadata), Condition.NONE);
  }

  private static List<Outcome> outcomes(BatchAnswer.Result result) {
    return result.items().stream().map(ItemResult::outcome).toList();
  }

  /** Each batch is sent twice, and all of its records are found under its request id. */
  @Test
  void randomBatchesHaveTheEffectOfTheirOperationsInOrder() {
    long seed = Long.getLong("vecraft.seed", 1);
    var random = new Random(seed);
    f.create(definition("model", 3));
    var model = new TreeMap<String, Integer>();
    for (int round = 0; round < 12; round++) {
      var operations = new Batch.Operation[1 + random.nextInt(6)];
      var changed = new ArrayList<Long>();
      for (int i = 0; i < operations.length; i++) {
        operations[i] = applied(random, model, changed);
      }
      long before = f.journalRecords();

      BatchAnswer answer = write(request("batch-" + round), "model", operations);
      long written = f.journalRecords() - before;

      String where = "seed %d, round %d".formatted(seed, round);
      assertThat(answer.results()).as(where).map(BatchAnswer.Result::changed).isEqualTo(changed);
      assertThat(write(request("batch-" + round), "model", operations)).as(where).isEqualTo(answer);
      assertThat(f.all("model"))
          .as(where)
          .isEqualTo(Maps.transformValues(model, n -> "{'n':" + n + "}"));
      var records =
          new RequestRecords(f.cluster.access.journal(), "batch-" + round, Optional.empty());
      assertThat(Stream.generate(records::next).takeWhile(Optional::isPresent).count())
          .as(where)
          .isEqualTo(written);
    }
  }

  /** A random operation, which it applies to the model. */
  private static Batch.Operation applied(
      Random random, Map<String, Integer> model, List<Long> changed) {
    Kind kind = Kind.values()[random.nextInt(8) % 7 % 5];
    boolean filtered = kind.isByFilter() || (kind != Kind.DELETE && random.nextBoolean());
    int bound = filtered ? random.nextInt(4) : Integer.MAX_VALUE;
    int value = random.nextInt(4);
    String metadata = "{'n':" + value + "}";
    var items = new ArrayList<WriteItem>();
    long count = 0;
    for (int i = 0; i < 8; i++) {
      String id = "r" + i;
      if (!kind.isByFilter() && random.nextBoolean()) {
        continue;
      }
      boolean exists = model.containsKey(id);
      boolean holds = exists && model.get(id) < bound;
      switch (kind) {
        case UPSERT -> {
          Condition condition =
              List.of(Condition.NONE, Condition.IF_ABSENT, Condition.IF_PRESENT)
                  .get(random.nextInt(3));
          items.add(new WriteItem.Upsert(id, new float[] {1, 2}, json(metadata), "", condition));
          holds =
              exists
                  ? holds && !condition.equals(Condition.IF_ABSENT)
                  : !condition.equals(Condition.IF_PRESENT);
        }
        case PATCH -> items.add(patch(id, metadata));
        case DELETE -> {
          items.add(new WriteItem.Delete(id, Condition.NONE));
          holds = true;
        }
        case PATCH_MATCHING, DELETE_MATCHING -> {}
      }
      if (holds && (kind == Kind.DELETE || kind == Kind.DELETE_MATCHING)) {
        model.remove(id);
      } else if (holds) {
        model.put(id, value);
      }
      count += holds ? 1 : 0;
    }
    if (kind == Kind.PATCH_MATCHING) {
      items.add(patch("", metadata));
    }
    changed.add(count);
    return of(kind, filtered ? "n < " + bound : "", items.toArray(WriteItem[]::new));
  }

  @ParameterizedTest
  @EnumSource(names = {"UPSERT", "PATCH", "PATCH_MATCHING"})
  void aRecordThatChangesAfterItWasTestedIsTestedAgain(Kind kind) {
    String name = kind.name().toLowerCase(Locale.ROOT);
    f.create(definition(name, 1));
    f.upsert(name, record("still", "{'n':1}"), record("gone", "{'n':1}"));
    f.before(
        append -> OperationEffect.writesRecord(append.getOperations(0)),
        () -> f.upsert(name, record("still", "{'n':2}"), record("gone", "{'n':7}")));
    WriteItem[] items =
        switch (kind) {
          case UPSERT -> new WriteItem[] {record("still", "{'n':9}"), record("gone", "{'n':9}")};
          case PATCH -> new WriteItem[] {patch("still", "{'n':9}"), patch("gone", "{'n':9}")};
          default -> new WriteItem[] {patch("", "{'n':9}")};
        };

    BatchAnswer answer = write(request(name), name, of(kind, "n < 5", items));

    assertThat(answer.results().getFirst().changed()).isEqualTo(1);
    assertThat(f.all(name)).isEqualTo(Map.of("still", "{'n':9}", "gone", "{'n':7}"));
    assertThat(write(request(name), name, of(kind, "n < 5", items))).isEqualTo(answer);
    assertRefused(
        ErrorCode.REQUEST_ID_REUSED,
        "request_id",
        () -> write(request(name), name, of(kind, "n < 6", items)));
  }

  @Test
  void anInvalidOperationRefusesThoseBeforeIt() {
    f.create(definition("checked", 1).putSchema("a.n", "integer"));
    long before = f.journalRecords();
    Batch.Operation good = of(Kind.UPSERT, "", record("a", "{}"));
    var edit = MetadataEdit.mergeAt(MetadataPath.parse("a"));
    var text = new WriteItem.Patch("a", json("{'n':'x'}"), Condition.NONE, List.of(), edit);

    assertRefused(
        ErrorCode.SCHEMA_VIOLATION,
        "operations[1].patch[0].metadata.a.n",
        () -> write(f.next(), "checked", good, of(Kind.PATCH, "", text)));
    assertRefused(
        ErrorCode.INVALID_FILTER,
        "operations[1].delete_matching",
        () -> write(f.next(), "checked", good, of(Kind.DELETE_MATCHING, "HAS_VECTOR('x')")));
    assertRefused(
        ErrorCode.COLLECTION_NOT_FOUND, "collection", () -> write(f.next(), "default", good));
    assertThat(f.journalRecords()).isEqualTo(before);
  }

  @Test
  void aBatchThatStopsHalfWaySaysSoAndARetryCompletesIt() {
    f.create(definition("half", 1));
    // A node without memory stops only the writes of shards that it has opened.
    f.cluster.awaitReplicas();
    Batch.Operation[] operations = {
      of(Kind.UPSERT, "", record("a", "{'n':1}")), of(Kind.PATCH, "", patch("a", "{'m':1}"))
    };
    f.before(
        append -> append.getOperations(0).hasUpsert(),
        () -> f.cluster.resources = List.of(new ResourceUse(Resource.MEMORY, 90, 80, 100)));
    try {
      assertRefused(
          ErrorCode.OUTCOME_UNKNOWN, "", () -> write(request("half"), "half", operations));
    } finally {
      f.cluster.resources = List.of();
    }
    f.patch("half", "a", "{'n':2}");

    write(request("half"), "half", operations);

    assertThat(f.all("half")).isEqualTo(Map.of("a", "{'m':1,'n':2}"));
  }

  @Test
  void aPatchOfAMissingRecordStopsTheBatchOnRequest() {
    f.create(definition("stopped", 2));
    List<Batch.Operation> operations =
        List.of(
            of(Kind.UPSERT, "", record("a", "{}")),
            of(Kind.PATCH, "", patch("none", "{}"), patch("a", "{'n':1}")),
            of(Kind.DELETE_MATCHING, "n = 1"));

    BatchAnswer answer =
        f.cluster.writes.batch(
            f.next(),
            "stopped",
            new Batch(operations, (_, patches) -> List.copyOf(patches), Ack.APPLIED, true));

    assertThat(outcomes(answer.results().getLast()))
        .containsExactly(Outcome.NOT_FOUND, Outcome.UPDATED);
    assertThat(f.all("stopped")).isEqualTo(Map.of("a", "{'n':1}"));
  }

  @Test
  void largePatchesAreWrittenInSeveralRecords() {
    f.create(definition("chunks", 1));
    List<String> ids = IntStream.range(0, 6).mapToObj(i -> "r" + i).toList();
    f.upsert("chunks", ids.stream().map(id -> record(id, "{}")).toArray(WriteItem.Upsert[]::new));
    String large = "{'x':'" + "x".repeat(900_000) + "'}";

    BatchAnswer answer =
        write(
            f.next(),
            "chunks",
            of(Kind.PATCH, "", ids.stream().map(id -> patch(id, large)).toArray(WriteItem[]::new)));

    assertThat(outcomes(answer.results().getFirst())).hasSize(6).containsOnly(Outcome.UPDATED);
    assertThat(answer.results().getFirst().items().stream().map(ItemResult::version).distinct())
        .hasSize(2);
  }

  @Test
  void aWriteThatIsOvertakenByTheDropOfItsVectorLeavesNoValue() {
    var dense = VectorDefinition.newBuilder().setDimension(1).build();
    f.create(definition("dropped", 1).putVectors("v", dense));
    var value =
        NamedVector.newBuilder().setName("v").setDense(WireBytes.of(new float[] {1})).build();
    var record =
        new WriteItem.Upsert("a", new float[0], json("{}"), "", Condition.NONE, List.of(value));
    long written = f.upsert("dropped", record).stamp();
    f.before(append -> append.getOperations(0).hasUpsert(), () -> define(CollectionAdmin.DROPPED));

    assertRefused(
        ErrorCode.INVALID_ARGUMENT, "vectors[0].vectors.v", () -> f.upsert("dropped", record));
    CollectionState again = define(dense);

    assertThat(again.getDefinition().getVectorsOrThrow("v").getSinceStamp()).isGreaterThan(written);
    var get = new GetRequestSpec("dropped", List.of("a"), Include.ALL, RealCluster.strong());
    assertThat(f.cluster.query.read(get).records().getFirst().vectors()).isEmpty();
    ShardReader replica = f.cluster.access.replicas().of(new ShardId(again.getId(), 0)).getFirst();
    assertRefused(ErrorCode.UNAVAILABLE, "", () -> replica.checksum(written));
    long rewritten = f.upsert("dropped", record).stamp();
    assertThat(replica.checksum(rewritten)).isNotZero();
    assertThat(f.cluster.query.read(get).records().getFirst().vectors()).containsExactly(value);
  }

  private static CollectionState define(VectorDefinition vector) {
    var values = CollectionDefinition.newBuilder().putVectors("v", vector).build();
    return f.cluster
        .admin
        .alter(f.next(), Optional.empty(), "dropped", CollectionAdmin.Alteration.of(values))
        .state();
  }
}
