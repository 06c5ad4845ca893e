package io.vecraft.program.api;

import static io.vecraft.program.api.AuditedServer.ok;
import static io.vecraft.program.api.ErrorAnswers.check;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.vecraft.client.AuditEvent;
import io.vecraft.client.AuditPage;
import io.vecraft.client.AuditQuery;
import io.vecraft.client.RestRequest;
import io.vecraft.client.VecraftClient;
import io.vecraft.coordinator.query.QueryLimits;
import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.proto.api.AuditLine;
import io.vecraft.proto.api.AuditServiceGrpc;
import io.vecraft.proto.api.GetClusterRequest;
import io.vecraft.proto.api.GetOperationRequest;
import io.vecraft.proto.api.LineageServiceGrpc;
import io.vecraft.proto.api.ListPartitionsRequest;
import io.vecraft.proto.api.MetaServiceGrpc;
import io.vecraft.proto.api.Partition;
import io.vecraft.proto.api.QueryAuditRequest;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The events of a server against what its clients know that they did. */
class AuditApiTest {
  @TempDir static Path directory;
  private static AuditedServer db;

  @BeforeAll
  static void start() {
    var settings =
        new AuditSettings(Optional.empty(), AuditSettings.Mode.BUFFERED, true, Optional.empty());
    db = new AuditedServer(directory, config -> config.audit(settings));
    db.create("plain", "");
    db.create("counted", ",\"audit\":\"reads\"");
    db.create("shown", ",\"audit\":\"results\"");
  }

  @AfterAll
  static void stop() {
    db.close();
  }

  private static List<String> results(JsonNode array) {
    return array.valueStream().map(r -> r.path("id").asText() + "@" + r.path("version")).toList();
  }

  private static List<String> texts(List<JsonNode> events, String field) {
    return events.stream().map(event -> event.path(field).asText()).toList();
  }

  private static VecraftClient client(String key) {
    return VecraftClient.builder().endpoint(db.endpoint()).apiKey(key).build();
  }

  @Test
  void eachLevelRecordsWhatItSays() {
    JsonNode key = db.key("read");
    String id = key.path("id").asText();
    JsonNode answer = null;
    for (String collection : List.of("plain", "counted", "shown")) {
      answer = ok(db.search(key.path("key").asText(), collection, "level-" + collection));
    }

    List<JsonNode> events = db.events("kind=read&principal=" + id);
    assertThat(texts(events, "request_id")).containsExactly("level-counted", "level-shown");
    assertThat(events.getFirst().has("results")).isFalse();
    JsonNode event = events.getLast();
    assertThat(results(event.path("results")))
        .hasSize(2)
        .isEqualTo(results(answer.path("results")));
    assertThat(event.path("as_of").asText())
        .isEqualTo(answer.at("/consistency_info/as_of").asText());
    assertThat(List.of("credential", "address", "operation", "grant", "outcome", "k", "count"))
        .map(field -> event.path(field).asText())
        .containsExactly(id, "127.0.0.1", "search", "read", "ok", "2", "2");
    assertThat(event.path("request").asText()).isEqualTo("{\"vector\":[0,0],\"k\":2}");
  }

