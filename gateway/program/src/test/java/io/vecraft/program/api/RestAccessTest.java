package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.ANY;
import static io.vecraft.program.api.ErrorAnswers.check;
import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Scope;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.rest.RestInterface;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Keys, grants and the limits of what may be asked for at once. */
class RestAccessTest {
  private static final String ONE = "{\"vectors\":[{\"id\":\"a\",\"vector\":[1,2]}]}";

  private static final String COLLECTION = "/v1/collections/{collection}";

  /** Valid bodies of the routes that an empty one does not suffice for, one for each form. */
  private static final Map<String, List<String>> BODIES =
      Map.ofEntries(
          bodies("POST /v1/vectors", "{'collection':'first','vector':[1,2]}"),
          bodies("POST /v1/vectors/search", "{'collection':'first','vector':[1,2]}"),
          bodies("POST " + COLLECTION + "/search", "{'vector':[1,2]}"),
          bodies("POST " + COLLECTION + "/search/batch", "{'vectors':[[1,2],[2,1]]}"),
          bodies("POST " + COLLECTION + "/query", "{}", "{'queries':[{},{}]}"),
          bodies("POST " + COLLECTION + "/evaluate", "{}"),
          bodies("POST " + COLLECTION + "/analyze", "{'text':'a'}"),
          bodies("PUT " + COLLECTION, "{'dimension':2}"),
          bodies("PATCH " + COLLECTION, "{'time_travel_window_s':60}"),
          bodies("POST " + COLLECTION + "/vectors", ONE),
          bodies("PATCH " + COLLECTION + "/vectors/{id}", "{'metadata':{}}"),
          bodies("POST " + COLLECTION + "/vectors/get", "{'ids':['a']}", "{'id':'a'}"),
          bodies(
              "POST " + COLLECTION + "/vectors/batch",
              "{'operations':[{'patch':[{'id':'a','metadata':{}}]}]}"),
          bodies("POST " + COLLECTION + "/vectors/history", "{'id':'a'}"),
          bodies(
              "POST " + COLLECTION + "/vectors/patch",
              "{'id':'a','metadata':{}}",
              "{'filters':{},'metadata':{}}"),
          bodies("POST /v1/aliases", "{'actions':[{'set':'first','collection':'second'}]}"),
          bodies(
              "POST " + COLLECTION + "/vectors/delete",
              "{'id':'a'}",
              "{'ids':['a']}",
              "{'filters':{}}"),
          bodies("PUT " + COLLECTION + "/shards/{shard}", "{'partition':3}"),
          bodies(
              "POST /v1/transactions",
              "{'operations':[{'collection':'first','delete':{'id':'a'}},"
                  + "{'collection':'second','delete':{'id':'a'}}]}"),
          bodies("POST /v1/erasures", "{'collection':'first','ids':['erased']}"),
          bodies(
              "POST /v1/erasures/preview",
              "{'collection':'first','ids':['a']}",
              "{'collection':'first','filters':{'a':1}}"),
          bodies("POST /v1/access/check", "{'operation':'search','collection':'first'}"),
          bodies("POST /v1/collections/swap", "{'a':'first','b':'second'}"),
          bodies("POST /v1/operations/get", "{'request_id':'both'}"),
          bodies("POST /v1/keys", "{'name':'k','grants':['admin']}"),
          bodies("POST /v1/sessions", "{'name':'a','password':'b'}"),
          bodies("POST /v1/codes/redeem", "{'code':'a'}"),
          bodies("PUT /v1/roles/{role}", "{'permissions':['access.read']}"),
          bodies("PUT /v1/identities/{identity}/password", "{'password':'twelve letters'}"),
          bodies("PUT /v1/journal", "{'data_partitions':1}"),
          bodies("PUT /v1/journal/{partition}", "{'pool':'fast'}"));

  @TempDir Path directory;

