package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PagesTest {
  private static final int RECORDS = 6_000;

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));

  private String vector() {
    return random.ints(32, -99, 100).boxed().toList().toString();
  }

  /** Few links and a small {@code ef} let each longer walk find what a shorter one has missed. */
  @Test
  void deepPagesOfAGraphRepeatNoRecord(@TempDir Path directory) throws IOException {
    try (var server = new PassageServer(directory, Map.of())) {
      server.ok("PUT", "c", "{'dimension':32,'index':{'m':4,'ef_construction':8}}");
      for (int from = 0; from < RECORDS; from += 1_000) {
        server.upsert(
            "c",
            IntStream.range(from, from + 1_000)
                .mapToObj(i -> "{'id':'r%d','vector':%s}".formatted(i, vector()))
                .collect(Collectors.joining(",")));
      }
      await()
          .atMost(Duration.ofMinutes(5))
          .until(() -> server.ok("GET", "c", "").findValue("indexed_vectors").asInt() == RECORDS);

      for (int query = 0; query < 5; query++) {
        String vector = vector();
        var ids = new ArrayList<String>();
        for (int offset = 0; offset < 240; offset += 30) {
          JsonNode answer =
              server.post("c/search", "{'vector':%s,'k':30,'ef':10,'offset':%d}", vector, offset);
          assertThat(answer.path("results"))
              .map(hit -> hit.path("score").asDouble())
              .isSortedAccordingTo(Comparator.reverseOrder());
          answer.path("results").forEach(hit -> ids.add(hit.path("id").asText()));
        }
        assertThat(ids).hasSize(240).doesNotHaveDuplicates();
      }
    }
  }
}