  @Test
  void everyKindOfReadIsRecordedAlsoThroughAnAlias() {
    JsonNode key = db.key("read:shown");
    db.admin("POST", "/v1/aliases", "{\"actions\":[{\"set\":\"live\",\"collection\":\"shown\"}]}");
    String base = "/v1/collections/live";
    for (String call :
        List.of(
            "GET /vectors/b ",
            "POST /vectors/scroll {\"filters\":{\"n\":{\"$gt\":1}}}",
            "POST /vectors/count {\"filters\":{\"n\":{\"$gt\":1}}}",
            "GET /vectors/c/history ",
            "POST /search/batch {\"vectors\":[[0,0],[9,0]],\"k\":1}",
            "POST /query {\"query\":{\"nearest\":{\"id\":\"a\"}},\"k\":1}")) {
      String[] parts = call.split(" ", -1);
      ok(db.send(key.path("key").asText(), parts[0], base + parts[1], parts[2]));
    }
    db.send(key.path("key").asText(), "POST", base + "/search", "{\"vector\":[1,2,3]}");

    List<JsonNode> events = db.events("collection=shown&principal=" + key.path("id").asText());
    assertThat(events)
        .map(e ->
            "%s %s %s %s"
                .formatted(
                    e.path("operation").asText(),
                    e.path("outcome").asText(),
                    e.path("count").asText(),
                    e.path("results").findValuesAsText("id")))
        .containsExactly(
            "get_records ok 1 [b]",
            "scroll ok 2 [b, c]",
            "count ok 2 []",
            "history ok 1 [c]",
            "search ok 1 [a]",
            "search ok 1 [c]",
            "search ok 1 [b]",
            "search dimension_mismatch  []");
    assertThat(events.get(1).path("filter_digest").asText())
        .hasSize(32)
        .isEqualTo(events.get(2).path("filter_digest").asText());
    assertThat(db.events("record=c&principal=" + key.path("id").asText())).hasSize(3);
  }

  @Test
  void aSearchOnTheDirectPathHasOneEventWithWhatItReturned() {
    db.createWithWords("words", ",\"audit\":\"results\"");
    JsonNode key = db.key("search:words");
    var answers = new ArrayList<List<String>>();
    for (String call : AuditedServer.SHORT_SEARCHES) {
      // A search leaves the direct path while an index catches up, and then has one event too.
      long before = db.directSearches();
      await()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .until(() -> {
            JsonNode answer = db.shortSearch(key.path("key").asText(), "words", call);
            answers.add(results(answer.path("results")));
            return db.directSearches() > before;
          });
    }

    assertThat(answers).noneMatch(List::isEmpty);
    assertThat(db.events("kind=read&principal=" + key.path("id").asText()))
        .map(event -> results(event.path("results")))
        .isEqualTo(answers);
  }

  @Test
  void theSearchesOfABatchAreNumberedOverAllItsParts() {
    db.createWithWords("batched", ",\"audit\":\"reads\"");
    int searches = QueryLimits.QUERIES_MAX + 1;
    String texts = String.join(",", Collections.nCopies(searches, "\"red\""));
    db.admin(
        "POST",
        "/v1/collections/batched/search/batch",
        "{\"texts\":[%s],\"k\":1}".formatted(texts));

    List<JsonNode> events = db.events("kind=read&collection=batched");
    assertThat(events)
        .map(event -> event.path("row").asInt(-1))
        .isEqualTo(IntStream.range(0, searches).boxed().toList());
    assertThat(events).filteredOn(event -> event.has("request")).hasSize(1);
  }

  @Test
  void loginsAndChangesOfAccessAreRecordedWithoutPasswordsOrTokens() {
    String password = "correct horse battery";
    db.admin(
        "PUT",
        "/v1/identities/ada",
        "{\"kind\":\"user\",\"password\":\"%s\",\"grants\":[\"read\"]}".formatted(password),
        "X-Request-Id: hired");
    String login = "{\"name\":\"%s\",\"password\":\"%s\"}";
    db.http.send("POST", "/v1/sessions", login.formatted("ada", "a mistyped password"));
    db.http.send("POST", "/v1/sessions", login.formatted("typed-as-name", password));
    String token =
        ok(db.http.send("POST", "/v1/sessions", login.formatted("ada", password)))
            .path("token")
            .asText();
    ok(db.search(token, "counted", "of-ada"));

    assertThat(db.events("kind=change&request_id=hired"))
        .singleElement()
        .satisfies(event -> assertThat(event.path("subject").asText()).endsWith(" ada"));
    List<JsonNode> events = db.events("principal=ada");
    assertThat(texts(events, "kind")).containsExactly("login_failed", "login", "read");
    assertThat(events.get(2).path("credential")).isEqualTo(events.get(1).path("credential"));
    assertThat(db.events("kind=login_failed")).hasSize(2);
    assertThat(String.join("\n", db.export()))
        .doesNotContain(
            password, "mistyped", "typed-as-name", "argon2", token.substring(token.length() - 20));
  }

