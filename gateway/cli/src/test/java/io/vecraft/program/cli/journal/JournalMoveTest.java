package io.vecraft.program.cli.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.rest.FakeServer;
import io.vecraft.program.rest.RestClient;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournalMoveTest {
  private static FakeServer.Reply described(String shard) {
    return FakeServer.ok("{\"shard_states\":[%s]}".formatted(shard));
  }

  @Test
  void aDescriptionFromBeforeTheMoveIsNotItsEnd() throws Exception {
    Iterator<FakeServer.Reply> replies =
        List.of(
                FakeServer.ok("{\"partition\":3,\"moving_to\":4}"),
                described("{\"partition\":3}"),
                described(""),
                described("{\"partition\":3,\"moving_to\":4}"),
                described("{\"partition\":4}"))
            .iterator();
    try (var server = new FakeServer()) {
      server.answer(request -> replies.next());
      try (RestClient api = server.api(Duration.ofSeconds(30))) {
        JsonNode now = JournalMove.move(api, "a", 0, 4, 60);
        assertThat(now.path("partition").asInt()).isEqualTo(4);
        assertThat(now.has("moving_to")).isFalse();
      }
    }
  }

  @Test
  void aShardIsFoundByItsNumberAfterASplit() throws Exception {
    try (var server = new FakeServer();
        RestClient api = server.api(Duration.ofSeconds(30))) {
      server.answer(request ->
          request.method().equals("PUT")
              ? FakeServer.ok("{\"shard\":1,\"partition\":3,\"moving_to\":4}")
              : described("{\"shard\":1,\"partition\":4},{\"shard\":2,\"partition\":4}"));

      assertThat(JournalMove.move(api, "a", 1, 4, 60).path("shard").asInt()).isEqualTo(1);
    }
  }
}
