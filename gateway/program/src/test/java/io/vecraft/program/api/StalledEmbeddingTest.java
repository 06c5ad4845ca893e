package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An embedding service that stalls costs those that need it, and leaves room for the others. */
@Tag("ci_tier")
class StalledEmbeddingTest {
  private static final String TEXT = "{\"text\":\"hello\"}";

  @TempDir Path directory;

  @Test
  void requestsThatWaitForEmbeddingsLeaveRoomForOthers() throws Exception {
    try (var service = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + service.getLocalPort() + "/v1";
      try (Standalone server = start(url, 2)) {
        var http = new RawHttp(server.port());
        createCollections(http, url);

        var first =
            CompletableFuture.supplyAsync(
                () -> http.send("POST", "/v1/collections/texts/search", TEXT));
        // It has the request, and never answers.
        Socket stalled = service.accept();

        RawHttp.Response second = http.send("POST", "/v1/collections/texts/search", TEXT);
        assertThat(second.status()).as(second.text()).isEqualTo(429);
        assertThat(json(second).at("/error/message").textValue())
            .contains("limit of 1 requests that wait for an embedding service");
        RawHttp.Response plain =
            http.send("POST", "/v1/collections/plain/search", "{\"vector\":[1,0]}");
        assertThat(plain.status()).as(plain.text()).isEqualTo(200);

        service.close();
        stalled.close();
        assertThat(first.join().status()).isEqualTo(503);
      }
    }
  }

  /**
   * The service has sent its headers and a part of the body, as one does that hangs or whose
   * machine is gone.
   */
  @Test
  void hungCallsEndAtTheirDeadlinesAndDelayNoOtherCall() throws Exception {
    try (var service = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + service.getLocalPort() + "/v1";
      // Half of the requests may wait for an embedding service.
      try (Standalone server = start(url, 6)) {
        var http = new RawHttp(server.port());
        createCollections(http, url);
        var sockets = new ArrayList<Socket>();
        for (int i = 0; i < 4; i++) {
          var call = hang(http, 500, service, sockets);
          assertThat(call.join().status()).as("at the deadline of call " + i).isIn(503, 504);
        }

        var hung = new ArrayList<CompletableFuture<RawHttp.Response>>();
        for (int i = 0; i < 3; i++) {
          hung.add(hang(http, 300_000, service, sockets));
        }

        String vector = "{\"vector\":[1,0]}";
        String record = "{\"vectors\":[{\"id\":\"a\",\"vector\":[1,0]}]}";
        for (int round = 0; round < 20; round++) {
          for (String probe : List.of("/healthz", "/readyz", "/metrics", "/v1/collections")) {
            assertThat(http.send("GET", probe, "").status()).as(probe).isEqualTo(200);
          }
          assertThat(http.send("POST", "/v1/collections/plain/vectors", record).status())
              .isEqualTo(200);
          assertThat(http.send("POST", "/v1/collections/plain/search", vector).status())
              .isEqualTo(200);
        }
        assertThat(hung).noneMatch(CompletableFuture::isDone);

        service.close();
        for (Socket socket : sockets) {
          socket.close();
        }
        for (var call : hung) {
          assertThat(call.join().status()).isEqualTo(503);
        }
      }
    }
  }

  /** A call that waits for the service; repeated if its time is up before it gets there. */
  private static CompletableFuture<RawHttp.Response> hang(
      RawHttp http, int timeoutMs, ServerSocket service, List<Socket> sockets) throws IOException {
    service.setSoTimeout(100);
    while (true) {
      var call = searchText(http, "X-Timeout-Ms: " + timeoutMs);
      while (!call.isDone()) {
        try {
          sockets.add(answerHalf(service));
          return call;
        } catch (SocketTimeoutException e) {
          // It is still on its way.
          continue;
        }
      }
    }
  }

  private static CompletableFuture<RawHttp.Response> searchText(RawHttp http, String header) {
    return CompletableFuture.supplyAsync(
        () -> http.send("POST", "/v1/collections/texts/search", TEXT, header),
        task -> Thread.ofVirtual().start(task));
  }

  private static Socket answerHalf(ServerSocket service) throws IOException {
    Socket socket = service.accept();
    socket
        .getOutputStream()
        .write(
            "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{\"data\":["
                .getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private static void createCollections(RawHttp http, String url) {
    String embedding =
        "{\"embedding\":{\"provider\":\"openai\",\"model\":\"m\",\"dimension\":4,\"url\":\"%s\"}}"
            .formatted(url);
    assertThat(http.send("PUT", "/v1/collections/texts", embedding).status()).isEqualTo(201);
    assertThat(http.send("PUT", "/v1/collections/plain", "{\"dimension\":2}").status())
        .isEqualTo(201);
  }

  private Standalone start(String url, int requests) {
    return Standalone.start(
        StandaloneConfig.builder(directory)
            .port(0)
            .embeddingUrls(List.of(URI.create(url)))
            .limits(
                Limits.defaults()
                    .with(Limit.IN_FLIGHT_REQUESTS, requests)
                    .with(Limit.EMBEDDING_CALL_MS, Limit.EMBEDDING_CALL_MS.max()))
            .build());
  }
}