  @Test
  void theReadOfATenantNamesItAndIsHiddenFromOtherTenants() {
    String base = "/v1/collections/shared";
    db.admin("PUT", base, "{\"dimension\":2,\"tenancy\":true,\"audit\":\"results\"}");
    var keys = new ArrayList<String>();
    for (String tenant : List.of("t1", "t2")) {
      String key = db.key("write:shared/" + tenant).path("key").asText();
      ok(
          db.send(
              key,
              "POST",
              base + "/vectors",
              "{\"ack\":\"applied\",\"vectors\":[{\"id\":\"a\",\"vector\":[1,0]}]}"));
      ok(
          db.send(
              key, "POST", base + "/search", "{\"vector\":[1,0]}", "X-Request-Id: of-" + tenant));
      keys.add(key);
    }

    assertThat(texts(db.events("collection=shared&record=a"), "tenant"))
        .containsExactly("t1", "t2");
    assertThat(texts(db.events("kind=read&tenant=t2"), "request_id")).containsExactly("of-t2");
    assertThat(keys)
        .map(key -> db.send(key, "GET", "/v1/operations/of-t1", "").status())
        .containsExactly(200, 404);
  }

  @Test
  void aRequestIdShowsWhatWasReturnedToTheAuditorAndTheCallerAlone() {
    db.create("decided", ",\"audit\":\"results\"");
    String caller = db.key("read:decided").path("key").asText();
    JsonNode seen = ok(db.search(caller, "decided", "loan-4711"));
    db.admin("DELETE", "/v1/collections/decided/vectors/a", "");

    for (String key : List.of(db.adminKey, caller)) {
      JsonNode read = ok(db.send(key, "GET", "/v1/operations/loan-4711", "")).at("/reads/0");
      assertThat(results(read.path("results"))).isEqualTo(results(seen.path("results")));
      String again =
          "{\"vector\":[0,0],\"k\":2,\"exact\":true,\"as_of\":%s}".formatted(read.path("as_of"));
      assertThat(results(db.admin("POST", "/v1/collections/decided/search", again).path("results")))
          .isEqualTo(results(seen.path("results")));
    }
    String other = db.key("read").path("key").asText();
    assertThat(db.send(other, "GET", "/v1/operations/loan-4711", "").text())
        .contains("request_not_found");
    check(db.send(other, "GET", "/v1/audit", ""), 403, "permission_denied", ErrorAnswers.ANY);
  }

  @Test
  void refusalsAreRecordedWithoutTheirSecrets() {
    JsonNode key = db.key("read:plain");
    String secret = key.path("key").asText();
    IntStream.range(0, 25).forEach(i -> db.search(secret, "shown", "refused-" + i));
    String wrong = secret.substring(0, secret.length() - 4) + "0000";
    db.search(wrong, "shown", "wrong-key");

    List<JsonNode> denied = db.events("kind=denied&principal=" + key.path("id").asText());
    // The limit is by the minute, which may end among these.
    assertThat(denied.size()).isBetween(10, 21);
    assertThat(denied.getFirst().path("collection").asText()).isEqualTo("shown");
    assertThat(denied.getFirst().path("reason").asText()).contains("records.read");
    assertThat(texts(db.events("request_id=wrong-key"), "kind")).containsExactly("unauthenticated");
    assertThat(db.events("kind=bootstrap")).isNotEmpty();
    assertThat(String.join("\n", db.export()))
        .doesNotContain(secret.substring(secret.length() - 20, secret.length() - 4), db.adminKey);
  }