  private static Map.Entry<String, List<String>> bodies(String route, String... bodies) {
    return Map.entry(route, List.of(bodies));
  }

  private Standalone start(boolean keys, Map<Limit, Long> limits) {
    return Standalone.start(
        StandaloneConfig.builder(directory)
            .port(0)
            .requireKeys(keys)
            .limits(Limits.defaults().with(limits))
            .build());
  }

  private static String key(RawHttp http, String admin, String grants) {
    var made =
        http.send(
            "POST", "/v1/keys", "{\"name\":\"k\",\"grants\":[" + grants + "]}", bearer(admin));
    assertThat(made.status()).as(made.text()).isEqualTo(201);
    return json(made).path("key").asText();
  }

  private static String bearer(String key) {
    return "Authorization: Bearer " + key;
  }

  @Test
  void everyRouteServesExactlyTheKeysThatItDeclares() throws IOException {
    Map<String, Endpoint> routes =
        RestInterface.build(AccessMatrix.withoutEngine(), Runnable::run, () -> false).endpoints();
    assertThat(routes.keySet()).containsAll(BODIES.keySet());
    assertThat(routes.keySet().stream().filter(route -> routes.get(route).isPublic()))
        .containsExactly(
            "GET /healthz",
            "GET /readyz",
            "GET /metrics",
            "GET /openapi.json",
            "POST /v1/sessions",
            "POST /v1/codes/redeem");
    try (Standalone server = start(true, AccessMatrix.LIMITS)) {
      var http = new RawHttp(server.port());
      var matrix =
          new AccessMatrix(server.port(), Files.readString(directory.resolve("admin.key")).strip());
      // What is filtered comes first, since other calls drop and swap the collections.
      assertAll(
          routes.entrySet().stream()
              .sorted(Comparator.comparing(route -> route.getValue().scope() != Scope.VISIBLE))
              .<Executable>map(
                  route -> () -> verify(matrix, http, route.getKey(), route.getValue())));
    }
  }

  private static void verify(AccessMatrix matrix, RawHttp http, String route, Endpoint endpoint) {
    String method = route.split(" ")[0];
    String path =
        route
            .split(" ")[1]
            .replace("{collection}", "first")
            .replace("{request_id}", "both")
            .replaceAll("\\{(partition|shard)}", "0")
            .replaceAll("\\{\\w+}", "a");
    List<String> targets =
        endpoint.scope() == Scope.COLLECTION_OR_CLUSTER
            ? List.of(path, path + "?collection=first")
            : List.of(path);
    List<String> bodies = BODIES.getOrDefault(route, List.of(method.startsWith("P") ? "{}" : ""));
    // A tail has no end without a timeout.
    String timeout = "X-Timeout-Ms: " + (path.endsWith("/tail") ? 100 : 30_000);
    for (String target : targets) {
      for (String quoted : bodies) {
        String body = quoted.replace('\'', '"');
        matrix.verify(
            endpoint,
            String.join(" ", method, target, body),
            (key, place) -> {
              String header = key.map(RestAccessTest::bearer).orElse("X-A: b");
              String tenant = place.tenant().map("X-Tenant: "::concat).orElse("X-B: c");
              return outcome(
                  http.send(method, place.in(target), place.in(body), header, tenant, timeout));
            });
      }
    }
  }

  private static AccessMatrix.Outcome outcome(RawHttp.Response answer) {
    if (answer.status() == 401) {
      check(answer, 401, "unauthenticated", ANY);
      assertThat(answer.header("www-authenticate")).contains("Bearer");
    }
    if (answer.status() == 403) {
      check(answer, 403, "permission_denied", "");
    }
    boolean refused = answer.status() == 401 || answer.status() == 403;
    return new AccessMatrix.Outcome(
        answer.status(), refused ? json(answer).at("/error/message").asText() : answer.text());
  }

