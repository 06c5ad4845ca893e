package io.vecraft.program.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.FakeServer;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotCallsTest {
  private final StringWriter notes = new StringWriter();

  private String create(List<FakeServer.Reply> replies) throws IOException {
    Iterator<FakeServer.Reply> next = replies.iterator();
    try (var server = new FakeServer();
        RestClient api = server.api(Duration.ZERO)) {
      server.answer(request -> next.next());
      String name =
          SnapshotCalls.create(
                  api, RestClient.object().put("name", "a"), new Output(new PrintWriter(notes)))
              .path("name")
              .asText();
      assertThat(server.requests()).hasSize(replies.size());
      assertThat(server.requests()).as("one request").containsOnly(server.requests().getFirst());
      return name;
    }
  }

  @Test
  void aRequestIsRepeatedUntilTheArchiveHasItsMoment() throws IOException {
    FakeServer.Reply late = FakeServer.error(504, "deadline_exceeded");
    assertThat(create(List.of(late, late, FakeServer.ok("{\"name\":\"a\"}")))).isEqualTo("a");
    assertThat(notes.toString()).contains("Still waiting: it is deadline_exceeded");
  }

  @Test
  void anotherErrorEndsIt() {
    assertThatThrownBy(() -> create(List.of(FakeServer.error(409, "conflict"))))
        .hasMessageContaining("it is conflict");
  }
}