  @Test
  void pagesOfAnySizeHaveEveryEventOnceAndEnd() {
    String key = db.key("read").path("key").asText();
    for (int i = 0; i < 12; i++) {
      ok(db.search(key, "counted", "paged"));
      if (i % 3 == 0) {
        // A query has the events before it written, so they are in several records.
        db.admin("GET", "/v1/audit?limit=1", "");
      }
    }

    List<JsonNode> all = db.events("request_id=paged");
    assertThat(all).hasSize(12);
    assertThat(db.events("request_id=paged&limit=1")).isEqualTo(all);
    String range = "from=%s&to=%s".formatted(time(all.get(3)), time(all.get(8)));
    assertThat(db.events("kind=read&collection=counted&limit=2&" + range))
        .isEqualTo(
            all.stream()
                .filter(e -> time(e).compareTo(time(all.get(3))) >= 0)
                .filter(e -> time(e).compareTo(time(all.get(8))) <= 0)
                .toList());
    assertThat(db.events("limit=7"))
        .map(event -> event.path("number").asInt())
        .startsWith(1, 2, 3)
        .isSorted()
        .doesNotHaveDuplicates();
  }

  private static String time(JsonNode event) {
    return event.path("time").asText();
  }

  @Test
  void wrongParametersAreNamed() {
    for (String parameter :
        List.of(
            "kind=reads", "principal=", "from=soon", "cursor=x", "cursor=99999-0-0", "limit=0")) {
      RawHttp.Response answer = db.send(db.adminKey, "GET", "/v1/audit?" + parameter, "");
      check(answer, 400, "invalid_argument", parameter.substring(0, parameter.indexOf('=')));
    }
  }

  @Test
  void aTailResumesAndItsEndIsRecorded() throws IOException {
    String key = db.key("read").path("key").asText();
    RestRequest tail = RestRequest.of("GET", "/v1/audit/tail?request_id=tailed");
    try (VecraftClient client = client(db.adminKey)) {
      String cursor;
      try (BufferedReader lines = lines(client, tail.requestId("first-tail"))) {
        ok(db.search(key, "counted", "tailed"));
        cursor = next(lines, "id: ");
        assertThat(next(lines, "data: ")).contains("\"collection\":\"counted\"");
      }
      ok(db.search(key, "shown", "tailed"));
      try (BufferedReader lines = lines(client, tail.header("Last-Event-ID", cursor))) {
        assertThat(next(lines, "data: ")).contains("\"collection\":\"shown\"");
      }
    }
    await().until(() -> db.events("kind=tail_closed&request_id=first-tail").size() == 1);
    assertThat(db.events("kind=tail_opened&request_id=first-tail")).hasSize(1);
  }

  @Test
  void theEndOfATailWhoseKeyIsRevokedHasThatOutcome() throws IOException {
    JsonNode key = db.key("auditor");
    RestRequest tail = RestRequest.of("GET", "/v1/audit/tail?request_id=none").requestId("revoked");
    try (VecraftClient client = client(key.path("key").asText());
        BufferedReader lines = lines(client, tail)) {
      db.send(db.adminKey, "DELETE", "/v1/keys/" + key.path("id").asText(), "");
      assertThat(next(lines, "data: ")).contains("unauthenticated");
      await()
          .untilAsserted(() ->
              assertThat(texts(db.events("kind=tail_closed&request_id=revoked"), "outcome"))
                  .containsExactly("unauthenticated"));
    }
  }

  private static BufferedReader lines(VecraftClient client, RestRequest request) {
    return new BufferedReader(
        new InputStreamReader(client.stream(request), StandardCharsets.UTF_8));
  }

  private static String next(BufferedReader lines, String prefix) {
    String line = lines.lines().filter(l -> l.startsWith(prefix)).findFirst().orElseThrow();
    return line.substring(prefix.length());
  }