  @Test
  void aCallIsRefusedForItsKeyThenItsFormThenItsGrantsThenItsTarget() throws IOException {
    try (Standalone server = start(true, Map.of())) {
      var http = new RawHttp(server.port());
      String admin = Files.readString(directory.resolve("admin.key")).strip();
      String reader = key(http, admin, "\"read:x\"");
      String writer = key(http, admin, "\"write:x\"");
      String x = "/v1/collections/x";
      for (String wrong : List.of("X-A: b", bearer("vk_0123456789abcdef_no"), "X-Api-Key: no")) {
        check(http.send("POST", x + "/vectors", "{", wrong), 401, "unauthenticated", ANY);
      }
      check(http.send("POST", x + "/vectors", "{", bearer(reader)), 400, "malformed_json", ANY);
      check(http.send("PUT", "/v1/journal", "{", bearer(reader)), 400, "malformed_json", ANY);
      check(http.send("POST", x + "/vectors", ONE, bearer(reader)), 403, "permission_denied", ANY);
      check(
          http.send("POST", x + "/vectors", ONE, bearer(writer)), 404, "collection_not_found", ANY);

      assertThat(http.send("PUT", x, "{\"dimension\":2}", bearer(admin)).status()).isEqualTo(201);
      assertThat(http.send("POST", x + "/vectors", ONE, "X-Api-Key: " + writer).status())
          .isEqualTo(200);
      String strong = "X-Consistency-Level: strong";
      assertThat(http.send("GET", x + "/vectors/a", "", bearer(reader), strong).status())
          .isEqualTo(200);
      check(http.send("DELETE", x, "", bearer(writer)), 403, "permission_denied", ANY);
      String id = reader.substring(3, 19);
      assertThat(http.send("DELETE", "/v1/keys/" + id, "", bearer(admin)).status()).isEqualTo(200);
      check(http.send("GET", x + "/vectors/a", "", bearer(reader)), 401, "unauthenticated", ANY);
    }
  }

  @Test
  void anOpenTailEndsWhenItsKeyIsRevoked() throws Exception {
    try (Standalone server = start(true, Map.of())) {
      var http = new RawHttp(server.port());
      String admin = Files.readString(directory.resolve("admin.key")).strip();
      http.send("PUT", "/v1/collections/x", "{\"dimension\":2}", bearer(admin));
      String reader = key(http, admin, "\"read:x\"");
      var tail =
          new FutureTask<>(() ->
              http.send("GET", "/v1/journal/tail?collection=x&from=0", "", bearer(reader)).text());
      Thread.ofVirtual().start(tail);
      String metrics = "";
      while (!metrics.contains("vecraft_gateway_subscriptions 1.0")) {
        metrics = http.send("GET", "/metrics", "").text();
      }
      http.send("DELETE", "/v1/keys/" + reader.substring(3, 19), "", bearer(admin));
      http.send("POST", "/v1/collections/x/vectors", ONE, bearer(admin));
      assertThat(tail.get(60, TimeUnit.SECONDS))
          .contains("event: error")
          .contains("\"unauthenticated\"")
          .doesNotContain("\"id\":\"a\"");
    }
  }

  @Test
  void anOpenTailEndsWhenASwapTakesItsCollectionOutOfItsGrants() throws Exception {
    try (Standalone server = start(true, Map.of())) {
      var http = new RawHttp(server.port());
      String admin = Files.readString(directory.resolve("admin.key")).strip();
      http.send("PUT", "/v1/collections/x", "{\"dimension\":2}", bearer(admin));
      http.send("PUT", "/v1/collections/secret", "{\"dimension\":2}", bearer(admin));
      String reader = key(http, admin, "\"read:x\"");
      var tail =
          new FutureTask<>(() ->
              http.send("GET", "/v1/journal/tail?collection=x&from=0", "", bearer(reader)).text());
      Thread.ofVirtual().start(tail);
      Awaitility.await()
          .atMost(1, TimeUnit.MINUTES)
          .until(() ->
              http.send("GET", "/metrics", "")
                  .text()
                  .contains("vecraft_gateway_subscriptions 1.0"));

      http.send("POST", "/v1/collections/swap", "{\"a\":\"x\",\"b\":\"secret\"}", bearer(admin));
      http.send("POST", "/v1/collections/secret/vectors", ONE, bearer(admin));

      assertThat(tail.get(60, TimeUnit.SECONDS))
          .contains("\"permission_denied\"")
          .doesNotContain("secret", "\"id\":\"a\"");
    }
  }

