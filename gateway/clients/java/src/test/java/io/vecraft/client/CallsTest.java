package io.vecraft.client;

import static io.vecraft.client.MockServer.NOTHING_FOUND;
import static io.vecraft.client.MockServer.RECORD;
import static io.vecraft.client.MockServer.WRITTEN;
import static io.vecraft.client.MockServer.failed;
import static io.vecraft.client.MockServer.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vecraft.client.MockServer.Reply;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client sends, how it repeats it, and how it reads the answers. */
class CallsTest {
  private static final Upsert ONE = Upsert.of("a", 1f, 2f).with("n", 1);

  @Test
  void aBatchOfSearchesExplainsAnOldServerAndAWrongMethod() {
    try (MockServer server = new MockServer(failed(404, "not_found"));
        VecraftClient client = server.client()) {
      Search batch = Search.nearestToEach(new float[][] {{1, 2}});
      assertThatThrownBy(() -> client.searchMany("c", batch))
          .isInstanceOf(NotFoundException.class)
          .hasMessageContaining("upgrade it, or call search for each query");
      assertThat(server.last().json().toString()).isEqualTo("{\"vectors\":[\"AACAPwAAAEA=\"]}");
      assertThatThrownBy(() -> client.search("c", batch)).hasMessageContaining("call searchMany");
      assertThatThrownBy(() -> client.searchMany("c", Search.nearest(1f, 2f)))
          .hasMessageContaining("nearestToEach");
    }
  }

  @Test
  void aWriteIsRepeatedWithTheSameRequestIdAndBody() {
    try (MockServer server =
            new MockServer(
                failed(503, "unavailable"),
                Reply.NONE,
                failed(504, "deadline_exceeded"),
                ok(WRITTEN));
        VecraftClient client = server.client()) {
      assertThat(client.insert("c", ONE).version()).isEqualTo(900000000000000001L);
      assertThat(server.requests()).hasSize(4);
      assertThat(server.headers("X-Request-Id")).doesNotContain("").containsOnly(id(server));
      assertThat(server.requests()).extracting(r -> r.json()).containsOnly(server.last().json());
    }
  }

  private static String id(MockServer server) {
    return server.last().header("X-Request-Id").orElseThrow();
  }

  @Test
  void aRequestIdOfTheCallerIsUsed() {
    try (MockServer server = new MockServer(ok(WRITTEN));
        VecraftClient client = server.client()) {
      client.insert("c", ONE, WriteOptions.DEFAULT.requestId("mine").untilApplied());
      assertThat(id(server)).isEqualTo("mine");
      assertThat(server.last().json().path("ack").asText()).isEqualTo("applied");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "400, dimension_mismatch, InvalidArgumentException",
    "401, unauthenticated, AuthenticationException",
    "403, permission_denied, PermissionDeniedException",
    "404, record_not_found, NotFoundException",
    "409, conflict, ConflictException",
    "410, snapshot_expired, SnapshotExpiredException",
    "413, body_too_large, InvalidArgumentException",
    "503, staleness_exceeded, UnavailableException",
  })
  void anErrorThatStaysIsThrownAtOnce(int status, String code, String type) {
    try (MockServer server = new MockServer(failed(status, code, "vector"));
        VecraftClient client = server.client()) {
      var error = catchThrowableOfType(VecraftException.class, () -> client.insert("c", ONE));
      assertThat(error.getClass().getSimpleName()).isEqualTo(type);
      assertThat(error.status()).isEqualTo(status);
      assertThat(error.code()).isEqualTo(code);
      assertThat(error.field()).contains("vector");
      assertThat(error.requestId()).contains(id(server));
      assertThat(error).hasMessageContaining("it is " + code + " (vector) [" + code);
      assertThat(error.getStackTrace()).anyMatch(f -> f.getClassName().endsWith("CallsTest"));
      assertThat(server.requests()).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "429, rate_limited, RateLimitedException",
    "503, outcome_unknown, OutcomeUnknownException",
    "504, deadline_exceeded, DeadlineExceededException",
  })
  void attemptsEnd(int status, String code, String type) {
    try (MockServer server = new MockServer(failed(status, code));
        VecraftClient client = server.client()) {
      var error = catchThrowableOfType(VecraftException.class, () -> client.insert("c", ONE));
      assertThat(error.getClass().getSimpleName()).isEqualTo(type);
      assertThat(error.requestId()).contains(id(server));
      assertThat(server.requests()).hasSize(MockServer.QUICK.attempts());
    }
  }

