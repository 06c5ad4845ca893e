package io.vecraft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("ci_tier")
class SilentStreamTest {
  @Test
  @Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aStreamFailsWhenItsServerHasVanished() throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write('\n');
          exchange.getResponseBody().flush();
        });
    server.start();
    var tail = RestRequest.of("GET", "/v1/journal/tail");
    try (VecraftClient client =
            new VecraftClient.Builder(Map.of())
                .endpoint("http://127.0.0.1:" + server.getAddress().getPort())
                .timeout(Duration.ofSeconds(1))
                .build();
        InputStream stream =
            await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> client.stream(tail), Objects::nonNull)) {
      assertThat(stream.read()).isEqualTo('\n');

      assertThatThrownBy(stream::read)
          .isInstanceOf(HttpTimeoutException.class)
          .hasMessage("the server has sent nothing for 11 s");
    } finally {
      server.stop(0);
    }
  }
}
