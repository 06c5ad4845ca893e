package io.vecraft.program.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class LastWritesTest {
  @Test
  void theWaitEndsWhenTheNewestRestorableMomentIsAfterTheLastWrite() throws IOException {
    var lags = new ConcurrentLinkedQueue<>(List.of("900.0", "900.2", "0.0", "0.0"));
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/metrics",
        exchange -> {
          String line = "vecraft_archive_lag_seconds{partition=\"1\",} " + lags.remove();
          exchange.sendResponseHeaders(200, line.length());
          exchange.getResponseBody().write(line.getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    server.start();
    try {
      String health = "http://127.0.0.1:%d/readyz".formatted(server.getAddress().getPort());
      var ended = new LocalProcess("j", "journal", List.of(), Path.of("log"), health, "", 0, 0);
      List<LocalProcess> journals = List.of(ended, ended.started(ProcessHandle.current()));

      assertThat(new LastWrites().awaitArchived(journals)).isTrue();

      assertThat(lags).containsExactly("0.0");
    } finally {
      server.stop(0);
    }
  }
}