  @Test
  void anAnswerOfAProxyIsRepeated() {
    try (MockServer server =
            new MockServer(
                new Reply(502, "<html>bad gateway", Map.of()), ok("{\"collections\":[]}"));
        VecraftClient client = server.client()) {
      assertThat(client.collections()).isEmpty();
    }
  }

  @Test
  void pausesGrowAndKeepToTheServersWishAndTheTotal() {
    long[] now = {0};
    var policy =
        new RetryPolicy(9, Duration.ofSeconds(10), Duration.ofMillis(100), Duration.ofMillis(300));
    var pauses = new RetryPolicy.Pauses(policy, () -> now[0]);
    assertThat(pauses.next(Duration.ZERO).orElseThrow()).isBetween(ms(50), ms(100));
    assertThat(pauses.next(Duration.ZERO).orElseThrow()).isBetween(ms(100), ms(200));
    assertThat(pauses.next(Duration.ZERO).orElseThrow()).isBetween(ms(150), ms(300));
    assertThat(pauses.next(ms(2_000))).contains(ms(2_000));
    assertThat(pauses.next(ms(11_000))).isEmpty();
    now[0] = Duration.ofSeconds(10).toNanos();
    assertThat(pauses.next(Duration.ZERO)).isEmpty();
  }

  private static Duration ms(long ms) {
    return Duration.ofMillis(ms);
  }

  @Test
  void aPauseThatTheServerAsksForIsTooLong() {
    try (MockServer server =
            new MockServer(failed(429, "rate_limited").header("Retry-After", "31"));
        VecraftClient client = server.client()) {
      assertThatThrownBy(() -> client.get("c", "a")).isInstanceOf(RateLimitedException.class);
      assertThat(server.requests()).hasSize(1);
    }
  }

  @Test
  void aLongerTimeoutIsAlsoThatOfTheServer() {
    try (MockServer server = new MockServer(ok(RECORD))) {
      for (long seconds : List.of(1, 30, 120, 1_000_000)) {
        try (VecraftClient client = server.builder().timeout(Duration.ofSeconds(seconds)).build()) {
          client.get("c", "a");
        }
      }
      assertThat(server.headers("X-Timeout-Ms")).containsExactly("", "", "120000", "300000");
    }
    try (MockServer server =
            new MockServer(failed(400, "limit_exceeded", "X-Timeout-Ms"), ok(RECORD));
        VecraftClient client = server.builder().timeout(Duration.ofMinutes(2)).build()) {
      client.get("c", "a");
      client.get("c", "a");
      assertThat(server.headers("X-Timeout-Ms")).containsExactly("120000", "", "");
    }
  }

  @Test
  void aWriteIsRepeatedWhileTheServerReportsProgress() {
    String slow =
        "{\"error\":{\"code\":\"embedding_unavailable\",\"message\":\"late\",\"progress\":true}}";
    var replies = new MockServer.Reply[11];
    Arrays.fill(replies, new MockServer.Reply(503, slow, Map.of()));
    replies[10] = failed(503, "embedding_unavailable");
    try (MockServer server = new MockServer(replies);
        VecraftClient client = server.client()) {
      assertThatThrownBy(() -> client.insert("c", Upsert.ofText("a", "words")))
          .isInstanceOf(UnavailableException.class);
      // The last answer with progress is the first of the policy's four attempts.
      assertThat(server.requests()).hasSize(13);
    }
  }

