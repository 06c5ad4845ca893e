package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.check;
import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collections whose vector index has codes of neighbours, through a server and its restart. */
class FastLayoutTest {
  private static final String C = "/v1/collections/fast";
  private static final int DIMENSION = 16;
  private static final int RECORDS = 1_500;
  private static final int K = 10;

  @TempDir private Path directory;
  private final Random random = new Random(7);
  private final float[][] vectors = new float[RECORDS][DIMENSION];

  private Standalone start() {
    return Standalone.start(StandaloneConfig.builder(directory).port(0).build());
  }

  private static String write(int id, float[] vector) {
    return "{\"id\":\"%d\",\"vector\":%s,\"metadata\":{\"odd\":%b}}"
        .formatted(id, Arrays.toString(vector), id % 2 == 1);
  }

  private static void awaitIndex(RawHttp http) {
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            json(http.send("GET", C, ""))
                .path("shard_states")
                .findValues("not_indexed_vectors")
                .stream()
                .allMatch(left -> left.asInt() == 0));
  }

  /** Share of the nearest records that searches find, of all or of those with odd ids. */
  private double recall(RawHttp http, boolean odd) {
    int found = 0;
    int queries = 20;
    for (int q = 0; q < queries; q++) {
      float[] query = vector();
      var nearest =
          IntStream.range(0, RECORDS)
              .filter(i -> !odd || i % 2 == 1)
              .boxed()
              .sorted((a, b) ->
                  Double.compare(distance(vectors[a], query), distance(vectors[b], query)))
              .limit(K)
              .map(String::valueOf)
              .collect(Collectors.toSet());
      String body =
          "{\"collection\":\"fast\",\"vector\":%s,\"k\":%d%s}"
              .formatted(Arrays.toString(query), K, odd ? ",\"filters\":{\"odd\":true}" : "");
      RawHttp.Response answer = http.send("POST", "/v1/vectors/search", body);
      assertThat(answer.status()).as(answer.text()).isEqualTo(200);
      found += (int) json(answer).findValuesAsText("id").stream().filter(nearest::contains).count();
    }
    return found / (double) (queries * K);
  }

  private static double distance(float[] a, float[] b) {
    return IntStream.range(0, DIMENSION).mapToDouble(i -> (a[i] - b[i]) * (a[i] - b[i])).sum();
  }

  private float[] vector() {
    float[] vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = (float) random.nextGaussian();
    }
    return vector;
  }

  @Test
  void searchesFindTheNearestBeforeAndAfterARestart() {
    try (Standalone server = start()) {
      var http = new RawHttp(server.port());
      check(
          http.send("PUT", C, "{\"dimension\":2,\"index\":{\"layout\":\"quick\"}}"),
          400,
          "invalid_argument",
          "index.layout");
      String definition =
          "{\"dimension\":%d,\"metric\":\"l2\",\"index\":{\"layout\":\"fast\"}}"
              .formatted(DIMENSION);
      assertThat(http.send("PUT", C, definition).status()).isEqualTo(201);
      assertThat(http.send("PUT", C, definition).status()).isEqualTo(200);
      for (int i = 0; i < RECORDS; i += 500) {
        String records =
            IntStream.range(i, i + 500)
                .mapToObj(id -> write(id, vectors[id] = vector()))
                .collect(Collectors.joining(","));
        // Before the replica has applied a write, none of its vectors waits for the index either.
        String body = "{\"ack\":\"applied\",\"vectors\":[" + records + "]}";
        assertThat(http.send("POST", C + "/vectors", body).status()).isEqualTo(200);
      }
      awaitIndex(http);
      assertThat(recall(http, false)).isGreaterThan(0.9);
      assertThat(recall(http, true)).isGreaterThan(0.9);
    }
    try (Standalone server = start()) {
      var http = new RawHttp(server.port());
      assertThat(json(http.send("GET", C, "")).at("/index/layout").asText()).isEqualTo("fast");
      awaitIndex(http);
      assertThat(recall(http, false)).isGreaterThan(0.9);
      assertThat(recall(http, true)).isGreaterThan(0.9);

      for (String layout : new String[] {"compact", "fast"}) {
        String change = "{\"index\":{\"layout\":\"%s\"}}".formatted(layout);
        assertThat(json(http.send("PATCH", C, change)).at("/index/layout").asText("compact"))
            .isEqualTo(layout);
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() -> {
              JsonNode replica = json(http.send("GET", C, "")).at("/shard_states/0/replicas/0");
              assertThat(replica.path("layout").asText()).isEqualTo(layout);
              assertThat(replica.path("quantization").asText()).isEqualTo("none");
            });
        assertThat(recall(http, false)).isGreaterThan(0.9);
      }
    }
  }
}
