package io.vecraft.edge.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.admin.FillShards;
import io.vecraft.coordinator.admin.FillTarget;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.text.VectorFill.State;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.inference.embedding.EmbeddingProviders;
import io.vecraft.journal.catalog.store.SqliteMetaStore;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.RecordView;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The states of a fill, with a clock that the test moves and a service on a socket. */
class VectorFillTest {
  private static final int ASKED_SECONDS = 40;
  private static final int STEPS_MAX = 1_000;

  /** With this timeout, a silent call is overdue after 400 ms of real time. */
  private static final long SHORT_CALL_MS = 6_000;

  // In place of a status, the service closes the connection, stays silent, or answers nonsense.
  private static final int CLOSES = -1;
  private static final int HANGS = -2;
  private static final int NONSENSE = -3;

  private final TreeMap<String, String> waiting = new TreeMap<>();
  private final List<List<String>> calls = new CopyOnWriteArrayList<>();
  private final List<HttpExchange> silent = new CopyOnWriteArrayList<>();
  private final CollectionState.Builder collection = CollectionState.newBuilder().setId(1);
  private volatile ToIntFunction<List<String>> status = _ -> 200;
  private long nanos;
  private HttpServer service;
  private URI url;
  private SqliteMetaStore store;
  private EmbeddingProviders providers;
  private VectorFill fill;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    service.createContext("/", this::answer);
    service.start();
    url = URI.create("http://127.0.0.1:" + service.getAddress().getPort() + "/v1");
    collection.addPlacementsBuilder();
    collection
        .getDefinitionBuilder()
        .setShards(1)
        .setEmbeddingJson(
            "{'provider':'openai','model':'m','dimension':2,'url':'%s','passages':{'tokens':16}}"
                .formatted(url)
                .replace('\'', '"'))
        .getEmbeddingColumnBuilder()
        .setNumber(1)
        .setDimension(2)
        .setMetric("l2")
        .setPassages(true);
    store = SqliteMetaStore.open(directory.resolve("meta"));
    // An overdue call causes a probe, so the calls of a slow machine must not count as overdue.
    openFill(Limit.EMBEDDING_CALL_MS.max());
  }

  private void noticeSilenceSoon() {
    providers.close();
    openFill(SHORT_CALL_MS);
  }

  private void openFill(long callMs) {
    Limits limits =
        Limits.defaults().with(Limit.EMBEDDING_TEXTS, 2).with(Limit.EMBEDDING_CALL_MS, callMs);
    providers =
        new EmbeddingProviders(
            limits.embeddingPolicy(List.of(url), Optional.empty()).withOneAttempt());
    fill =
        new VectorFill(
            new Shards(),
            providers,
            new FillProgresses(store),
            limits,
            new ReentrantLock(),
            () -> nanos);
  }

  @AfterEach
  void stop() {
    fill.cancel();
    providers.close();
    store.close();
    service.stop(0);
  }

  @Test
  void theFirstFailureIsShownAndPausesGrowUntilTheServiceAnswers() {
    waiting.put("a", "apple");
    status = _ -> 503;
    run();
    assertThat(calls).hasSize(1);
    assertThat(fill.progress().getError()).contains("503");

    var pauses = new ArrayList<Long>();
    for (int i = 0; i < 9; i++) {
      pauses.add(runAfterThePause().toMillis());
    }
    assertThat(pauses)
        .containsExactly(250L, 500L, 1000L, 2000L, 4000L, 8000L, 16_000L, 30_000L, 30_000L);
    assertThat(calls).hasSize(10);

    status = _ -> 200;
    runAfterThePause();
    assertThat(waiting).isEmpty();
    assertThat(fill.progress().getError()).isEmpty();
  }

  @Test
  void anErasureDuringThePauseThatAServiceAsksForKeepsThePauseAndDropsTheText() {
    waiting.putAll(Map.of("a", "apple", "b", "berry"));
    status = _ -> 429;
    run();

    waiting.remove("a");
    collection.setErasureStamp(7);
    status = _ -> 200;
    run();

    assertThat(runAfterThePause()).hasSeconds(ASKED_SECONDS);
    assertThat(calls).containsExactly(List.of("apple", "berry"), List.of("berry"));
  }

  @Test
  void aLongRecordKeepsItsProgressThroughFailuresAndErasuresOfOthers() {
    List<String> passages =
        IntStream.range(0, 8).mapToObj(i -> ("word%d ".formatted(i)).repeat(7).strip()).toList();
    waiting.put("long", String.join("\n\n", passages));
    var answered = new CopyOnWriteArrayList<String>();
    status = texts -> calls.size() % 6 == 0 && answered.addAll(texts) ? 200 : 503;

    run();
    for (int i = 0; i < 30 && !waiting.isEmpty(); i++) {
      collection.setErasureStamp(1 + i / 4);
      runAfterThePause();
    }

    assertThat(waiting).isEmpty();
    assertThat(answered).isEqualTo(passages);
  }

  @Test
  void aRefusedRecordBlocksOnlyItself() {
    waiting.putAll(Map.of("a", "apple", "b", "bad"));
    status = texts -> texts.contains("bad") ? 400 : 200;
    run();
    assertThat(fill.state()).isInstanceOf(State.Blocked.class);
    assertThat(fill.progress().getError()).startsWith("record b cannot be embedded");
    assertThat(waiting).containsOnlyKeys("b");

    runAfterThePause();
    assertThat(fill.progress().getBlocked()).isTrue();

    waiting.put("c", "cedar");
    run();
    assertThat(waiting).containsOnlyKeys("b");
  }

  @ParameterizedTest
  @ValueSource(ints = {CLOSES, HANGS, NONSENSE, 302, 400, 403, 404, 408, 500, 502, 503})
  void textsThatTheServiceFailsOnCauseNoPauseForOthers(int failure) {
    if (failure == HANGS) {
      noticeSilenceSoon();
    }
    List<String> bad = List.of("a0", "a1", "a2", "a3");
    bad.forEach(id -> waiting.put(id, "bad " + id));
    IntStream.range(0, 5).forEach(i -> waiting.put("b" + i, "good " + i));
    status = texts -> texts.toString().contains("bad") ? failure : 200;
    run();
    assertThat(waiting).containsOnlyKeys(bad);
    assertThat(fill.progress().getError()).startsWith("record a0 ");
    assertThat(fill.progress().getBlocked())
        .isEqualTo(Set.of(400, 403, 404, 500).contains(failure));

    for (int i = 0; i < 8; i++) {
      runAfterThePause();
    }
    calls.clear();
    waiting.put("c", "later");
    run();
    assertThat(waiting).containsOnlyKeys(bad);
    assertThat(calls).as("the new text is sent alone").contains(List.of("later"));

    status = _ -> 200;
    silent.forEach(HttpExchange::close);
    await().atMost(Duration.ofMinutes(2)).pollInSameThread().until(this::isDoneAfterAPause);
    assertThat(fill.progress().getError()).isEmpty();
  }

  @Test
  void aCallThatIsMerelyLateStillGivesItsVectors() throws IOException {
    noticeSilenceSoon();
    IntStream.range(10, 50).forEach(i -> waiting.put("a" + i, "apple " + i));
    List<String> first = List.of("apple 10", "apple 11");
    status = texts -> texts.equals(first) ? HANGS : 200;
    while (waiting.size() == 40) {
      fill.step(target());
    }
    assertThat(calls).as("records are tried alone meanwhile").contains(List.of("apple 10"));

    reply(silent.getFirst(), first, 200);
    await().atMost(Duration.ofSeconds(20)).until(() -> calls.toString().contains("apple 49"));
    run();

    assertThat(waiting).isEmpty();
    assertThat(calls).doesNotContain(List.of("apple 49"));
  }

  @Test
  void theFirstFailingRecordIsReportedBeforeThePassEnds() {
    IntStream.range(0, 3).forEach(i -> waiting.put("a" + i, "bad " + i));
    status = texts -> texts.toString().contains("bad") ? CLOSES : 200;
    while (!calls.contains(List.of("bad 1"))) {
      fill.step(target());
    }
    assertThat(fill.progress().getError()).startsWith("record a0 ");
  }

  @Test
  void aTextForWhichTheServiceAlwaysAsksToWaitIsLeftBehind() {
    waiting.putAll(Map.of("a", "bad", "b", "berry"));
    status = texts -> texts.contains("bad") ? 429 : 200;
    run();
    for (int i = 0; i < 5 && waiting.size() > 1; i++) {
      assertThat(runAfterThePause()).hasSeconds(ASKED_SECONDS);
    }
    assertThat(waiting).containsOnlyKeys("a");
  }

  @Test
  void aNewRecordEndsThePauseOfOneThatHasFailedAlone() {
    waiting.put("a", "bad");
    status = texts -> texts.contains("bad") ? CLOSES : 200;
    run();
    waiting.put("b", "berry");
    run();
    assertThat(waiting).containsOnlyKeys("a");
  }

  @Test
  void anOutageBacksOffWhileRecordsKeepComing() {
    waiting.putAll(Map.of("a", "apple", "b", "berry"));
    status = _ -> 503;
    run();
    var pauses = new ArrayList<Long>();
    for (int i = 0; i < 8; i++) {
      waiting.put("c" + i, "cedar " + i);
      pauses.add(runAfterThePause().toMillis());
    }
    assertThat(pauses).containsExactly(250L, 500L, 1000L, 2000L, 4000L, 8000L, 16_000L, 30_000L);
    assertThat(calls).as("one call and one probe for each attempt").hasSizeLessThanOrEqualTo(18);

    status = _ -> 200;
    runAfterThePause();
    assertThat(waiting).isEmpty();
  }

  @Test
  void aServiceThatAnswersOnlyTheProbeGetsPausesToo() {
    IntStream.range(0, 100).forEach(i -> waiting.put("a" + i, "apple " + i));
    status = texts -> texts.equals(List.of("test")) ? 200 : 503;
    run();
    assertThat(calls).doesNotContain(List.of("apple 99"));

    status = _ -> 200;
    await().atMost(Duration.ofMinutes(2)).pollInSameThread().until(this::isDoneAfterAPause);
  }

  @Test
  void aShardThatTakesNoVectorsHoldsUpNoOther() {
    collection.addPlacementsBuilder().setShard(1);
    collection.getDefinitionBuilder().setShards(2);
    IntStream.range(0, 20).forEach(i -> waiting.put("full" + i, "apple " + i));
    waiting.put("other", "berry");
    run();
    runAfterThePause();
    runAfterThePause();
    runAfterThePause();
    assertThat(waiting).hasSize(20).doesNotContainKey("other");
  }

  private boolean isDoneAfterAPause() {
    runAfterThePause();
    return waiting.isEmpty();
  }

  private void run() {
    for (int steps = 0; fill.isDue(target()); steps++) {
      assertThat(steps).as("steps without a pause").isLessThan(STEPS_MAX);
      fill.step(target());
    }
  }

  /** Returns the length of the pause. */
  private Duration runAfterThePause() {
    long began = nanos;
    while (!fill.isDue(target())) {
      nanos += Duration.ofMillis(250).toNanos();
    }
    run();
    return Duration.ofNanos(nanos - began);
  }

  private FillTarget target() {
    return FillTarget.of(collection.build()).getFirst();
  }

  private void answer(HttpExchange exchange) throws IOException {
    JsonNode input = new JsonMapper().readTree(exchange.getRequestBody()).get("input");
    List<String> texts = input.valueStream().map(JsonNode::asText).toList();
    calls.add(texts);
    reply(exchange, texts, status.applyAsInt(texts));
  }

  private void reply(HttpExchange exchange, List<String> texts, int code) throws IOException {
    if (code == CLOSES) {
      exchange.close();
      return;
    }
    if (code == HANGS) {
      silent.add(exchange);
      return;
    }
    if (code == 429) {
      exchange.getResponseHeaders().add("Retry-After", Integer.toString(ASKED_SECONDS));
    }
    String body =
        texts.stream()
            .map(_ -> code == NONSENSE ? "{}" : "{\"embedding\":[1,1]}")
            .collect(Collectors.joining(",", "{\"data\":[", "]}"));
    try (exchange) {
      exchange.sendResponseHeaders(code == NONSENSE ? 200 : code, body.length());
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  /** The waiting records of the test. The record {@code other} is in a second shard. */
  private final class Shards implements FillShards {
    @Override
    public long pending(FillTarget target) {
      return waiting.size();
    }

    @Override
    public boolean isUnerased(CollectionState known) {
      return known.getErasureStamp() == collection.getErasureStamp();
    }

    @Override
    public long countMissing(FillTarget target, int shard) {
      return waiting.size();
    }

    @Override
    public List<RecordView> missing(
        FillTarget target, int shard, Optional<String> after, int limit) {
      return waiting.tailMap(after.orElse(""), false).entrySet().stream()
          .filter(one -> one.getKey().equals("other") == (shard == 1))
          .limit(limit)
          .map(one -> new RecordView(one.getKey(), 1, metadata(one.getValue()), new float[0]))
          .toList();
    }

    private static byte[] metadata(String text) {
      String json = new JsonMapper().createObjectNode().put("text", text).toString();
      return MetadataJson.canonical(json.getBytes(UTF_8), MetadataJson.BYTES_MAX);
    }

    @Override
    public NamedVector earlierValue(FillTarget target, int shard, String id) {
      return NamedVector.getDefaultInstance();
    }

    @Override
    public void attach(FillTarget target, int shard, Map<String, Filled> values) {
      if (values.keySet().stream().anyMatch(id -> id.startsWith("full"))) {
        throw new VecraftException(ErrorCode.BACK_PRESSURE, "the node is short of memory");
      }
      waiting.keySet().removeAll(values.keySet());
    }

    @Override
    public void fence(CollectionState known) {
      throw new AssertionError("there is no standby");
    }

    @Override
    public void markReady(CollectionState known) {
      throw new AssertionError("there is no standby");
    }
  }
}