  @Test
  void everyWarningOfAnUploadArrivesWithThePlaceOfItsRecord() {
    String answer =
        """
        {"results": [{"id": "%s", "outcome": "written", "version": "9"}], "hlc": "9",
         "warnings": [{"code": "text_cut", "field": "vectors[0].text", "message": "id %1$s"}]}
        """;
    var fields = new ConcurrentLinkedQueue<String>();
    int records = Connection.WARNINGS_MAX + 2;
    try (MockServer server =
            new MockServer(
                request -> ok(answer.formatted(request.json().at("/vectors/0/id").asText())));
        VecraftClient client =
            server.builder().onWarning(warning -> fields.add(warning.field())).build()) {
      client.upload(
          "c",
          IntStream.range(0, records).mapToObj(i -> Upsert.ofText("r" + i, "words")),
          UploadOptions.create().batchRecords(1).concurrency(16));
    }
    assertThat(fields)
        .hasSize(records)
        .contains("vectors[0].text", "vectors[%d].text".formatted(records - 1));
  }

  @Test
  void aBatchWithAnUndecidedRecordIsRepeated() {
    String item =
        "{\"results\":[{\"id\":\"a\",\"version\":\"7\",\"outcome\":\"%s\"}],\"hlc\":\"7\"}";
    try (MockServer server =
            new MockServer(
                ok(item.formatted("outcome_unknown")),
                ok(item.formatted("unavailable")),
                ok(item.formatted("written")));
        VecraftClient client = server.client()) {
      BatchResult done = client.upsert("c", ONE);
      assertThat(done.undecided()).isEmpty();
      assertThat(done.items()).containsExactly(new ItemResult("a", 7, Outcome.WRITTEN));
      assertThat(server.headers("X-Request-Id")).hasSize(3).containsOnly(id(server));
    }
  }

  @Test
  void aDeleteThatAShardHasNotAnsweredIsRepeatedAndThenFails() {
    String answer =
        """
        {"accepted": %d, "results": [{"id": "a", "outcome": "deleted"}, {"id": "b", "outcome": "%s"}]}
        """;
    Reply unavailable = ok(answer.formatted(1, "unavailable"));
    try (MockServer server =
            new MockServer(
                ok(answer.formatted(1, "outcome_unknown")),
                unavailable,
                ok(answer.formatted(2, "deleted")),
                unavailable);
        VecraftClient client = server.client()) {
      assertThat(client.deleteMany("c", List.of("a", "b")).deleted()).isEqualTo(2);
      assertThat(server.headers("X-Request-Id")).hasSize(3).containsOnly(id(server));

      OutcomeUnknownException failure =
          catchThrowableOfType(
              OutcomeUnknownException.class, () -> client.deleteMany("c", List.of("a", "b")));
      assertThat(failure).hasMessageContaining("1 of the records may not be deleted, such as b");
      assertThat(server.headers("X-Request-Id").stream().skip(3))
          .hasSize(4)
          .containsOnly(failure.requestId().orElseThrow());
    }
  }

  @Test
  void aLaterPartOfADeleteFailsWithTheIdThatRepeatsAllParts() {
    List<String> ids = IntStream.range(0, 10_001).mapToObj(Integer::toString).toList();
    try (MockServer server = new MockServer(ok("{\"accepted\":2000}"), failed(503, "unavailable"));
        VecraftClient client = server.client()) {
      UnavailableException failure =
          catchThrowableOfType(
              UnavailableException.class,
              () -> client.deleteMany("c", ids, WriteOptions.DEFAULT.requestId("mine")));
      assertThat(failure).hasMessageContaining("2000 records were deleted before");
      assertThat(failure.requestId()).contains("mine");
    }
  }

  @Test
  void aRefusedConnectionSaysWhatToDo() throws Exception {
    String endpoint;
    try (ServerSocket free = new ServerSocket(0)) {
      endpoint = "localhost:" + free.getLocalPort();
    }
    try (VecraftClient client =
        new VecraftClient.Builder(Map.of()).endpoint(endpoint).retries(RetryPolicy.NONE).build()) {
      assertThatThrownBy(client::collections)
          .isInstanceOf(ConnectionFailedException.class)
          .hasMessageContaining("no connection to http://" + endpoint)
          .hasMessageContaining("./vecraft standalone --data ./data --port");
    }
  }

