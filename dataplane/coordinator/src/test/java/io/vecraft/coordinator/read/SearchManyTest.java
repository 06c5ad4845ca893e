package io.vecraft.coordinator.read;

import static io.vecraft.coordinator.PlainSearches.ids;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.coordinator.FakeCluster;
import io.vecraft.coordinator.FakeShard;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.coordinator.read.rpc.GrpcQueryService;
import io.vecraft.coordinator.read.rpc.RemoteQueryProcessor;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryServiceGrpc;
import io.vecraft.storage.read.SearchSpec;
import io.vecraft.storage.read.TestSearch;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Batches of searches. Record {@code r<i>} has the vector (i, 0), in one of two shards. */
class SearchManyTest {
  private static final int RECORDS = 20;

  /** On two cores the common pool has one thread. */
  private static final Executor THREAD = task -> Thread.ofPlatform().start(task);

  private final FakeCluster cluster = new FakeCluster();
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  /** The wirings, and a query processor of a release without batches. */
  enum Setup {
    ONE_PROCESS,
    REMOTE_STORAGE,
    REMOTE_QUERY,
    OLD_QUERY
  }

  @BeforeEach
  void start() {
    cluster.node("a");
    cluster.node("b");
    cluster.collection("docs", 2, 2, "l2");
    for (int i = 0; i < RECORDS; i++) {
      cluster.write("docs", "r" + i, i, 0);
    }
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable part : open) {
      part.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachRowHasTheHitsOfItsSingleSearch(Setup setup) {
    QueryProcessor query = processor(setup);
    List<SearchSpec> searches = rows(RECORDS);
    searches.set(3, TestSearch.near(3, 0).k(5).build());
    searches.set(4, TestSearch.near(99, 0).k(2).scoreThreshold(0.5f).build());

    QueryAnswer answer = query.read(PlainSearches.batch("docs", searches, strong()));

    assertThat(answer.pages()).hasSize(RECORDS);
    assertThat(answer.pages().get(3).getHitsList()).hasSize(5);
    assertThat(answer.pages().get(4).getHitsList()).isEmpty();
    long visited = 0;
    for (int row = 0; row < RECORDS; row++) {
      QueryAnswer single = query.read(PlainSearches.one("docs", searches.get(row), strong()));
      assertThat(answer.pages().get(row)).isEqualTo(single.pages().getFirst());
      visited += single.info().visited();
    }
    assertThat(answer.info().visited()).isEqualTo(visited);
    assertThat(answer.info().strategy()).isEqualTo("scan");
    assertThat(answer.consistency().levelAchieved()).isEqualTo(ConsistencyLevel.STRONG);
    assertThat(answer.consistency().indexVersion()).isEqualTo(RECORDS);

    searches.set(7, TestSearch.near(1, 2, 3).build());
    assertRefused(
        () -> query.read(PlainSearches.batch("docs", searches, strong())),
        ErrorCode.DIMENSION_MISMATCH,
        "queries[7].query.nearest.vector");
  }

  @ParameterizedTest
  @EnumSource
  void aWriteDuringTheBatchIsInNoRow(Setup setup) {
    QueryProcessor query = processor(setup);
    var gate = new CountDownLatch(1);
    replicas().forEach(replica -> replica.gate = gate);
    var request = PlainSearches.batch("docs", rows(RECORDS), strong());
    var answer = CompletableFuture.supplyAsync(() -> query.read(request), THREAD);
    await()
        .pollInterval(Duration.ofMillis(2))
        .atMost(Duration.ofMinutes(1))
        .until(() -> replicas().stream().anyMatch(replica -> replica.searches.get() > 0));

    long written = cluster.write("docs", "late", RECORDS - 1.1f, 0);
    replicas().forEach(replica -> replica.frontier = written);
    gate.countDown();

    assertThat(answer.join().consistency().asOf()).isLessThan(written);
    assertThat(ids(answer.join().pages().getLast())).containsExactly("r19", "r18");
    assertThat(ids(query.read(request).pages().getLast())).containsExactly("r19", "late");
  }

  @Test
  void aReplicaThatFailsIsReplacedAndAMissingShardIsReported() {
    QueryProcessor query = processor(Setup.ONE_PROCESS);
    long asOf = query.read(PlainSearches.batch("docs", rows(1), strong())).consistency().asOf();
    replicas().forEach(FakeShard::advance);
    var all = PlainSearches.batch("docs", rows(RECORDS), at(asOf, false));

    cluster.nodes.getFirst().shard(0).failure = Optional.of(ErrorCode.UNAVAILABLE);
    assertThat(ids(query.read(all).pages().getFirst())).containsExactly("r0", "r1");

    cluster.nodes.getLast().shard(0).failure = Optional.of(ErrorCode.UNAVAILABLE);
    assertRefused(() -> query.read(all), ErrorCode.UNAVAILABLE, "");
    ConsistencyInfo partial =
        query.read(PlainSearches.batch("docs", rows(RECORDS), at(asOf, true))).consistency();
    assertThat(List.of(partial.shardsAnswered(), partial.shardsTotal())).containsExactly(1, 2);
  }

  @Test
  void aBatchNeitherReadsNorFillsTheResultCache() {
    QueryProcessor query = processor(Setup.ONE_PROCESS);
    var batch = PlainSearches.batch("docs", rows(1), strong());
    query.read(batch);
    var single = PlainSearches.one("docs", rows(1).getFirst(), strong());
    assertThat(query.read(single).consistency().cacheHit()).isFalse();
    query.read(batch);
    assertThat(replicas().stream().mapToInt(replica -> replica.searches.get()).sum()).isEqualTo(6);
  }

  @Test
  void hitsBeyondTheLimitOfBytesEndTheBatchButNotOneRow() {
    QueryAnswer plain =
        processor(Setup.ONE_PROCESS).read(PlainSearches.one("docs", rows(1).getFirst(), strong()));
    var hit = QueryHit.newBuilder();
    hit.getRecordBuilder().setId("a").setMetadata(ByteString.copyFrom(new byte[1 << 20]));
    QueryPage page =
        QueryPage.newBuilder().addAllHits(Collections.nCopies(33, hit.build())).build();
    var large = new QueryAnswer(List.of(page), plain.consistency(), 0, List.of());
    QuerySpec two = PlainSearches.batch("docs", rows(2), strong());
    // Often, so that bytes which a refusal failed to give back would add up to back pressure.
    for (int turn = 0; turn < 200; turn++) {
      assertRefused(
          () -> BatchRows.run(two, false, row -> large), ErrorCode.LIMIT_EXCEEDED, "queries");
    }
    QuerySpec one = PlainSearches.batch("docs", rows(1), strong());
    assertThat(BatchRows.run(one, false, row -> large).pages()).containsExactly(page);
    assertThat(BatchRows.run(two, false, row -> plain).pages()).hasSize(2);
  }

  @Test
  void aDeadlineEndsTheBatchAndSaysHowFarItCame() {
    QuerySpec batch = PlainSearches.batch("docs", rows(1_000), strong());
    var begun = new AtomicInteger();
    assertThatThrownBy(() ->
            BatchRows.run(
                batch,
                false,
                row -> {
                  begun.incrementAndGet();
                  throw new VecraftException(ErrorCode.DEADLINE_EXCEEDED, "late");
                }))
        .hasMessageStartingWith("late, after 0 of 1000 queries; send fewer");
    assertThat(begun.get()).isLessThanOrEqualTo(Runtime.getRuntime().availableProcessors());
  }

  @Test
  void aSmallBatchEndsWhileALargeOneOccupiesAllThreads() {
    var begun = new AtomicInteger();
    var smallEnded = new AtomicBoolean();
    var large =
        CompletableFuture.runAsync(
            () ->
                RowTurns.run(
                    1_000_000,
                    false,
                    row -> {
                      if (!smallEnded.get()) {
                        begun.incrementAndGet();
                        LockSupport.parkNanos(1_000_000);
                      }
                    }),
            THREAD);
    await()
        .pollInterval(Duration.ofMillis(2))
        .atMost(Duration.ofMinutes(1))
        .until(() -> begun.get() > 100);
    var small = CompletableFuture.runAsync(() -> RowTurns.run(3, false, row -> {}), THREAD);
    try {
      assertThat(small).succeedsWithin(Duration.ofMinutes(1));
      assertThat(large).isNotDone();
    } finally {
      smallEnded.set(true);
      large.join();
    }
  }

  private static void assertRefused(ThrowingCallable call, ErrorCode code, String field) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            VecraftException.class,
            e -> assertThat(List.of(e.code(), e.field().orElse(""))).containsExactly(code, field));
  }

  private static List<SearchSpec> rows(int count) {
    var searches = new ArrayList<SearchSpec>();
    for (int i = 0; i < count; i++) {
      searches.add(TestSearch.near(i, 0).k(2).build());
    }
    return searches;
  }

  private static ReadOptions strong() {
    return ReadOptions.of(ConsistencyLevel.STRONG, Deadline.afterMillis(120_000));
  }

  private static ReadOptions at(long stamp, boolean partial) {
    ReadOptions strong = strong();
    return (partial ? TestReads.partial(strong.level(), strong.deadline()) : strong).at(stamp);
  }

  private List<FakeShard> replicas() {
    return cluster.nodes.stream().flatMap(node -> node.replicas.values().stream()).toList();
  }

  private QueryProcessor processor(Setup setup) {
    if (setup == Setup.OLD_QUERY) {
      return behindOldService(processor(Setup.ONE_PROCESS));
    }
    return closedLater(Wiring.valueOf(setup.name()).wire(cluster, QueryConfig.defaults())).query;
  }

  private QueryProcessor behindOldService(QueryProcessor query) {
    var old = ServerServiceDefinition.builder(QueryServiceGrpc.SERVICE_NAME);
    List<String> lacking = List.of("Read", "Query", "SearchMany");
    new GrpcQueryService(query)
        .bindService().getMethods().stream()
            .filter(method -> !lacking.contains(method.getMethodDescriptor().getBareMethodName()))
            .forEach(old::addMethod);
    BindableService service = old::build;
    var server =
        closedLater(
            InternalServer.start(
                new HostAndPort("127.0.0.1", 0), Optional.empty(), List.of(service)));
    var channels = closedLater(new InternalChannels(Optional.empty()));
    List<Channel> processes = List.of(channels.to(new HostAndPort("127.0.0.1", server.port())));
    return closedLater(
        new RemoteQueryProcessor(
            () -> processes, cluster.access().catalogs(), Duration.ofMinutes(1)));
  }

  private <T extends AutoCloseable> T closedLater(T part) {
    open.push(part);
    return part;
  }
}
