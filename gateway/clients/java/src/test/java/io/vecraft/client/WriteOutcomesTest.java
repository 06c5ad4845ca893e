package io.vecraft.client;

import static io.vecraft.client.MockServer.WRITTEN;
import static io.vecraft.client.MockServer.failed;
import static io.vecraft.client.MockServer.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.client.MockServer.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** What a client reports of writes that meet a proxy. */
class WriteOutcomesTest {
  private static final Upsert ONE = Upsert.of("a", 1f);
  private static final String ITEM = "{\"id\":\"a\",\"version\":\"7\",\"outcome\":\"%s\"}";

  private static Reply reply(String text) {
    String[] parts = text.strip().split(" ", -1);
    return switch (parts[0]) {
      case "lost" -> Reply.NONE;
      case "written" -> ok(WRITTEN);
      default ->
          parts.length > 1
              ? failed(Integer.parseInt(parts[0]), parts[1])
              : new Reply(Integer.parseInt(parts[0]), "<html>", Map.of());
    };
  }

  private static Reply items(int count, String outcome) {
    List<String> items = IntStream.range(0, count).mapToObj(i -> ITEM.formatted(outcome)).toList();
    return ok("{\"hlc\":\"7\",\"results\":" + items + "}");
  }

  @ParameterizedTest
  @CsvFileSource(files = "../write-outcomes.csv")
  void theReportIsTrue(String answers, String report) {
    Reply[] replies =
        Arrays.stream(answers.split(";")).map(WriteOutcomesTest::reply).toArray(Reply[]::new);
    try (MockServer server = new MockServer(replies);
        VecraftClient client = server.client()) {
      String found = "written";
      try {
        client.insert("c", ONE);
      } catch (VecraftException e) {
        found = e.code();
        assertThat(e instanceof OutcomeUnknownException).isEqualTo(found.equals("outcome_unknown"));
      }
      assertThat(found).isEqualTo(report);
      assertThat(server.headers("Idempotency-Key"))
          .containsOnly(server.headers("X-Request-Id").get(0));
    }
  }

  /** The command line and the importer send their requests this way. */
  @ParameterizedTest
  @CsvFileSource(files = "../write-outcomes.csv")
  void theReportOfAnyRouteIsTrue(String answers, String report) {
    Reply[] replies =
        Arrays.stream(answers.split(";")).map(WriteOutcomesTest::reply).toArray(Reply[]::new);
    try (MockServer server = new MockServer(replies);
        VecraftClient client = server.client()) {
      String found = "written";
      try {
        client.call(RestRequest.of("POST", "/v1/vectors").json(Map.of("id", "a")));
      } catch (VecraftException e) {
        found = e.code();
      }
      assertThat(found).isEqualTo(report);
    }
  }

  @Test
  void theRoutesThatMayWriteAreThoseThatTakeAnIdempotencyKey() throws IOException {
    Path document = Path.of("../../edge/src/main/resources/io/vecraft/edge/openapi.json");
    for (var path : Json.parse(Files.readAllBytes(document)).get("paths").properties()) {
      for (var method : path.getValue().properties()) {
        var request = RestRequest.of(method.getKey().toUpperCase(Locale.ROOT), path.getKey());
        // Some reads take the headers of the writes beside them.
        if (method.getKey().equals("get") || path.getKey().equals("/v1/erasures/preview")) {
          assertThat(request.mayWrite()).isFalse();
        } else if (!method.getValue().has("security")) {
          assertThat(request.mayWrite())
              .as(request.toString())
              .isEqualTo(method.getValue().toString().contains("/IdempotencyKey"));
        }
      }
    }
  }

  @Test
  void aWriteStaysOpenWhenItsServerNoLongerTakesConnections() {
    var away = new AtomicReference<MockServer>();
    away.set(
        new MockServer(request -> {
          CompletableFuture.runAsync(away.get()::close);
          return Reply.NONE;
        }));
    try (VecraftClient client = away.get().client()) {
      assertThatThrownBy(() -> client.call(RestRequest.of("DELETE", "/v1/collections/c")))
          .hasMessageContaining("the write may have been applied");
    }
  }

