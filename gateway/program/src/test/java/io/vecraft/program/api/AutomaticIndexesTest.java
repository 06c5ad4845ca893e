package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AutomaticIndexesTest {
  private static final int RECORDS = 11_000;

  private static List<String> warnings(JsonNode answer) {
    return answer
        .path("warnings")
        .valueStream()
        .map(w -> w.path("code").asText() + ": " + w.path("message").asText())
        .toList();
  }

  @Test
  void aSlowFilterWarnsUntilTheDescriptionShowsItsIndex(@TempDir Path directory)
      throws IOException {
    try (var server = new PassageServer(directory, Map.of())) {
      server.ok("PUT", "c", "{'text_fields':{'text':{}},'schema':{'key':'integer'}}");
      for (int from = 0; from < RECORDS; from += 1_000) {
        server.upsert(
            "c",
            IntStream.range(from, from + 1_000)
                .mapToObj(i ->
                    "{'id':'r%d','metadata':{'key':%<d,'a':%<d,'b':%<d,'c':%<d,'items':[{'d':%<d}]}}"
                        .formatted(i))
                .collect(Collectors.joining(",")));
      }
      assertThat(warnings(server.post("c/vectors/count", "{'filters':{'key':7,'a':7}}"))).isEmpty();
      Map.of(
              "a", server.post("c/query", "{'filters':{'a':7}}"),
              "b", server.post("c/vectors/scroll", "{'filters':{'b':7}}"),
              "c", server.post("c/vectors/delete", "{'filters':{'c':8}}"),
              "items.d",
                  server.post("c/vectors/count", "{'filters':{'items':{'$elem_match':{'d':7}}}}"))
          .forEach((field, answer) ->
              assertThat(warnings(answer))
                  .singleElement()
                  .asString()
                  .startsWith("field_not_indexed: field \"%s\" has no index yet".formatted(field)));
      assertThat(server.ok("GET", "c", "").findValue("automatic_indexes")).isNull();

      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> warnings(server.post("c/vectors/count", "{'filters':{'a':7}}")).isEmpty());
      assertThat(warnings(server.post("c/query", "{'filters':{'a':7}}"))).isEmpty();
      assertThat(server.ok("GET", "c", "").at("/shard_states/0/replicas/0/automatic_indexes"))
          .map(JsonNode::asText)
          .containsExactly("a");
    }
  }
}
