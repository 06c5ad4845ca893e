package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.edge.audit.AuditVerifier;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A server that requires keys, and the calls that tests of its audit log share. */
final class AuditedServer implements AutoCloseable {
  /** Path and body of each kind of search that the direct path answers. */
  static final List<String> SHORT_SEARCHES =
      List.of(
          "/search {\"vector\":[0,0],\"k\":2}",
          "/search {\"text\":\"red\"}",
          "/search {\"text\":\"green\",\"vector\":[0,0],\"k\":2}",
          "/query {\"query\":{\"text\":\"green\"}}");

  final Standalone server;
  final RawHttp http;
  final String adminKey;

  AuditedServer(Path data, UnaryOperator<StandaloneConfig.Builder> settings) {
    server =
        Standalone.start(
            settings
                .apply(
                    StandaloneConfig.builder(data).port(0).requireKeys(true).warmUp(Duration.ZERO))
                .build());
    http = new RawHttp(server.port());
    try {
      adminKey = Files.readString(data.resolve("admin.key")).strip();
    } catch (IOException e) {
      server.close();
      throw new UncheckedIOException(e);
    }
  }

  String endpoint() {
    return "http://127.0.0.1:" + server.port();
  }

  RawHttp.Response send(String key, String method, String path, String body, String... headers) {
    return http.send(
        method,
        path,
        body,
        Stream.concat(Stream.of("Authorization: Bearer " + key), Stream.of(headers))
            .toArray(String[]::new));
  }

  /** A call with the first key, which must succeed. */
  JsonNode admin(String method, String path, String body, String... headers) {
    return ok(send(adminKey, method, path, body, headers));
  }

  static JsonNode ok(RawHttp.Response response) {
    assertThat(response.status()).as(response.text()).isIn(200, 201);
    return json(response);
  }

  /** A new key, with its {@code id} and its text {@code key}. */
  JsonNode key(String grant) {
    return admin("POST", "/v1/keys", "{\"name\":\"test\",\"grants\":[\"%s\"]}".formatted(grant));
  }

  /** A collection with the records a, b and c, which are ever further from [0,0]. */
  void create(String name, String more) {
    admin(
        "PUT", "/v1/collections/" + name, "{\"dimension\":2,\"metric\":\"l2\"%s}".formatted(more));
    admin(
        "POST",
        "/v1/collections/" + name + "/vectors",
        """
        {"ack":"applied",
         "vectors":[{"id":"a","vector":[1,0],"metadata":{"n":1,"text":"red"}},
                    {"id":"b","vector":[2,0],"metadata":{"n":2}},
                    {"id":"c","vector":[3,0],"metadata":{"n":3,"text":"red and green"}}]}
        """);
  }

  /** The same with a text field, in which a and c have words. */
  void createWithWords(String name, String more) {
    create(name, ",\"text_fields\":{\"text\":{}}" + more);
  }

  /** Sends one of {@link #SHORT_SEARCHES}. */
  JsonNode shortSearch(String key, String collection, String call, String... headers) {
    String[] parts = call.split(" ", 2);
    return ok(send(key, "POST", "/v1/collections/" + collection + parts[0], parts[1], headers));
  }

  long directSearches() {
    String name = "vecraft_gateway_direct_searches_total ";
    return http.send("GET", "/metrics", "")
        .text()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
        .sum();
  }

  /** Searches for the nearest two records. */
  RawHttp.Response search(String key, String collection, String requestId) {
    return send(
        key,
        "POST",
        "/v1/collections/" + collection + "/search",
        "{\"vector\":[0,0],\"k\":2}",
        "X-Request-Id: " + requestId);
  }

  /** The events of all pages. */
  List<JsonNode> events(String query) {
    var events = new ArrayList<JsonNode>();
    String cursor = "";
    do {
      JsonNode page = admin("GET", "/v1/audit?" + query + cursor, "");
      page.path("events").forEach(events::add);
      cursor = page.path("cursor").isNull() ? "" : "&cursor=" + page.path("cursor").asText();
    } while (!cursor.isEmpty());
    return events;
  }

  List<String> export() {
    RawHttp.Response answer =
        send(adminKey, "GET", "/v1/audit", "", "Accept: application/x-ndjson");
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return answer.text().lines().toList();
  }

  static AuditVerifier.Report verify(List<String> export, List<String> heads) {
    var verifier = new AuditVerifier();
    heads.forEach(verifier::expect);
    export.forEach(verifier::add);
    return verifier.finish();
  }

  @Override
  public void close() {
    server.close();
  }
}