  @Test
  void aTraceShowsOnlyWhatTheKeyMayRead() throws IOException {
    try (Standalone server = start(true, Map.of())) {
      var http = new RawHttp(server.port());
      String admin = Files.readString(directory.resolve("admin.key")).strip();
      var writers = new ArrayList<String>();
      for (String collection : List.of("x", "y")) {
        String path = "/v1/collections/" + collection;
        http.send("PUT", path, "{\"dimension\":2}", bearer(admin));
        String writer = key(http, admin, "\"write:" + collection + "\"");
        writers.add(writer.substring(3, 19));
        var written =
            http.send("POST", path + "/vectors", ONE, bearer(writer), "X-Request-Id: shared");
        assertThat(written.status()).as(written.text()).isEqualTo(200);
      }
      JsonNode seen =
          json(
              http.send(
                  "GET", "/v1/operations/shared", "", bearer(key(http, admin, "\"read:y\""))));
      assertThat(seen.path("principal").asText()).isEqualTo(writers.get(1));
      assertThat(seen.findValuesAsText("collection")).containsExactly("y");

      String stranger = bearer(key(http, admin, "\"read:z\""));
      JsonNode hidden = json(http.send("GET", "/v1/operations/shared", "", stranger));
      JsonNode unknown = json(http.send("GET", "/v1/operations/absent", "", stranger));
      assertThat(hidden.at("/error/code").asText()).isEqualTo("request_not_found");
      for (String part : List.of("/error/code", "/error/field", "/error/message")) {
        assertThat(hidden.at(part).asText().replace("shared", "absent"))
            .isEqualTo(unknown.at(part).asText());
      }
    }
  }

  @Test
  void wrongKeysOfOneAddressAreLimitedAndRightOnesAreNot() throws IOException {
    try (Standalone server = start(true, Map.of(Limit.WRONG_KEYS_PER_MINUTE, 3L))) {
      var http = new RawHttp(server.port());
      String admin = Files.readString(directory.resolve("admin.key")).strip();
      RawHttp.Response answer = http.send("GET", "/v1/collections", "", "X-Api-Key: no");
      check(answer, 401, "unauthenticated", ANY);
      for (int i = 0; answer.status() == 401 && i < 1_000; i++) {
        answer = http.send("GET", "/v1/collections", "", "X-Api-Key: no");
      }
      check(answer, 429, "rate_limited", "");
      assertThat(http.send("GET", "/v1/collections", "", bearer(admin)).status()).isEqualTo(200);
      check(http.send("GET", "/v1/collections", ""), 401, "unauthenticated", ANY);
    }
  }

  @Test
  void wrongKeysCountForTheAddressThatATrustedProxyReports() {
    try (Standalone server = start(true, Map.of(Limit.WRONG_KEYS_PER_MINUTE, 1L))) {
      assertThat(limited(server, "192.0.2.1")).contains("127.0.0.1 has sent");
    }
    try (Standalone server =
        start(true, Map.of(Limit.WRONG_KEYS_PER_MINUTE, 1L, Limit.PROXY_HOPS, 2L))) {
      assertThat(limited(server, "192.0.2.1, 192.0.2.2, 192.0.2.3")).contains("192.0.2.2 has sent");
      assertThat(limited(server, "192.0.2.4:80")).contains("192.0.2.4 has sent");
      assertThat(limited(server, "2001:db8::1")).contains("2001:db8:0:0:0:0:0:1 has sent");
      assertThat(limited(server, "[2001:db8::2]:80")).contains("2001:db8:0:0:0:0:0:2 has sent");
      for (String noAddress : List.of("", ",", "unknown", "[", ":80")) {
        assertThat(limited(server, noAddress)).contains("127.0.0.1 has sent");
      }
    }
  }

