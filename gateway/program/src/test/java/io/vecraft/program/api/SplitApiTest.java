package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A collection whose shards are split answers every request as one with a single shard does. */
class SplitApiTest extends ComparedCollections {
  private static final String SPLIT = "/v1/collections/split";

  @Override
  List<String> owners() {
    return List.of("");
  }

  @Override
  List<Side> sides(String owner) {
    return List.of(new Side("split", List.of(STRONG)), new Side("whole", List.of(STRONG)));
  }

  /** A scroll goes shard by shard. */
  @Override
  List<String> compared(String route, List<String> pages) {
    return route.endsWith("scroll")
        ? pages.stream()
            .flatMap(page -> Pattern.compile("\"id\":\"[^\"]*").matcher(page).results())
            .map(MatchResult::group)
            .sorted()
            .toList()
        : pages;
  }

  @Test
  void splitsChangeNoAnswer() {
    run(6);
  }

  @Test
  @Tag("last_tier")
  void alsoAfterManyWrites() {
    run(100);
  }

  private void run(int steps) {
    try (Standalone _ = start("data")) {
      ok(http.send("PUT", SPLIT, DEFINITION.formatted("")));
      ok(http.send("PUT", "/v1/collections/whole", DEFINITION.formatted("")));
      both("", "/vectors", NO_VERSION, "{'vectors':[%s]}".formatted(records(IDS.size())));
      steps(5 * steps);
      split("split", 3);
      steps(steps);
      // The server stops before this split is finished.
      ok(http.send("PATCH", SPLIT, "{\"shards\":4}"));
    }
    try (Standalone _ = start("data")) {
      split("split", 6);
      steps(steps);
    }
    DatabaseRestore.of(new Past(archive(), "latest", Optional.empty()))
        .write(directory.resolve("restored"), _ -> {});
    try (Standalone _ = start("restored")) {
      readEverything("");
      steps(steps);
    }
  }

  @Test
  void aShardIsSplitByItselfAndTheDefinitionStays() {
    StandaloneConfig config =
        StandaloneConfig.builder(directory)
            .port(0)
            .engineLimits(Map.of(EngineLimit.SPLIT_RECORDS, 100L))
            .build();
    try (Standalone server = Standalone.start(config)) {
      http = new RawHttp(server.port());
      String definition = DEFINITION.formatted(",\"shards\":1");
      ok(http.send("PUT", SPLIT, definition));
      Side side = sides("").getFirst();
      ok(
          send(
              side,
              "/vectors",
              IntStream.range(0, 250)
                  .mapToObj(i -> record("r" + i, ""))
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
          .until(() ->
              json(send(side, "/search", search)).at("/consistency_info/cache_hit").asBoolean());
      ok(send(side, "/vectors", "{'vectors':[{'id':'nearest','vector':[1,0,0,0]}]}"));
      assertThat(json(send(side, "/search", search)).at("/results/0/id").asText())
          .isEqualTo("nearest");
    }
  }

  @Test
  void fewerShardsAndTooManyAreRefused() {
    try (Standalone _ = start("data")) {
      ok(http.send("PUT", SPLIT, "{\"dimension\":1,\"shards\":2}"));

      assertThat(http.send("PATCH", SPLIT, "{\"shards\":1}").text())
          .contains("conflict", "can only grow");
      assertThat(http.send("PATCH", SPLIT, "{\"shards\":1000}").status()).isBetween(400, 413);
      ok(http.send("PATCH", SPLIT, "{\"shards\":2}"));

      assertThat(json(http.send("GET", "/v1/journal", "")).findValues("feature_level"))
          .allMatch(level -> level.asInt() < FeatureLevels.SPLITS);
    }
  }
}
