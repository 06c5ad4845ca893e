package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When shards are split, and which requests for splits are refused. */
class SplitApiTest {
  private static final String SPLIT = "/v1/collections/split";

  @TempDir Path directory;
  private RawHttp http;

  @Test
  void aShardIsSplitByItselfAndTheDefinitionStays() {
    StandaloneConfig config =
        StandaloneConfig.builder(directory)
            .port(0)
            .engineLimits(Map.of(EngineLimit.SPLIT_RECORDS, 100L))
            .build();
    try (Standalone server = Standalone.start(config)) {
      http = new RawHttp(server.port());
      String definition = "{\"dimension\":4,\"shards\":1}";
      ok(http.send("PUT", SPLIT, definition));
      ok(
          send(
              "/vectors",
              IntStream.range(0, 250)
                  .mapToObj(i -> "{'id':'r%d','vector':[1,1,%d,1]}".formatted(i, i))
                  .collect(Collectors.joining(",", "{'vectors':[", "]}"))));

      JsonNode described =
          await()
              .atMost(Duration.ofMinutes(2))
              .until(
                  () -> json(http.send("GET", SPLIT, "")),
                  d -> d.path("shard_states").size() >= 3 && d.path("records").asInt() == 250);

      assertThat(described.path("shards").asInt()).isOne();
      assertThat(described.path("shard_states")).allMatch(shard -> shard.has("root"));
      assertThat(http.send("PUT", SPLIT, definition).status()).isEqualTo(200);

      String search = "{'vector':[1,0,0,0],'k':1}";
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> json(send("/search", search)).at("/consistency_info/cache_hit").asBoolean());
      ok(send("/vectors", "{'vectors':[{'id':'nearest','vector':[1,0,0,0]}]}"));
      assertThat(json(send("/search", search)).at("/results/0/id").asText()).isEqualTo("nearest");
    }
  }

  @Test
  void fewerShardsAndTooManyAreRefused() {
    try (Standalone server =
        Standalone.start(StandaloneConfig.builder(directory).port(0).build())) {
      http = new RawHttp(server.port());
      ok(http.send("PUT", SPLIT, "{\"dimension\":1,\"shards\":2}"));

      assertThat(http.send("PATCH", SPLIT, "{\"shards\":1}").text())
          .contains("conflict", "can only grow");
      assertThat(http.send("PATCH", SPLIT, "{\"shards\":1000}").status()).isBetween(400, 413);
      ok(http.send("PATCH", SPLIT, "{\"shards\":2}"));

      assertThat(json(http.send("GET", "/v1/journal", "")).findValues("feature_level"))
          .allMatch(level -> level.asInt() < FeatureLevels.SPLITS);
    }
  }

  private RawHttp.Response send(String route, String body) {
    return http.send("POST", SPLIT + route, body.replace('\'', '"'), "X-Consistency-Level: strong");
  }

  private static void ok(RawHttp.Response response) {
    assertThat(response.status()).as(response.text()).isBetween(200, 202);
  }
}