  /** The answer to the first wrong key that is over the limit. */
  private static String limited(Standalone server, String forwardedFor) {
    var http = new RawHttp(server.port());
    String header = "X-Forwarded-For: " + forwardedFor;
    return Stream.generate(() -> http.send("GET", "/v1/collections", "", "X-Api-Key: no", header))
        .limit(1_000)
        .filter(answer -> answer.status() != 401)
        .findFirst()
        .orElseThrow()
        .text();
  }

  @Test
  void anIdleConnectionIsClosedButByDefaultAfterThoseOfLoadBalancers() throws IOException {
    assertThat(Limits.defaults().get(Limit.IDLE_CONNECTION_MS)).isGreaterThan(60_000);
    try (Standalone server = start(false, Map.of(Limit.IDLE_CONNECTION_MS, 1_000L));
        var idle = new Socket("127.0.0.1", server.port())) {
      idle.setSoTimeout(300_000);
      assertThat(idle.getInputStream().read()).as("end of the stream").isEqualTo(-1);
    }
  }

  @Test
  void aKeyIsHeldToItsRate() {
    try (Standalone server = start(false, Map.of(Limit.REQUESTS_PER_SECOND, 1L))) {
      var http = new RawHttp(server.port());
      RawHttp.Response answer = http.send("GET", "/v1/collections", "");
      for (int i = 0; answer.status() == 200 && i < 1_000; i++) {
        answer = http.send("GET", "/v1/collections", "");
      }
      check(answer, 429, "rate_limited", "");
      assertThat(http.send("GET", "/healthz", "").status()).isEqualTo(200);
    }
  }

  @Test
  void whatIsTooMuchAtOnceIsRefusedUntilThereIsRoom() throws IOException {
    Map<Limit, Long> limits =
        Map.of(
            Limit.SUBSCRIPTIONS,
            0L,
            Limit.IN_FLIGHT_BYTES,
            1L << 20,
            Limit.COLLECTIONS,
            1L,
            Limit.BODY_BYTES,
            2L << 20);
    try (Standalone server = start(false, limits)) {
      var http = new RawHttp(server.port());
      check(http.send("GET", "/v1/journal/tail", ""), 429, "back_pressure", "");
      assertThat(http.send("PUT", "/v1/collections/x", "{\"dimension\":2}").status())
          .isEqualTo(201);
      check(http.send("PUT", "/v1/collections/y", "{\"dimension\":2}"), 400, "limit_exceeded", ANY);
      String head =
          "POST /v1/vectors HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\n";
      try (var waiting = new Socket("127.0.0.1", server.port())) {
        waiting.getOutputStream().write(RawHttp.latin(head));
        // The bytes that a request has announced are held from the moment that its head is read.
        String metrics = "";
        while (!metrics.contains("vecraft_gateway_in_flight_bytes 1000000.0")) {
          metrics = http.send("GET", "/metrics", "").text();
        }
        RawHttp.Response answer = http.send("POST", "/v1/vectors", "{" + " ".repeat(100_000));
        check(answer, 429, "back_pressure", "");
      }
      RawHttp.Response after = http.send("POST", "/v1/vectors", "{" + " ".repeat(100_000));
      while (after.status() == 429) {
        after = http.send("POST", "/v1/vectors", "{" + " ".repeat(100_000));
      }
      check(after, 400, "malformed_json", ANY);
    }
  }

