package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.grpc.Channel;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.net.FreePorts;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.coordinator.FakeCluster;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.coordinator.read.rpc.GrpcQueryService;
import io.vecraft.coordinator.read.rpc.RemoteQueryProcessor;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.OlderProcess;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.TestSearch;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Several query processes that come and go. */
class RemoteQueryTest {
  private final FakeCluster cluster = new FakeCluster();
  private final InternalChannels channels = new InternalChannels(Optional.empty());
  private final List<Channel> known = new CopyOnWriteArrayList<>();
  private final List<Process> processes = new ArrayList<>();
  private RemoteQueryProcessor query;

  private final class Process {
    final QueryCoordinator processor =
        new QueryCoordinator(new QueryConfig(0, Duration.ofMinutes(1), 10), cluster.access());
    final InternalServer server;

    Process(int port) {
      server =
          InternalServer.start(
              new HostAndPort("127.0.0.1", port),
              Optional.empty(),
              List.of(new GrpcQueryService(processor)));
    }

    void close() {
      server.close();
      processor.close();
    }
  }

  @BeforeEach
  void start() {
    cluster.node("a");
    cluster.collection("docs", 2, 3, "l2");
    for (int i = 0; i < 20; i++) {
      cluster.write("docs", "r" + i, i, i);
    }
    query =
        new RemoteQueryProcessor(
            () -> List.copyOf(known), cluster.access().catalogs(), Duration.ofSeconds(30));
    for (int i = 0; i < 3; i++) {
      add();
    }
  }

  @AfterEach
  void stop() {
    query.close();
    channels.close();
    processes.forEach(Process::close);
  }

  private void add() {
    Process process = new Process(FreePorts.next());
    processes.add(process);
    known.add(channels.to(new HostAndPort("127.0.0.1", process.server.port())));
  }

  private static ReadOptions strong() {
    return ReadOptions.of(ConsistencyLevel.STRONG, Deadline.afterMillis(30_000));
  }

  private QueryAnswer search() {
    var spec = TestSearch.near(1, 1).k(5).build();
    return query.read(PlainSearches.one("docs", spec, strong()));
  }

  @Test
  void aProcessThatGoesIsNotMissedAndOneThatComesIsUsed() throws InterruptedException {
    for (int i = 0; i < 6; i++) {
      assertThat(search().pages().getFirst().getHitsList()).hasSize(5);
    }
    Process first = processes.get(0);
    int port = first.server.port();
    first.server.close();
    for (int i = 0; i < 12; i++) {
      assertThat(search().pages().getFirst().getHitsList()).hasSize(5);
    }
    processes.get(1).server.close();
    for (int i = 0; i < 6; i++) {
      assertThat(search().pages().getFirst().getHitsList()).hasSize(5);
    }
    known.subList(1, 3).clear();
    // The only one left is down: it is waited for.
    Thread comesBack =
        Thread.startVirtualThread(() -> {
          try {
            Thread.sleep(300);
          } catch (InterruptedException e) {
            return;
          }
          processes.add(new Process(port));
        });
    assertThat(search().pages().getFirst().getHitsList()).hasSize(5);
    comesBack.join();
  }

  @Test
  void aLongReadIsRepeatedWhenItsOnlyProcessRestarts() throws InterruptedException {
    known.clear();
    var asked = new CountDownLatch(1);
    var lost = new CountDownLatch(1);
    var hangs =
        (QueryProcessor)
            Proxy.newProxyInstance(
                QueryProcessor.class.getClassLoader(),
                new Class<?>[] {QueryProcessor.class},
                (proxy, method, arguments) -> {
                  asked.countDown();
                  lost.await();
                  throw new VecraftException(ErrorCode.UNAVAILABLE, "its client is gone");
                });
    var address = new HostAndPort("127.0.0.1", FreePorts.next());
    var server =
        InternalServer.start(address, Optional.empty(), List.of(new GrpcQueryService(hangs)));
    known.add(channels.to(address));
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<QueryAnswer> found = threads.submit(this::search);
      asked.await();
      // Longer than a read waits for a process while none answers.
      Thread.sleep(3200);
      server.close();
      processes.add(new Process(address.port()));
      assertThat(found).succeedsWithin(Duration.ofSeconds(30));
      assertThat(found.resultNow().pages().getFirst().getHitsList()).hasSize(5);
    } finally {
      lost.countDown();
    }
  }

  @Test
  void whatAllProcessesRefuseAsTooNewIsAskedOfEachOnce() {
    known.clear();
    var asked = new AtomicInteger();
    QueryProcessor older =
        Reflection.newProxy(
            QueryProcessor.class,
            (_, _, _) -> {
              asked.incrementAndGet();
              throw OlderProcess.doesNotKnow("a storage node", "the task");
            });
    var address = new HostAndPort("127.0.0.1", 0);
    try (var server =
        InternalServer.start(address, Optional.empty(), List.of(new GrpcQueryService(older)))) {
      known.add(channels.to(new HostAndPort("127.0.0.1", server.port())));
      assertThatThrownBy(this::search).hasMessageContaining("is older than its caller");
    }
    assertThat(asked).hasValue(1);
  }

  @Test
  void withoutAnyProcessTheErrorIsClearAndSoon() {
    known.clear();
    assertThatThrownBy(this::search)
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    assertThat(query.answers()).isFalse();
  }

  @Test
  void errorsOfTheRequestAreNotAskedForTwice() {
    assertThatThrownBy(() -> query.read(new CountRequestSpec("nope", Optional.empty(), strong())))
        .isInstanceOfSatisfying(
            VecraftException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.COLLECTION_NOT_FOUND));
    var threshold =
        PlainSearches.one(
            "docs", TestSearch.near(new float[3]).k(5).scoreThreshold(0.5f).build(), strong());
    assertThatThrownBy(() -> query.read(threshold))
        .isInstanceOfSatisfying(
            VecraftException.class,
            e -> {
              assertThat(e.code()).isEqualTo(ErrorCode.DIMENSION_MISMATCH);
              assertThat(e.field()).contains("query.nearest.vector");
            });
  }

  @Test
  void aScrollStaysWithItsProcessAndGoesOnElsewhereWhenThatIsGone() {
    List<String> seen = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    int pages = 0;
    do {
      ScrollAnswer page =
          query.read(
              new ScrollRequestSpec(
                  "docs", Optional.empty(), 3, cursor, Include.METADATA, strong()));
      page.records().stream().map(RecordView::id).forEach(seen::add);
      cursor = page.cursor();
      if (++pages == 3) {
        // One process has the pins of the three shards, nobody else has any.
        assertThat(pins()).isEqualTo(3);
        processes.get(0).close();
        processes.get(1).close();
      }
    } while (cursor.isPresent());
    assertThat(seen).hasSize(20).doesNotHaveDuplicates();
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> pins() == 0);
  }

  private int pins() {
    return cluster.nodes.getFirst().replicas.values().stream().mapToInt(r -> r.pins.get()).sum();
  }

  @Test
  void describesOverTheWire() {
    var search = PlainSearches.one("docs", TestSearch.near(0, 1).build(), strong());
    assertThat(query.atOnce(search)).isEmpty();
    ChecksumAnswer sums = query.read(new ChecksumRequestSpec("docs", strong()));
    assertThat(sums.shards()).hasSize(3);
    HistoryAnswer history =
        query.read(new HistoryRequestSpec("docs", "r3", 3, Optional.empty(), strong()));
    assertThat(history.versions()).hasSize(1);
  }
}
