package io.vecraft.coordinator.read;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.RealCluster.soon;
import static io.vecraft.coordinator.RealCluster.strong;
import static io.vecraft.coordinator.read.QueryTrees.all;
import static io.vecraft.coordinator.read.QueryTrees.fuse;
import static io.vecraft.coordinator.read.QueryTrees.ids;
import static io.vecraft.coordinator.read.QueryTrees.nearest;
import static io.vecraft.coordinator.read.QueryTrees.text;
import static io.vecraft.coordinator.read.QueryTrees.tree;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.QueryWiring;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.StorageNodeView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rounds of a query on real shards: one stamp, failing replicas, the cache, older nodes. */
class QueryRoundsTest {
  private static final QueryModel MODEL = new QueryModel();
  private static final QueryTree HYBRID =
      tree(fuse(text("blue coat"), nearest(MODEL.vector()))).build();
  private static final AtomicInteger REQUESTS = new AtomicInteger();
  private static RealCluster cluster;
  private static QueryWiring wiring;

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = new RealCluster(directory, 2);
    wiring = new QueryWiring(cluster);
    List<WriteItem.Upsert> records = generate(300);
    create(QueryModel.definition("five", 5), records);
    create(QueryModel.definition("changing", 3), records);
    create(
        QueryModel.definition("without-first", 1),
        records.stream().filter(r -> ShardHash.shardOf(r.id(), 5) != 0).toList());
  }

  private static List<WriteItem.Upsert> generate(int count) {
    return IntStream.range(0, count).mapToObj(i -> MODEL.generate("r" + i).upsert()).toList();
  }

  private static void create(CollectionDefinition definition, List<WriteItem.Upsert> records) {
    cluster.admin.create(request("create-" + definition.getName()), definition);
    write(definition.getName(), records);
    cluster.nodes.forEach(
        node -> node.awaitCatalog(cluster.access.catalogs().refresh().stamp(), soon()));
  }

  private static void write(String collection, List<WriteItem.Upsert> records) {
    cluster.writes.upsert(
        request("write-" + REQUESTS.incrementAndGet()), collection, records, Ack.APPLIED);
  }

  @AfterAll
  static void stop() throws Exception {
    wiring.close();
    cluster.close();
  }

  private static QueryAnswer query(
      QueryProcessor processor, String collection, ReadOptions options, QueryTree... trees) {
    return processor.read(new QuerySpec(collection, List.of(trees), options));
  }

  private static QueryProcessor observed(BiConsumer<ShardReader, ShardTasks> observer) {
    return wiring.over(List.of(QueryWiring.observed(cluster.nodes.getFirst(), observer)));
  }

  private static ReadOptions partial(Deadline deadline) {
    return TestReads.partial(ConsistencyLevel.STRONG, deadline);
  }

  private static List<String> scores(QueryAnswer answer) {
    return answer.pages().getFirst().getHitsList().stream()
        .map(hit -> hit.getRecord().getId() + hit.getScoresList())
        .toList();
  }

  @Test
  void hybridQueriesShareTwoRoundsOnOneShardAndThreeOnSeveral() {
    var rounds = new ConcurrentHashMap<ShardId, Integer>();
    QueryProcessor counted = observed((reader, _) -> rounds.merge(reader.shard(), 1, Integer::sum));

    query(counted, "without-first", strong(), HYBRID, HYBRID, HYBRID);
    assertThat(rounds.values()).containsExactly(2);
    rounds.clear();
    query(counted, "five", strong(), HYBRID, HYBRID, HYBRID);
    assertThat(Collections.max(rounds.values())).isEqualTo(3);
  }

  @Test
  void theFirstPageOfWordsTakesOneRoundOnOneShard() {
    var rounds = new AtomicInteger();
    QueryProcessor counted = observed((_, _) -> rounds.incrementAndGet());
    QueryTree first = tree(text("blue coat")).setK(5).build();
    QueryTree none = tree(text("quagga")).build();

    // The first words that find nothing are followed by a check that the records have the field.
    query(counted, "without-first", strong(), none);
    assertThat(rounds.getAndSet(0)).isEqualTo(2);
    List<QueryPage> pages = query(counted, "without-first", strong(), none, first).pages();
    assertThat(rounds).hasValue(1);
    assertThat(pages.getFirst().getHitsList()).isEmpty();
    QueryTree later = first.toBuilder().setOffset(1).setK(4).build();
    assertThat(query(counted, "without-first", strong(), later).pages().getFirst().getHitsList())
        .isEqualTo(pages.getLast().getHitsList().subList(1, 5));
    assertThat(rounds).hasValue(3);
  }

  @Test
  void pagesAtOneStampJoinWhileOthersWriteBetweenAllRounds() {
    QueryAnswer whole =
        query(cluster.query, "changing", strong(), HYBRID.toBuilder().setK(60).build());
    QueryProcessor disturbed =
        observed((reader, _) -> {
          if (reader.shard().shard() == 0) {
            write("changing", generate(100));
          }
        });

    var joined = new ArrayList<QueryHit>();
    for (int offset = 0; offset < 60; offset += 20) {
      ReadOptions then = ReadOptions.asOf(whole.consistency().asOf(), soon());
      QueryTree tree = HYBRID.toBuilder().setOffset(offset).setK(20).build();
      joined.addAll(query(disturbed, "changing", then, tree).pages().getFirst().getHitsList());
    }
    assertThat(joined).isEqualTo(whole.pages().getFirst().getHitsList());

    QueryAnswer now = query(disturbed, "changing", strong(), HYBRID);
    assertThat(now.pages().getFirst().getHitsList())
        .isNotEqualTo(joined.subList(0, 10))
        .isEqualTo(
            query(
                    cluster.query,
                    "changing",
                    ReadOptions.asOf(now.consistency().asOf(), soon()),
                    HYBRID)
                .pages()
                .getFirst()
                .getHitsList());
  }

  @Test
  void theCacheAnswersUntilAShardOrTheTreeChanges() {
    QueryTree tree = tree(text("quagga")).build();
    assertThat(query(cluster.query, "changing", strong(), tree).consistency().cacheHit()).isFalse();
    assertThat(query(cluster.query, "changing", strong(), tree).consistency().cacheHit()).isTrue();
    assertThat(
            query(cluster.query, "changing", strong(), tree.toBuilder().setOffset(1).build())
                .consistency()
                .cacheHit())
        .isFalse();

    write(
        "changing",
        List.of(
            new WriteItem.Upsert(
                "new",
                MODEL.vector(),
                "{\"text\":\"quagga\"}".getBytes(UTF_8),
                "",
                Condition.NONE)));
    assertThat(ids(query(cluster.query, "changing", strong(), tree).pages().getFirst()))
        .containsExactly("new");
  }

  /** Fails the first shard in the round that has a task of that kind. */
  private static BiConsumer<ShardReader, ShardTasks> failing(ShardTask.KindCase kind) {
    return (reader, tasks) -> {
      if (reader.shard().shard() == 0
          && tasks.getTasksList().stream().anyMatch(task -> task.getKindCase() == kind)) {
        throw new VecraftException(ErrorCode.UNAVAILABLE, "the replica has gone");
      }
    };
  }

  @ParameterizedTest
  @EnumSource(names = {"TEXT_STATISTICS", "TEXT", "FETCH"})
  void aShardThatFailsInAnyRoundIsReplacedOrLeavesNoTraceInAPartialAnswer(
      ShardTask.KindCase round) {
    QueryTree tree = HYBRID.toBuilder().setK(100).build();
    StorageNodeView broken = QueryWiring.observed(cluster.nodes.getFirst(), failing(round));
    QueryProcessor alone = wiring.over(List.of(broken));
    assertThatExceptionOfType(VecraftException.class)
        .isThrownBy(() -> query(alone, "five", strong(), tree))
        .withMessage("the replica has gone");

    QueryAnswer rest = query(alone, "five", partial(soon()), tree);
    assertThat(rest.consistency().shardsAnswered()).isEqualTo(4);
    assertThat(scores(rest))
        .isEqualTo(scores(query(cluster.query, "without-first", strong(), tree)));

    QueryAnswer whole = query(cluster.query, "five", strong(), tree);
    long stamp = whole.consistency().asOf();
    cluster.nodes.forEach(node ->
        node.readers()
            .forEach(r ->
                await()
                    .atMost(Duration.ofMinutes(2))
                    .pollDelay(Duration.ZERO)
                    .until(() -> r.frontier() >= stamp)));
    QueryProcessor both = wiring.over(List.of(broken, cluster.nodes.getLast()));
    for (int turn = 0; turn < 2; turn++) {
      assertThat(scores(query(both, "five", ReadOptions.asOf(stamp, soon()), tree)))
          .isEqualTo(scores(whole));
    }
  }

  @Test
  @Tag("ci_tier")
  void anUnresponsiveShardLeavesTheOthersTimeForAPartialAnswer() {
    var released = new CompletableFuture<Boolean>();
    StorageNodeView frozen =
        QueryWiring.observed(
            cluster.nodes.getFirst(),
            (reader, tasks) -> {
              if (reader.shard().shard() == 0 && tasks.getTasks(0).hasText()) {
                released.join();
              }
            });
    QueryProcessor processor = wiring.over(List.of(wiring.remote(frozen)));
    try {
      QueryAnswer rest = query(processor, "five", partial(Deadline.afterMillis(10_000)), HYBRID);
      assertThat(scores(rest))
          .isEqualTo(scores(query(cluster.query, "without-first", strong(), HYBRID)));
    } finally {
      released.complete(true);
    }
  }

  @Test
  void anExampleOnAMissingShardIsNotReportedAsAbsent() {
    String id = MODEL.matching(doc -> ShardHash.shardOf(doc.id(), 5) == 0).getFirst();
    QueryTree tree = tree(nearest(NearestSource.newBuilder().setId(id))).build();
    QueryProcessor alone = observed(failing(ShardTask.KindCase.FETCH));

    assertThatExceptionOfType(VecraftException.class)
        .isThrownBy(() -> query(alone, "five", partial(soon()), tree))
        .matches(e ->
            e.code() == ErrorCode.UNAVAILABLE
                && e.field().orElseThrow().equals("query.nearest.id"));
    assertThatExceptionOfType(VecraftException.class)
        .isThrownBy(() -> query(cluster.query, "without-first", strong(), tree))
        .matches(e ->
            e.code() == ErrorCode.RECORD_NOT_FOUND
                && e.field().orElseThrow().equals("query.nearest.id"));
  }

  @Test
  void theFirstPageOfNearestRecordsTakesOneCallOfEachOtherProcess() {
    var rounds = new ConcurrentHashMap<ShardId, Integer>();
    StorageNodeView counted =
        QueryWiring.observed(
            cluster.nodes.getFirst(), (reader, _) -> rounds.merge(reader.shard(), 1, Integer::sum));
    QueryTree tree = tree(nearest(MODEL.vector())).setShortFirstPage(true).build();

    QueryAnswer answer =
        query(wiring.over(List.of(wiring.remote(counted))), "five", strong(), tree);

    assertThat(rounds.values()).containsExactly(1, 1, 1, 1, 1);
    assertThat(answer.pages()).isEqualTo(query(cluster.query, "five", strong(), tree).pages());
  }

  @Test
  void anAnswerAboveItsLimitIsRefusedEvenIfPartialOnesAreAllowed() {
    byte[] large = ("{\"n\":1,\"pad\":\"" + "x".repeat(60_000) + "\"}").getBytes(UTF_8);
    create(
        CollectionDefinition.newBuilder()
            .setName("large")
            .setDimension(1)
            .setMetric("l2")
            .setShards(2)
            .build(),
        IntStream.range(0, 20)
            .mapToObj(
                i -> new WriteItem.Upsert("r" + i, new float[] {i}, large, "", Condition.NONE))
            .toList());
    var trees = new QueryTree[60];

    Arrays.fill(trees, all().setK(20).build());
    assertThatExceptionOfType(VecraftException.class)
        .isThrownBy(() -> query(cluster.query, "large", partial(soon()), trees))
        .withMessageContaining("more than 64 MiB")
        .matches(e -> e.code() == ErrorCode.LIMIT_EXCEEDED);
    Arrays.fill(trees, all().setK(20).addFields("n").build());
    assertThat(query(cluster.query, "large", strong(), trees).pages())
        .allMatch(page -> page.getHitsCount() == 20);
  }

  @Test
  @Tag("ci_tier")
  void aProcessOfAnEarlierReleaseIsNamedOrPassedOver() {
    StorageNodeView old = wiring.remote(cluster.nodes.getFirst(), "Run");
    assertThatExceptionOfType(VecraftException.class)
        .isThrownBy(() -> query(wiring.over(List.of(old)), "five", strong(), HYBRID))
        .withMessageStartingWith(
            "storage node node-0 is older than its caller and does not know the call Run");
    assertThatExceptionOfType(VecraftException.class)
        .isThrownBy(
            () -> query(wiring.remote(cluster.query, "Read", "Query"), "five", strong(), HYBRID))
        .withMessageContaining("is older than its caller and does not know the call Query");

    QueryProcessor mixed = wiring.over(List.of(old, wiring.remote(cluster.nodes.getLast())));
    assertThat(scores(query(mixed, "five", strong(), HYBRID)))
        .isEqualTo(scores(query(cluster.query, "five", strong(), HYBRID)));
  }
}
