package io.vecraft.program.imports.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.program.rest.FakeServer;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ImportWriterTest {
  @Test
  void aBatchThatIsTooLargeIsSentInHalves() throws IOException {
    String body = "{'vectors':[%s],'ack':'applied'}".replace('\'', '"');
    List<String> ids = List.of("a", "b", "c", "d", "e");
    List<String> records =
        ids.stream()
            .map(id -> "{\"id\":\"%s\",\"metadata\":{\"é]}\":[1.10]}}".formatted(id))
            .toList();
    var done = new ArrayList<String>();
    try (var server = new FakeServer();
        RestClient api = server.api(Duration.ZERO);
        var writer =
            new ImportWriter(
                api, "c", 1, batch -> done.add(batch.requestId()), (_, e) -> e, (_, _) -> {})) {
      server.answer(request ->
          request.body().length() > 120
              ? new FakeServer.Reply(413, "<html>")
              : FakeServer.ok("{}"));
      byte[] whole = body.formatted(String.join(",", records)).getBytes(StandardCharsets.UTF_8);
      writer.send(new ImportWriter.Batch("r", whole, 5, 5, ids, List.of()));
      writer.finish();
      assertThat(done).containsExactly("r");
      assertThat(server.requests())
          .map(FakeServer.Request::requestId)
          .containsExactly("r", "ra", "rb", "rba", "rbb");
      assertThat(server.requests().getLast().body())
          .isEqualTo(body.formatted(records.get(3) + "," + records.get(4)));

      server.answer(_ -> new FakeServer.Reply(413, "<html>"));
      writer.send(new ImportWriter.Batch("s", whole, 5, 5, ids, List.of()));
      assertThatThrownBy(writer::finish).hasMessageContaining("413");
    }
  }

  @Test
  void anErrorInTheThreadOfABatchFailsTheImport() throws IOException {
    var fault = new OutOfMemoryError("planted");
    Consumer<ImportWriter.Batch> done =
        _ -> {
          throw fault;
        };
    try (var server = new FakeServer();
        RestClient api = server.api(Duration.ZERO);
        var writer = new ImportWriter(api, "c", 2, done, (_, e) -> e, (_, _) -> {})) {
      writer.send(new ImportWriter.Batch("r", new byte[0], 1, 1, List.of("a"), List.of()));
      assertThatThrownBy(writer::finish).hasCause(fault);
    }
  }
}
