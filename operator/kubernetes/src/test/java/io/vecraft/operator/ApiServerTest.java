package io.vecraft.operator;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci_tier")
class ApiServerTest {
  private static final String KEY = "Sec-WebSocket-Key: ";
  private static final String SUFFIX_OF_RFC_6455 = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  private static final String WATCH = "GET /api/v1/namespaces/a/pods?";

  @Test
  void aWatchAtASilentServerIsOpenedAgain() throws Exception {
    try (var server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        var client =
            ApiServer.connect(
                new ConfigBuilder()
                    .withAutoConfigure(false)
                    .withMasterUrl("http://127.0.0.1:" + server.getLocalPort())
                    .build())) {
      server.setSoTimeout(120_000);
      var watch =
          CompletableFuture.supplyAsync(() -> client.pods().inNamespace("a").watch(new Ignoring()));
      try (Socket silent = server.accept()) {
        assertThat(upgrade(silent)).startsWith(WATCH);
        try (var _ = watch.join();
            Socket next = server.accept()) {
          assertThat(upgrade(next)).startsWith(WATCH);
        }
      }
    }
  }

  /** Accepts a WebSocket, and returns the first line of its request. */
  private static String upgrade(Socket socket) throws Exception {
    var reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    List<String> head = reader.lines().takeWhile(line -> !line.isEmpty()).toList();
    String key = head.stream().filter(line -> line.startsWith(KEY)).findFirst().orElseThrow();
    byte[] digest =
        MessageDigest.getInstance("SHA-1")
            .digest((key.substring(KEY.length()) + SUFFIX_OF_RFC_6455).getBytes(US_ASCII));
    String answer =
        "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
            + "Sec-WebSocket-Accept: "
            + Base64.getEncoder().encodeToString(digest)
            + "\r\n\r\n";
    socket.getOutputStream().write(answer.getBytes(US_ASCII));
    return head.getFirst();
  }

  private static final class Ignoring implements Watcher<Pod> {
    @Override
    public void eventReceived(Action action, Pod pod) {}

    @Override
    public void onClose(WatcherException cause) {}
  }
}
