package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What happens while a request waits for its vectors. */
class SlowEmbeddingTest {
  private static final String C = "/v1/collections/";
  private static final String HURRIED = "X-Timeout-Ms: 1000";

  @TempDir static Path directory;
  private static EmbeddingService service;
  private static Standalone server;
  private static RawHttp http;

  @BeforeAll
  static void start() throws IOException {
    service = new EmbeddingService();
    server =
        Standalone.start(
            StandaloneConfig.builder(directory)
                .port(0)
                .embeddingUrls(List.of(service.url()))
                .limits(Limits.defaults().with(Limit.EMBEDDING_TEXTS, 2))
                .build());
    http = new RawHttp(server.port());
  }

  @AfterAll
  static void stop() {
    server.close();
    service.close();
  }

  @BeforeEach
  void reset() {
    service.answers = _ -> true;
    service.embedded.clear();
  }

  private static void create(String name, String definition) {
    assertThat(http.send("PUT", C + name, definition).status()).isEqualTo(201);
  }

  @Test
  void aRepeatedRequestKeepsItsFinishedWorkAndReportsOnlyNewProgress() {
    create("kept", service.definition());
    String body =
        """
        {"operations": [{"upsert": [{"id": "a", "text": "a"}]},
          {"upsert": [{"id": "b", "text": "b"}, {"id": "c", "text": "c"}, {"id": "d", "text": "d"}]}]}
        """;
    String path = C + "kept/vectors/batch";
    // Loading the classes of this route must not use up the deadline of the hurried requests.
    String first = "{\"operations\": [{\"upsert\": [{\"id\": \"z\", \"text\": \"z\"}]}]}";
    assertThat(http.send("POST", path, first).status()).isEqualTo(200);
    service.embedded.clear();

    service.answers = texts -> !texts.contains("d");
    boolean progress = false;
    JsonNode error;
    do {
      error = json(http.send("POST", path, body, HURRIED)).path("error");
      progress |= error.path("progress").asBoolean();
    } while (error.has("progress") || service.embedded.size() < 3);
    assertThat(progress).isTrue();

    service.answers = _ -> true;
    assertThat(http.send("POST", path, body).status()).isEqualTo(200);
    assertThat(service.embedded).containsExactly("a", "b", "c", "d");
    // Nothing is kept of a request that has succeeded.
    assertThat(http.send("POST", path, body).status()).isEqualTo(200);
    assertThat(service.embedded).hasSize(8);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          written  | /vectors | {"vectors":[{"id":"a","text":"words"}]}
          searched | /search  | {"text":"words"}
          several  | /search/batch | {"texts":["words"]}
          queried  | /query   | {"query":{"nearest":{"text":"words"}}}
          """)
  void aVectorNeverReachesACollectionThatHasTakenTheNameMeanwhile(
      String name, String route, String body) {
    create(name, service.definition());
    var once = new AtomicBoolean();
    service.answers =
        _ -> {
          if (!once.getAndSet(true)) {
            http.send("DELETE", C + name, "");
            create(name, "{\"embedding\":{\"provider\":\"hashing\",\"dimension\":2}}");
          }
          return true;
        };
    RawHttp.Response refused = http.send("POST", C + name + route, body);
    assertThat(refused.status()).as(refused.text()).isEqualTo(503);
    assertThat(refused.text()).contains("another embedding");
    assertThat(http.send("POST", C + name + route, body).status()).isEqualTo(200);
  }
}