  @Test
  void theJavaClientReadsPages() {
    JsonNode seen = ok(db.search(db.adminKey, "shown", "of-java"));
    ok(db.search(db.adminKey, "shown", "of-java"));
    var events = new ArrayList<AuditEvent>();
    try (VecraftClient client = client(db.adminKey)) {
      AuditQuery query = AuditQuery.ALL.kind("read").requestId("of-java").limit(1);
      AuditPage page = client.audit(query);
      events.addAll(page.events());
      events.addAll(client.audit(query.after(page.cursor().orElseThrow())).events());
    }
    assertThat(events).hasSize(2);
    assertThat(events.getLast().results().getFirst())
        .isEqualTo(new AuditEvent.Result("a", seen.at("/results/0/version").asLong()));
  }

  private static ManagedChannel channel() {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("x-api-key", Metadata.ASCII_STRING_MARSHALLER), db.adminKey);
    headers.put(Metadata.Key.of("x-request-id", Metadata.ASCII_STRING_MARSHALLER), "of-grpc");
    return ManagedChannelBuilder.forAddress("127.0.0.1", db.server.port())
        .usePlaintext()
        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
        .build();
  }

  @Test
  void grpcIsRecordedAndReadsTheLog() {
    ManagedChannel channel = channel();
    try {
      var _ =
          VectorSearchServiceGrpc.newBlockingStub(channel)
              .search(
                  SearchRequest.newBuilder()
                      .setCollection("shown")
                      .addAllVector(List.of(0f, 0f))
                      .setK(1)
                      .build());
      var audit = AuditServiceGrpc.newBlockingStub(channel);
      var reads = QueryAuditRequest.newBuilder().setKind("read").setRequestId("of-grpc").build();
      List<String> events = audit.queryAudit(reads).getEventsList();
      assertThat(events).singleElement().asString().contains("\"id\":\"a\"", "k: 1");
      assertThat(audit.tailAudit(reads).next().getJson()).isEqualTo(events.getFirst());
      assertThat(
              LineageServiceGrpc.newBlockingStub(channel)
                  .getOperation(GetOperationRequest.newBuilder().setRequestId("of-grpc").build())
                  .getReadsList())
          .isEqualTo(events);
      List<String> export =
          Streams.stream(audit.exportAudit(QueryAuditRequest.getDefaultInstance()))
              .map(AuditLine::getJson)
              .toList();
      assertThat(export).containsAll(events);
      assertThat(AuditedServer.verify(export, List.of()).problems()).isEmpty();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void releasedClientsMeetNoUnknownRoleAndTheRawJournalHasNoEvent() {
    List<String> released = List.of("system", "transaction", "data", "data");
    db.events("kind=started");
    for (String path : List.of("/v1/journal", "/v1/cluster")) {
      assertThat(db.admin("GET", path, "").path("partitions").findValuesAsText("role"))
          .isEqualTo(released);
    }
    assertThat(db.admin("GET", "/v1/journal", "").at("/audit/last_offset").asLong()).isPositive();
    ManagedChannel channel = channel();
    try {
      assertThat(
              LineageServiceGrpc.newBlockingStub(channel)
                  .listPartitions(ListPartitionsRequest.getDefaultInstance())
                  .getPartitionsList())
          .map(Partition::getRole)
          .isEqualTo(released);
      assertThat(
              MetaServiceGrpc.newBlockingStub(channel)
                  .getCluster(GetClusterRequest.getDefaultInstance())
                  .getPartitionsList())
          .map(Partition::getRole)
          .isEqualTo(released);
    } finally {
      channel.shutdownNow();
    }
    check(
        db.send(db.adminKey, "GET", "/v1/journal/250/records", ""), 404, "not_found", "partition");
    db.admin("GET", "/v1/journal/3/records", "", "X-Request-Id: raw");
    assertThat(db.events("kind=journal_read&request_id=raw")).hasSize(1);
  }
}
