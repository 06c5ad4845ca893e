package io.vecraft.program.cli.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class StdioBridgeTest {
  @Test
  void aRequestThatEndsInAnErrorIsAnswered() throws Exception {
    var out = new StringWriter();
    StdioBridge.Server broken =
        _ -> {
          throw new InternalError("planted");
        };
    String request = "{\"jsonrpc\":\"2.0\",\"id\":7,\"method\":\"tools/list\"}\n";
    new StdioBridge(broken, new PrintWriter(out), new PrintWriter(Writer.nullWriter()))
        .run(new ByteArrayInputStream(request.getBytes(StandardCharsets.UTF_8)));
    assertThat(out.toString()).contains("\"id\":7", "\"error\"", "planted");
  }
}
