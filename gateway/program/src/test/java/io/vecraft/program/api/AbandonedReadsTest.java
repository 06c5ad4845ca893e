package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.common.Deadline;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.RecordServiceGrpc;
import io.vecraft.proto.api.ScrollRequest;
import io.vecraft.storage.replay.ReplayGate;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A read ends when its caller has gone, long before its time limit. */
class AbandonedReadsTest {
  private static final String ENDED = "vecraft_gateway_read_seconds_count{level=\"strong\",} ";
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private volatile boolean holds;
  private Standalone server;
  private RawHttp http;

  /** While it holds, nothing is applied, so strong reads wait. */
  private final class Gate implements ReplayGate {
    @Override
    public boolean mayApply(int partition, Deadline deadline) throws InterruptedException {
      while (holds && !deadline.passed()) {
        Thread.sleep(10);
      }
      return !holds;
    }
  }

  @BeforeEach
  void start(@TempDir Path directory) {
    server =
        Standalone.start(
            StandaloneConfig.builder(directory).port(0).gates(_ -> new Gate()).build());
    http = new RawHttp(server.port());
    assertThat(http.send("PUT", "/v1/collections/c", "{\"dimension\":2}").status()).isEqualTo(201);
    String write = "{\"vectors\":[{\"id\":\"a\",\"vector\":[1,2]}],\"ack\":\"%s\"}";
    assertThat(http.send("POST", "/v1/collections/c/vectors", write.formatted("applied")).status())
        .isEqualTo(200);
    holds = true;
    assertThat(http.send("POST", "/v1/collections/c/vectors", write.formatted("journal")).status())
        .isEqualTo(200);
  }

  @AfterEach
  void stop() {
    holds = false;
    server.close();
  }

  private void awaitMetrics(String... lines) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(http.send("GET", "/metrics", "").text()).contains(lines));
  }

  private void awaitTheBeginning() {
    awaitMetrics("vecraft_gateway_in_flight_requests 1.0", ENDED + "0.0");
  }

  /** A caller that leaves is no failure of the server. */
  private void awaitTheEnd() {
    awaitMetrics(
        ENDED + "1.0",
        "vecraft_process_request_memory_bytes 0.0",
        "vecraft_gateway_syncs_total{outcome=\"failed\",} 0.0");
  }

  @Test
  void overRest() throws IOException {
    try (var socket = new Socket("127.0.0.1", server.port())) {
      List<String> headers =
          List.of("X-Consistency-Level: strong", "X-Timeout-Ms: " + LIMIT.toMillis());
      socket
          .getOutputStream()
          .write(
              RawHttp.request(
                  "POST", "/v1/collections/c/vectors/scroll", headers, RawHttp.latin("{}")));
      awaitTheBeginning();
    }
    awaitTheEnd();
  }

  @Test
  void overGrpc() {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try {
      var request = ScrollRequest.newBuilder().setCollection("c");
      request.getReadBuilder().setConsistencyLevel(io.vecraft.proto.api.ConsistencyLevel.STRONG);
      var call =
          RecordServiceGrpc.newFutureStub(channel).withDeadlineAfter(LIMIT).scroll(request.build());
      awaitTheBeginning();
      call.cancel(true);
      awaitTheEnd();
    } finally {
      channel.shutdownNow();
    }
  }
}
