package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Headers that proxies and tracing libraries add. */
class ProxyHeadersTest {
  private static final String C = "/v1/collections/c";
  private static Standalone server;
  private static RawHttp http;
  private static RawHttp qdrant;

  @BeforeAll
  static void start(@TempDir Path data) {
    server =
        Standalone.start(
            StandaloneConfig.builder(data)
                .port(0)
                .qdrantPorts(List.of(0))
                .allowedHosts(List.of("vecraft_backend"))
                .build());
    http = new RawHttp(server.port());
    qdrant = new RawHttp(server.qdrantPorts().getFirst());
    ok(http, "PUT", C, "{'dimension':1}");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static RawHttp.Response ok(
      RawHttp to, String method, String path, String body, String... headers) {
    RawHttp.Response response = to.send(method, path, body.replace('\'', '"'), headers);
    assertThat(response.status()).as(response.text()).isIn(200, 201);
    return response;
  }

  @ParameterizedTest
  @ValueSource(strings = {"same", "web-1/Ab3dE-000001", "", "a\r\nX-Request-Id: b"})
  void aTracingIdFailsNoReadNoWriteOfQdrantAndNoWriteWithAKey(String id) {
    String traced = "X-Request-Id: " + id;
    ok(http, "GET", "/healthz", "", traced);
    ok(http, "POST", C + "/search", "{'vector':[1]}", traced);
    for (int n = 0; n < 2; n++) {
      ok(
          qdrant,
          "PUT",
          "/collections/c/points",
          "{'points':[{'id':%d,'vector':[1]}]}".formatted(n),
          traced);
      String key = "Idempotency-Key: " + id.length() + "-" + n;
      ok(
          http,
          "POST",
          C + "/vectors",
          "{'vectors':[{'id':'r%d','vector':[1]}]}".formatted(n),
          traced,
          key);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "\"quoted\"", "any/other text=="})
  void aKeyDeduplicatesAlthoughAProxyReplacesTheRequestId(String key) {
    String body =
        "{'vectors':[{'id':'%d','vector':[1],'if_absent':true}]}".formatted(key.hashCode());
    List<RawHttp.Response> answers =
        List.of("first", "second").stream()
            .map(id ->
                ok(
                    http,
                    "POST",
                    C + "/vectors",
                    body,
                    "X-Request-Id: " + id,
                    "Idempotency-Key: " + key))
            .toList();
    assertThat(ErrorAnswers.json(answers.get(1)).required("hlc"))
        .isEqualTo(ErrorAnswers.json(answers.get(0)).required("hlc"));
    ok(http, "GET", "/v1/operations/" + answers.get(1).header("x-request-id").orElseThrow(), "");
  }

  @Test
  void aValidKeySufficesBesideTheCredentialOfAGateway() {
    String key =
        ErrorAnswers.json(ok(http, "POST", "/v1/keys", "{'name':'k','grants':['read']}"))
            .required("key")
            .asText();
    for (String foreign : List.of("Authorization: Bearer other", "Authorization: Basic eDp5")) {
      ok(qdrant, "GET", "/collections", "", foreign, "api-key: " + key);
      assertThat(qdrant.send("GET", "/collections", "", foreign, "api-key: wrong").status())
          .isEqualTo(401);
      assertThat(http.send("DELETE", C, "", foreign, "X-Api-Key: " + key).status()).isEqualTo(403);
    }
  }

  @Test
  void aHostNameMayHaveAnUnderscore() {
    String request = "GET /v1/collections HTTP/1.1\r\nHost: %s:80\r\n\r\n";
    assertThat(http.send(RawHttp.latin(request.formatted("vecraft_backend"))).status())
        .isEqualTo(200);
    assertThat(http.send(RawHttp.latin(request.formatted("other_backend"))).text())
        .contains("other_backend");
  }
}
