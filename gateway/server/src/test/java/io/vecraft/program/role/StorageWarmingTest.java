package io.vecraft.program.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.program.role.StorageWarming.Plan;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.StorageNodeView;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The two storage nodes of a single node stand for those of a cluster. */
@Tag("ci_tier")
class StorageWarmingTest {
  private static final Duration HOUR = Duration.ofHours(1);

  /** Every replica has reached its stamp. */
  private static final StampClock CLOCK =
      Reflection.newProxy(StampClock.class, (_, _, _) -> CompletableFuture.completedFuture(1L));

  @TempDir Path directory;
  private Standalone server;
  private StorageNode node;

  @BeforeEach
  void start() {
    server = Standalone.start(StandaloneConfig.builder(directory).port(0).replicas(2).build());
    node = server.nodes().getFirst();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'dimension':2}",
        "{'text_fields':{'t':{}}}",
        "{'dimension':2,'tenancy':true,'text_fields':{'t':{}}}"
      })
  void itSearchesEachKindOfCollection(String definition) throws Exception {
    fill(definition);
    try (var warming = new StorageWarming(node, new Plan(node::verifyIndexes, HOUR))) {
      until(() -> warming.searches() > 300 || warming.isOver());
      assertThat(warming.searches()).isGreaterThan(300);
    }
  }

  @Test
  void aNodeWithoutRecordsDoesNotWait() throws Exception {
    send("PUT", "", "{'dimension':2}", false);
    try (var warming = new StorageWarming(node, new Plan(node::verifyIndexes, HOUR))) {
      until(warming::isOver);
      assertThat(warming.searches()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itIsNeitherReadyNorCurrentUntilItIsWarmOrNeeded(boolean otherStays) throws Exception {
    fill("{'dimension':2}");
    // Each look of the status waits for its answer.
    var others = new LinkedTransferQueue<List<StorageNodeView>>();
    List<StorageNodeView> other = List.of(server.nodes().getLast());
    Duration budget = otherStays ? Duration.ofMillis(1) : HOUR;
    try (var status =
        ReplayStatus.start(
            node,
            new Plan(node::verifyIndexes, budget),
            CLOCK,
            () -> Uninterruptibles.takeUninterruptibly(others),
            false)) {
      others.add(other);
      until(() -> status.check().problem().get().equals(Optional.of("the node is warming up")));
      assertThat(node.readers()).noneMatch(ShardReader::isCurrent);

      until(() ->
          others.add(otherStays ? other : List.of()) && status.check().problem().get().isEmpty());
      assertThat(node.readers()).allMatch(ShardReader::isCurrent);
    }
  }

  @Test
  void itsTimeDoesNotEndTheReadingOfIndexes() throws Exception {
    var read = new Semaphore(0);
    try (var warming =
        new StorageWarming(node, new Plan(read::acquireUninterruptibly, Duration.ZERO))) {
      boolean wasOver = warming.isOver();
      read.release();
      until(warming::isOver);
      assertThat(wasOver).isFalse();
    }
  }

  @Test
  void onlyTheReplicaThatIsNeededIsCurrentBeforeTheIndexesAreRead() throws Exception {
    fill("{'dimension':2,'shards':2}");
    ShardReader needed = node.readers().getFirst();
    StorageNode whole = server.nodes().getLast();
    StorageNodeView other =
        Reflection.newProxy(
            StorageNodeView.class,
            (_, method, args) ->
                needed.shard().equals(args[0]) ? Optional.empty() : method.invoke(whole, args));
    var read = new Semaphore(0);
    try (var status =
        ReplayStatus.start(
            node,
            new Plan(read::acquireUninterruptibly, HOUR),
            CLOCK,
            () -> List.of(other),
            false)) {
      until(() -> status.check().problem().get().isEmpty());
      List<ShardReader> current = node.readers().stream().filter(ShardReader::isCurrent).toList();
      read.release();
      assertThat(current).containsExactly(needed);
      until(() -> node.readers().stream().allMatch(ShardReader::isCurrent));
    }
  }

  @Test
  void aNodeThatIsOverdueIsCurrentAsWellAsReady() throws Exception {
    fill("{'dimension':2}");
    var read = new Semaphore(0);
    var plan = new Plan(read::acquireUninterruptibly, Duration.ofMillis(1), Duration.ZERO);
    try (var status =
        ReplayStatus.start(node, plan, CLOCK, () -> List.of(server.nodes().getLast()), false)) {
      until(() -> status.check().problem().get().isEmpty());
      List<ShardReader> cold = node.readers().stream().filter(r -> !r.isCurrent()).toList();
      read.release();
      assertThat(cold).isEmpty();
    }
  }

  @Test
  void aReplicaWaitsForItsGraphOnlyWhileAnotherNodeHasOne() throws Exception {
    fill("{'dimension':2}");
    ShardReader whole = node.readers().getFirst();
    ShardReader behind = with(whole, "unlinkedVectors", ReplayStatus.WAITING_VECTORS_MAX + 1);
    StorageNodeView postponing = nodeOf(with(whole, "isGraphPostponed", true));
    StorageNodeView throttling = nodeOf(with(whole, "isGraphOverloaded", true));
    assertThat(ReplayStatus.linking(List.of(behind), List.of(postponing, throttling)))
        .containsExactly(whole.shard());
    assertThat(ReplayStatus.linking(List.of(behind), List.of(postponing))).isEmpty();
    assertThat(ReplayStatus.linking(List.of(whole), List.of(node))).isEmpty();
  }

  private static ShardReader with(ShardReader replica, String figure, Object value) {
    return Reflection.newProxy(
        ShardReader.class,
        (_, method, args) ->
            method.getName().equals(figure) ? value : method.invoke(replica, args));
  }

  private static StorageNodeView nodeOf(ShardReader replica) {
    return Reflection.newProxy(StorageNodeView.class, (_, _, _) -> Optional.of(replica));
  }

  private void fill(String definition) throws Exception {
    send("PUT", "", definition, false);
    String vector = definition.contains("dimension") ? "'vector':[1,2]," : "";
    send(
        "POST",
        "/vectors",
        "{'vectors':[{'id':'a',%s'metadata':{'t':'red'}}]}".formatted(vector),
        definition.contains("tenancy"));
    until(() ->
        server.nodes().stream()
                .flatMap(n -> n.readers().stream())
                .mapToLong(r -> r.count(Optional.empty(), r.frontier()))
                .sum()
            == 2);
  }

  private void send(String method, String path, String body, boolean ofTenant) throws Exception {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + server.port() + "/v1/collections/c" + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    if (ofTenant) {
      request.header(Tenants.HEADER, "acme");
    }
    try (var http = HttpClient.newHttpClient()) {
      var answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
    }
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(2)).until(condition);
  }
}
