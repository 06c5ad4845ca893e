package io.vecraft.program.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.edge.Origins;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.api.RawHttp.Response;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Methods, expectations, upgrades, encodings and origins, as RFC 9110 and browsers have them. */
class HttpRulesTest {
  private static final String C = "/v1/collections/c";
  private static final String QUERY = "{\"vector\":[1]}";
  private static final String SITE = "https://app.example";
  private static final int BODY_BYTES = 1 << 20;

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
                .qdrantSmallNumbers(true)
                .origins(new Origins(List.of("HTTPS://App.example:443/")))
                .limits(Limits.defaults().with(Limit.BODY_BYTES, BODY_BYTES))
                .build());
    http = new RawHttp(server.port());
    qdrant = new RawHttp(server.qdrantPorts().getFirst());
    assertThat(http.send("PUT", C, "{\"dimension\":1}").status()).isEqualTo(201);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Socket sent(String text) throws IOException {
    var socket = new Socket("127.0.0.1", server.port());
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(RawHttp.latin(text));
    return socket;
  }

  private static int status(Socket socket) throws IOException {
    return RawHttp.read(socket.getInputStream(), false).status();
  }

  @Test
  void headIsGetWithoutTheBody() throws IOException {
    String request = "%s %s HTTP/1.1\r\nHost: localhost\r\n\r\n";
    for (String path : List.of("/readyz", "/openapi.json", "/v1/journal/tail", C + "/vectors/x")) {
      try (Socket socket = sent(request.formatted("HEAD", path))) {
        Response head = RawHttp.read(socket.getInputStream(), true);
        assertThat(head.status()).as(path).isEqualTo(path.startsWith(C) ? 404 : 200);
        socket.getOutputStream().write(RawHttp.latin(request.formatted("GET", "/healthz")));
        assertThat(status(socket)).as(path).isEqualTo(200);
      }
    }
    assertThat(qdrant.send("HEAD", "/", "").status()).isEqualTo(200);
    Response unknown = http.send("BREW", "/readyz", "");
    assertThat(unknown.header("allow")).contains("GET, HEAD");
    assertThat(unknown.header("date")).isPresent();
  }

  @Test
  void aTargetMayBeAbsoluteAndThenNamesTheHost() {
    assertThat(http.send("GET", "http://localhost:1" + C, "").status()).isEqualTo(200);
    assertThat(http.send("GET", "http://other.example" + C, "").status()).isEqualTo(403);
  }

  @Test
  void anUpgradeThatCannotBeMadeIsIgnored() throws IOException {
    assertThat(http.send("GET", C, "", "Connection: upgrade", "Upgrade: websocket").status())
        .isEqualTo(200);
    String head =
        "POST %s/search HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nUpgrade: h2c\r\n"
            + "Connection: Upgrade, HTTP2-Settings\r\nHTTP2-Settings: AAMAAABk\r\n"
            + "Content-Length: %d\r\n\r\n";
    try (Socket socket = sent(head.formatted(C, QUERY.length()))) {
      assertThat(status(socket)).isEqualTo(100);
      socket.getOutputStream().write(RawHttp.latin(QUERY));
      assertThat(status(socket)).isEqualTo(200);
    }
    try (Socket socket = sent(head.formatted(C, BODY_BYTES + 1))) {
      assertThat(status(socket)).isEqualTo(413);
    }
  }

  @Test
  void version10GetsNoChunks() throws IOException {
    String tail = "GET /v1/journal/tail?collection=c HTTP/1.0\r\nX-Timeout-Ms: 1000\r\n";
    try (Socket socket = sent(tail + "Connection: keep-alive\r\n\r\n")) {
      assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
          .contains("\r\n\r\nid: ", "x-accel-buffering: no")
          .doesNotContain("chunked");
    }
  }

  @Test
  void anUnknownTransferCodingIsRefused() throws IOException {
    String head = "POST " + C + "/search HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: %s\r\n";
    String body = "\r\n%x\r\n%s\r\n0\r\n\r\n".formatted(QUERY.length(), QUERY);
    assertThat(http.send(RawHttp.latin(head.formatted("Chunked") + body)).status()).isEqualTo(200);
    assertThat(http.send(RawHttp.latin(head.formatted("gzip, chunked") + body)).status())
        .isEqualTo(400);
  }

  private static byte[] gzip(String text) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }

  private static Response compressed(RawHttp to, String path, byte[] body, String key) {
    List<String> headers = List.of("Content-Encoding: GZIP", "Idempotency-Key: " + key);
    return to.send(RawHttp.request("POST", path, headers, body));
  }

  @Test
  void aCompressedBodyCountsAsItsContent() throws IOException {
    String write = "{\"vectors\":[{\"id\":\"z\",\"vector\":[1],\"if_absent\":true}]}";
    assertThat(compressed(http, C + "/vectors", gzip(write), "z").text()).contains("created");
    assertThat(http.send("POST", C + "/vectors", write, "Idempotency-Key: z").text())
        .contains("created");
    String padded = QUERY + " ".repeat(BODY_BYTES - QUERY.length());
    assertThat(compressed(http, C + "/search", gzip(padded), "a").status()).isEqualTo(200);
    assertThat(compressed(http, C + "/search", gzip(padded + " "), "a").status()).isEqualTo(413);
    assertThat(compressed(qdrant, "/collections/c/points/count", gzip("{}"), "a").status())
        .isEqualTo(200);
    byte[] whole = gzip(QUERY);
    Response cut = compressed(http, C + "/search", Arrays.copyOf(whole, whole.length - 4), "a");
    assertThat(cut.status()).isEqualTo(415);
    assertThat(cut.header("accept-encoding")).contains("gzip");
  }

  @Test
  void onlyAnAllowedOriginMayReadAnswers() {
    String allows = "access-control-allow-origin";
    String[] preflight = {
      "Origin: " + SITE,
      "Access-Control-Request-Method: POST",
      "Access-Control-Request-Headers: authorization"
    };
    for (RawHttp port : List.of(http, qdrant)) {
      Response answer = port.send("OPTIONS", C + "/search", "", preflight);
      assertThat(answer.header(allows)).contains(SITE);
      assertThat(answer.header("access-control-allow-headers")).contains("authorization");
    }
    for (String body : List.of(QUERY, "{")) {
      Response answer = http.send("POST", C + "/search", body, "Origin: " + SITE);
      assertThat(answer.status()).isEqualTo(body.equals(QUERY) ? 200 : 400);
      assertThat(answer.header(allows)).contains(SITE);
      assertThat(answer.header("access-control-expose-headers")).contains("*");
    }
    for (String other : List.of("http://app.example", SITE + ":8443", "null")) {
      Response answer = http.send("POST", C + "/search", QUERY, "Origin: " + other);
      assertThat(answer.status()).isEqualTo(403);
      assertThat(answer.header(allows)).isEmpty();
    }
    assertThat(http.send("GET", C, "", "Origin: http://localhost:3000").header(allows)).isEmpty();
    for (String invalid : List.of("app.example", SITE + "/path", "null", "https://*.example")) {
      assertThatThrownBy(() -> new Origins(List.of(invalid))).hasMessageContaining(invalid);
    }
    assertThatThrownBy(() -> new Origins(List.of("*")).check(false))
        .hasMessageContaining("--require-keys");
  }

  @Test
  void qdrantsSmallNumbersKeepTheirOrder() {
    String points = "/collections/c/points";
    String upsert = "{\"points\":[{\"id\":1,\"vector\":[1]}]}";
    long first = number(qdrant.send("PUT", points, upsert), "/result/operation_id");
    String batch = "{\"operations\":[{\"upsert\":" + upsert + "}]}";
    long second =
        number(qdrant.send("POST", points + "/batch?wait=true", batch), "/result/0/operation_id");
    assertThat(second).isGreaterThan(first);
    String query = "{\"query\":[1],\"filter\":{\"must\":{\"has_id\":[1]}}}";
    assertThat(number(qdrant.send("POST", points + "/query", query), "/result/points/0/version"))
        .isEqualTo(second);
    String index = "{\"field_name\":\"a\",\"field_schema\":\"keyword\"}";
    assertThat(number(qdrant.send("PUT", "/collections/c/index", index), "/result/operation_id"))
        .isGreaterThan(second);
  }

  private static long number(Response response, String pointer) {
    long number = ErrorAnswers.json(response).at(pointer).asLong();
    assertThat(number).as(response.text()).isBetween(1L, (1L << 53) - 1);
    return number;
  }
}