  @Test
  void aRecordOfABatchStaysUnknownAndAReadDoesNot() {
    try (MockServer server = new MockServer(items(1, "outcome_unknown"), items(1, "unavailable"));
        VecraftClient client = server.client()) {
      assertThat(client.upsert("c", ONE).items().get(0).outcome())
          .isEqualTo(Outcome.OUTCOME_UNKNOWN);
      assertThat(client.upsert("c", ONE).items().get(0).outcome()).isEqualTo(Outcome.UNAVAILABLE);
      server.answer(Reply.NONE, reply("503"));
      assertThatThrownBy(() -> client.get("c", "a")).isInstanceOf(UnavailableException.class);
    }
  }

  @Test
  void uploadsHalveTheirBatchesAndDrawTheirOwnIds() {
    List<String> written = new ArrayList<>();
    UploadOptions constant = UploadOptions.create().batchRecords(50).concurrency(1);
    try (MockServer server =
            new MockServer(request -> {
              if (request.body().length > 400) {
                return reply("413");
              }
              request.json().path("vectors").forEach(one -> written.add(one.path("id").asText()));
              return items(request.json().path("vectors").size(), "written");
            });
        VecraftClient client = server.client()) {
      List<String> ids = IntStream.range(100, 300).mapToObj(Integer::toString).toList();
      for (int upload = 0; upload < 2; upload++) {
        written.clear();
        UploadReport report =
            client.upload("c", ids.stream().map(id -> Upsert.of(id, 1f)), constant);
        assertThat(report.written()).isEqualTo(200);
        assertThat(written).isEqualTo(ids);
      }
      assertThat(server.headers("Idempotency-Key")).doesNotHaveDuplicates();
      assertThat(server.requests())
          .filteredOn(request -> request.body().length > 400)
          .hasSizeLessThan(10);
      assertThatThrownBy(
              () -> client.upload("c", List.of(ONE.with("text", "x".repeat(400))).stream()))
          .isInstanceOf(InvalidArgumentException.class);
    }
  }

  @Test
  void aBatchThatMayBeWrittenIsNotSentAgainUnderOtherIds() {
    try (MockServer server = new MockServer(Reply.NONE, reply("413"));
        VecraftClient client = server.client()) {
      assertThatThrownBy(() -> client.upload("c", List.of(ONE, Upsert.of("b", 1f)).stream()))
          .isInstanceOf(OutcomeUnknownException.class);
      assertThat(server.headers("Idempotency-Key").stream().distinct()).hasSize(1);
    }
  }

  @Test
  void theDefaultPolicyUsesItsTimeOnceTheServerWasReached() {
    for (boolean reached : List.of(false, true)) {
      RetryPolicy.Pauses pauses = RetryPolicy.DEFAULT.pauses(reached);
      assertThat(IntStream.range(0, 20).filter(i -> pauses.next(Duration.ZERO).isPresent()))
          .hasSize(reached ? 20 : 7);
    }
  }

  @Test
  void manyCallsShareFewConnectionsAndHaveTheFurtherHeaders() {
    var gate = new CompletableFuture<Reply>();
    var open = new AtomicInteger();
    var most = new AtomicInteger();
    try (MockServer server =
            new MockServer(request -> {
              most.accumulateAndGet(open.incrementAndGet(), Math::max);
              Reply reply = gate.join();
              open.decrementAndGet();
              return reply;
            });
        VecraftClient client = server.builder().header("X-Team", "search").build()) {
      var calls = IntStream.range(0, 300).mapToObj(i -> client.async().insert("c", ONE)).toList();
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> open.get() >= Turns.MAX);
      gate.complete(ok(WRITTEN));
      calls.forEach(CompletableFuture::join);
      assertThat(most).hasValue(Turns.MAX);
      assertThat(server.headers("X-Team")).containsOnly("search");
    }
  }
}
