package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the console is served, and the codes that sign a browser in. */
class ConsoleTest {
  private static final String HTML = "Accept: text/html,application/xhtml+xml,*/*;q=0.8";

  @TempDir static Path directory;
  private static Standalone server;
  private static RawHttp http;
  private static String admin;

  @BeforeAll
  static void start() throws IOException {
    Path data = directory.resolve("data");
    server = Standalone.start(StandaloneConfig.builder(data).port(0).requireKeys(true).build());
    http = new RawHttp(server.port());
    admin = Files.readString(data.resolve("admin.key")).strip();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static JsonNode done(String key, String method, String path, String body) {
    var answer = http.send(method, path, body.replace('\'', '"'), "X-Api-Key: " + key);
    assertThat(answer.status()).as(answer.text()).isLessThan(300);
    return json(answer);
  }

  private static String codeOf(String key) {
    return done(key, "POST", "/v1/codes", "").path("code").asText();
  }

  private static RawHttp.Response redeem(String code) {
    return http.send("POST", "/v1/codes/redeem", "{\"code\":\"" + code + "\"}");
  }

  private static int statusOf(String credential) {
    return http.send("GET", "/v1/whoami", "", "X-Api-Key: " + credential).status();
  }

  @Test
  void onlyABrowserGetsThePage() {
    var page = http.send("GET", "/", "", HTML);
    assertThat(page.status()).isEqualTo(200);
    assertThat(page.text()).contains("src=\"console/main.js\"").doesNotContain("=\"/", "//");
    assertThat(page.header("vary").orElseThrow()).startsWith("Accept,");
    assertThat(page.header("x-frame-options")).contains("DENY");
    assertThat(page.header("content-security-policy").orElseThrow())
        .contains("default-src 'none'", "frame-ancestors 'none'")
        .doesNotContain("unsafe", "*");
    for (String accept : List.of("*/*", "application/json", "text/html;q=0, */*", "text/*", ",;")) {
      var answer = http.send("GET", "/", "", "Accept: " + accept);
      assertThat(json(answer).at("/error/code").asText()).as(accept).isEqualTo("not_found");
    }
    assertThat(http.send("POST", "/", "{}", HTML).status()).isEqualTo(404);
    assertThat(http.send("GET", "/v1/whoami", "", HTML).status()).isEqualTo(401);
  }

  @Test
  void filesAreCompressedAndSentOnlyWhenTheyHaveChanged() throws IOException {
    var plain = http.send("GET", "/console/app.js", "");
    assertThat(plain.header("content-type")).contains("text/javascript; charset=utf-8");
    assertThat(plain.header("content-encoding")).isEmpty();
    var packed = http.send("GET", "/console/app.js", "", "Accept-Encoding: br, gzip");
    assertThat(packed.body().length).isLessThan(plain.body().length);
    try (var in = new GZIPInputStream(new ByteArrayInputStream(packed.body()))) {
      assertThat(new String(in.readAllBytes(), UTF_8)).isEqualTo(plain.text());
    }
    String known = "If-None-Match: " + plain.header("etag").orElseThrow();
    assertThat(http.send("GET", "/console/app.js", "", known).status()).isEqualTo(304);
    assertThat(http.send("GET", "/console/main.js", "", known).status()).isEqualTo(200);
    assertThat(http.send("GET", "/console/about.json", "").text())
        .isEqualTo("{\"keys_required\":true}");
    for (String other : List.of("none.js", "lib", "lib/", "index.html", "%2e%2e/PageFile.class")) {
      assertThat(http.send("GET", "/console/" + other, "").status()).as(other).isIn(400, 404);
    }
  }

  @Test
  void aServerWithoutTheConsoleServesNothingOfIt() {
    var config = StandaloneConfig.builder(directory.resolve("off")).port(0).console(false);
    try (Standalone off = Standalone.start(config.build())) {
      for (String path : List.of("/", "/console/app.js", "/console/about.json")) {
        var answer = new RawHttp(off.port()).send("GET", path, "", HTML);
        assertThat(json(answer).at("/error/code").asText()).isEqualTo("not_found");
      }
    }
  }

  @Test
  void aCodeGivesOneTokenWithTheRightsOfItsMaker() throws Exception {
    JsonNode key = done(admin, "POST", "/v1/keys", "{'name':'k','grants':['search:docs']}");
    String code = codeOf(key.path("key").asText());
    assertThat(statusOf(code)).isEqualTo(401);
    var narrowed = http.send("POST", "/v1/codes", "{\"grants\":[]}", "X-Api-Key: " + admin);
    assertThat(narrowed.status()).isEqualTo(400);
    assertThat(statusOf(code.replace("vc_", "vt_"))).isEqualTo(401);
    assertThat(redeem(code.substring(0, 20) + "a".repeat(43)).status()).isEqualTo(401);

    List<RawHttp.Response> answers;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Callable<RawHttp.Response> attempt = () -> redeem(code);
      answers =
          threads.invokeAll(Stream.generate(() -> attempt).limit(8).toList()).stream()
              .map(Future::resultNow)
              .toList();
    }
    assertThat(answers).extracting(RawHttp.Response::status).containsOnlyOnce(201).contains(401);
    JsonNode made = json(answers.stream().filter(a -> a.status() == 201).findAny().orElseThrow());
    assertThat(Duration.between(time(made, "created"), time(made, "expires"))).hasHours(8);
    String token = made.path("token").asText();
    assertThat(done(token, "GET", "/v1/whoami", "").path("grants")).isEqualTo(key.path("grants"));
    assertThat(redeem(token).status()).isEqualTo(401);
    assertThat(http.send("POST", "/v1/codes", "", "X-Api-Key: " + token).status()).isEqualTo(403);

    String unused = codeOf(key.path("key").asText());
    done(admin, "DELETE", "/v1/keys/" + key.path("id").asText(), "");
    assertThat(statusOf(token)).isEqualTo(401);
    assertThat(redeem(unused).status()).isEqualTo(401);
  }

  @Test
  void aCodeLastsMinutesAndItsTokenNoLongerThanTheKey() {
    Instant end = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 3_600);
    String body = "{'name':'k','grants':['read'],'expires':'%s'}".formatted(end);
    String key = done(admin, "POST", "/v1/keys", body).path("key").asText();
    JsonNode code = done(key, "POST", "/v1/codes", "");
    JsonNode made = json(redeem(code.path("code").asText()));
    assertThat(Duration.between(time(made, "created"), time(code, "expires"))).hasMinutes(5);
    assertThat(time(made, "expires")).isEqualTo(end);
  }

  private static Instant time(JsonNode answer, String field) {
    return Instant.parse(answer.path(field).asText());
  }
}
