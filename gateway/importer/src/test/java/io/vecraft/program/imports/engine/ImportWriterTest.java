package io.vecraft.program.imports.engine;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.program.rest.FakeServer;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ImportWriterTest {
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