  @Test
  void aServerThatStallsWithinItsAnswerIsLate() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    try (ServerSocket socket = new ServerSocket(0)) {
      Thread server =
          new Thread(() -> {
            try (var connection = socket.accept()) {
              byte[] begin = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{".getBytes("US-ASCII");
              connection.getOutputStream().write(begin);
              end.await();
            } catch (IOException e) {
              // The client has given up.
            } catch (InterruptedException e) {
              throw new AssertionError(e);
            }
          });
      server.start();
      try (VecraftClient client =
          new VecraftClient.Builder(Map.of())
              .endpoint("127.0.0.1:" + socket.getLocalPort())
              .timeout(Duration.ofMillis(50))
              .retries(RetryPolicy.NONE)
              .build()) {
        assertThatThrownBy(client::collections)
            .isInstanceOf(DeadlineExceededException.class)
            .hasMessageContaining("no complete answer within 50 ms");
      } finally {
        end.countDown();
        // It may have given up before it was connected.
        socket.close();
        server.join();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"<html>Sign in", "[]", "{\"hello\":\"world\"}"})
  void anAnswerOfAnotherProgramIsAnError(String body) {
    try (MockServer server = new MockServer(ok(body));
        VecraftClient client = server.client()) {
      var error = catchThrowableOfType(VecraftException.class, () -> client.count("c"));
      assertThat(error.code()).isEqualTo("unexpected_answer");
    }
  }

  @Test
  void aRedirectIsNotFollowed() {
    Reply redirect = new Reply(302, "", Map.of("Location", "https://login.example"));
    try (MockServer server = new MockServer(redirect);
        VecraftClient client = server.client()) {
      assertThatThrownBy(() -> client.count("c")).hasMessageContaining("https://login.example");
    }
  }

  @Test
  void differentWarningsAreReportedOnce() {
    String warning =
        "\"warnings\":[{\"code\":\"operand_type\",\"field\":\"filters\",\"message\":\"m\"}]";
    List<ResponseWarning> reported = new ArrayList<>();
    String found = NOTHING_FOUND.replaceFirst("}$", "," + warning + "}");
    try (MockServer server = new MockServer(ok(found));
        VecraftClient client = server.builder().onWarning(reported::add).build()) {
      client.search("c", Search.nearest(1f));
      SearchResponse response = client.search("c", Search.nearest(1f));
      assertThat(response.warnings())
          .containsExactly(new ResponseWarning("operand_type", "filters", "m"))
          .isEqualTo(reported);
    }
  }

  @Test
  void anInterruptEndsTheCall() throws Exception {
    CountDownLatch received = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    try (MockServer server =
            new MockServer(request -> {
              received.countDown();
              try {
                end.await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
              return ok(RECORD);
            });
        VecraftClient client = server.client()) {
      CompletableFuture<String> code = new CompletableFuture<>();
      Thread caller =
          new Thread(() -> {
            var error = catchThrowableOfType(VecraftException.class, () -> client.get("c", "a"));
            code.complete(error.code() + " " + Thread.currentThread().isInterrupted());
          });
      caller.start();
      received.await();
      caller.interrupt();
      assertThat(code.join()).isEqualTo("interrupted true");
      end.countDown();
    }
  }

  @Test
  void closingEndsCallsAndThreads() throws Exception {
    CountDownLatch received = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    try (MockServer server =
        new MockServer(request -> {
          received.countDown();
          try {
            end.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          return ok(RECORD);
        })) {
      VecraftClient client = server.client();
      CompletableFuture<StoredRecord> waiting = client.async().get("c", "a");
      received.await();
      client.close();
      client.close();
      assertThatThrownBy(waiting::join)
          .isInstanceOf(CompletionException.class)
          .hasMessageContaining("the client is closed");
      assertThatThrownBy(() -> client.get("c", "a")).hasMessageContaining("the client is closed");
      end.countDown();
      // Java 17 to 20 end the thread of an HTTP client when it is garbage.
      String left =
          Runtime.version().feature() < 21 ? "vecraft-client" : "vecraft-client|HttpClient";
      // A thread whose work is done exists for another moment.
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(Thread.getAllStackTraces().keySet())
                  .extracting(Thread::getName)
                  .noneMatch(name -> name.matches("(" + left + ").*")));
    }
  }

  @Test
  void aFutureFailsForArgumentsToo() {
    try (MockServer server = new MockServer(ok(RECORD));
        VecraftClient client = server.client()) {
      assertThat(client.async().get("no/name", "a")).isCompletedExceptionally();
      assertThat(client.async().upsert("c", List.of(Upsert.of("", 1f)))).isCompletedExceptionally();
      assertThat(client.async().get("c", "a").join().id()).isEqualTo("a");
      assertThat(server.requests()).hasSize(1);
    }
  }

  @Test
  void anyRouteCanBeCalled() {
    try (MockServer server = new MockServer(ok("text").header("X-Session-Token", "t"));
        VecraftClient client = server.client()) {
      RestRequest request =
          RestRequest.of("GET", "/v1/journal/3/records").query("from", "1&x=ä").requestId("r");
      assertThat(client.call(request).toString()).isEqualTo("text");
      assertThat(server.last().path()).isEqualTo("/v1/journal/3/records?from=1%26x%3D%C3%A4");
      assertThat(id(server)).isEqualTo("r");
      server.answer(failed(503, "not_ready"));
      assertThatThrownBy(() -> client.call(request.once()))
          .isInstanceOf(UnavailableException.class);
      assertThat(server.requests()).hasSize(2);
    }
  }

  @Test
  void aScrollFollowsTheCursor() {
    String page = "{\"vectors\":[{\"id\":\"%s\",\"version\":\"1\",\"vector\":[1]}]%s}";
    try (MockServer server =
            new MockServer(
                ok(page.formatted("a", ",\"cursor\":\"c1\"")), ok(page.formatted("b", "")));
        VecraftClient client = server.client()) {
      Scroll scroll =
          Scroll.matching(Filter.eq("x", 1)).pageSize(1).consistency(Consistency.STRONG);
      assertThat(client.scroll("c", scroll)).extracting(StoredRecord::id).containsExactly("a", "b");
      assertThat(server.requests().get(0).json().toString())
          .isEqualTo(
              "{\"include\":[\"metadata\",\"vector\"],\"limit\":1,\"filters\":{\"x\":{\"$eq\":1}}}");
      assertThat(server.last().json().path("cursor").asText()).isEqualTo("c1");
      assertThat(server.headers("X-Consistency-Level")).containsExactly("strong", "");
    }
  }

  @Test
  void aSearchLikeARecordReadsItsVector() {
    try (MockServer server =
            new MockServer(
                ok("{\"id\":\"a\",\"version\":\"1\",\"vector\":[0.5,2]}"), ok(NOTHING_FOUND));
        VecraftClient client = server.client()) {
      client.search("c", Search.like("a").k(3).consistency(Consistency.asOf(7)));
      assertThat(server.requests().get(0).path()).isEqualTo("/v1/collections/c/vectors/a?as_of=7");
      assertThat(server.last().json().toString())
          .isEqualTo("{\"k\":3,\"vector\":[0.5,2.0],\"as_of\":\"7\"}");
    }
  }

  @Test
  void onlyTheDefaultOfPassagesGivesWayToARefusal() {
    for (MockServer.Reply refusal :
        List.of(failed(400, "unknown_field"), failed(409, "collection_exists"))) {
      MockServer.Reply created = ok("{\"name\":\"a\",\"dimension\":3,\"metric\":\"cosine\"}");
      try (var older =
              new MockServer(request ->
                  new String(request.body(), StandardCharsets.UTF_8).contains("passages")
                      ? refusal
                      : created);
          VecraftClient own = older.client()) {
        CollectionSpec spec = CollectionSpec.ofModel("maker/tiny");
        assertThat(own.createCollection("a", spec).dimension()).isEqualTo(3);
        assertThat(own.async().createCollection("a", spec).join().dimension()).isEqualTo(3);
        assertThat(older.requests()).hasSize(4);
        assertThatExceptionOfType(VecraftException.class)
            .isThrownBy(() -> own.createCollection("a", spec.passages(true)));
      }
    }
  }
}