  @Test
  void everyLimitOfABodyIsToldByItsFlag() {
    Map<Limit, Long> limits =
        Map.of(
            Limit.DIMENSION, 4L,
            Limit.K, 5L,
            Limit.EF, 5L,
            Limit.BATCH_ITEMS, 2L,
            Limit.PAGE, 5L,
            Limit.METADATA_BYTES, 20L,
            Limit.FILTER_BYTES, 30L,
            Limit.TEXT_BYTES, 10L,
            Limit.TRANSACTION_OPERATIONS, 1L,
            Limit.SHARDS, 2L);
    try (Standalone server = start(false, limits)) {
      var http = new RawHttp(server.port());
      String x = "/v1/collections/x";
      assertThat(http.send("PUT", x, "{\"dimension\":2}").status()).isEqualTo(201);
      String delete = "{\"collection\":\"x\",\"delete\":{\"id\":\"a\"}}";
      var refused = new ArrayList<List<String>>();
      refused.add(
          List.of("PUT", "/v1/collections/y", "{\"dimension\":5}", "dimension", "max-dimension"));
      refused.add(
          List.of(
              "PUT",
              "/v1/collections/y",
              "{\"dimension\":2,\"shards\":3}",
              "shards",
              "max-shards"));
      refused.add(
          List.of("POST", x + "/search", "{\"vector\":[1,2,3,4,5]}", "vector", "max-dimension"));
      refused.add(List.of("POST", x + "/search", "{\"vector\":[1,2],\"k\":6}", "k", "max-k"));
      refused.add(List.of("POST", x + "/search", "{\"vector\":[1,2],\"ef\":6}", "ef", "max-ef"));
      refused.add(
          List.of(
              "POST",
              x + "/search",
              "{\"text\":\"" + "a".repeat(11) + "\"}",
              "text",
              "max-text-bytes"));
      refused.add(
          List.of(
              "POST",
              x + "/search",
              "{\"vector\":[1,2],\"filters\":{\"a\":\"" + "b".repeat(40) + "\"}}",
              "filters",
              "max-filter-bytes"));
      refused.add(
          List.of(
              "POST",
              x + "/search",
              "{\"vector\":[1,2],\"filters\":\"a = '" + "ä".repeat(13) + "'\"}",
              "filters",
              "max-filter-bytes"));
      refused.add(
          List.of(
              "POST",
              x + "/vectors/get",
              "{\"ids\":[\"a\",\"b\",\"c\"]}",
              "ids",
              "max-batch-items"));
      refused.add(
          List.of(
              "POST",
              x + "/vectors",
              "{\"vectors\":[{\"vector\":[1,2]},{\"vector\":[1,2]},{\"vector\":[1,2]}]}",
              "vectors",
              "max-batch-items"));
      refused.add(
          List.of(
              "POST",
              x + "/vectors",
              "{\"vectors\":[{\"vector\":[1,2],\"metadata\":{\"a\":\"" + "b".repeat(20) + "\"}}]}",
              "vectors[0].metadata",
              "max-metadata-bytes"));
      refused.add(List.of("POST", x + "/vectors/scroll", "{\"limit\":6}", "limit", "max-page"));
      refused.add(
          List.of(
              "POST",
              "/v1/transactions",
              "{\"operations\":[" + delete + "," + delete.replace("\"a\"", "\"b\"") + "]}",
              "operations",
              "max-transaction-operations"));
      for (List<String> call : refused) {
        RawHttp.Response answer = http.send(call.get(0), call.get(1), call.get(2));
        check(answer, 400, "limit_exceeded", call.get(3));
        assertThat(answer.text()).contains(call.get(4));
      }
      String metrics = http.send("GET", "/metrics", "").text();
      for (Limit limit : Limit.values()) {
        assertThat(metrics).contains("vecraft_gateway_limit{limit=\"" + limit.flag() + "\"");
      }
      for (EngineLimit limit : EngineLimit.values()) {
        assertThat(metrics).contains("vecraft_limit{limit=\"" + limit.flag() + "\"");
      }
    }
  }
}
