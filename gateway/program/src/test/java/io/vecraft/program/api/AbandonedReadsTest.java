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
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A read ends when its caller has gone, long before its time limit. */
class AbandonedReadsTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final Semaphore waiting = new Semaphore(0);
  private final Semaphore ended = new Semaphore(0);
  private volatile boolean holds;
  private Standalone server;
  private RawHttp http;

  /** Holds back the reads that have the long limit, until they give up. */
  private final class Gate implements ReplayGate {
    @Override
    public void beforeBackground(int partition) throws InterruptedException {
      while (holds) {
        Thread.sleep(10);
      }
    }

    @Override
    public boolean mayApply(int partition, Deadline deadline) throws InterruptedException {
      if (holds && deadline.remainingNanos() > LIMIT.toNanos() / 2) {
        waiting.release();
        while (holds && !deadline.passed()) {
          Thread.sleep(10);
        }
        ended.release();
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

  private void awaitTheEnd() throws InterruptedException {
    assertThat(ended.tryAcquire(1, TimeUnit.MINUTES)).as("the read has ended").isTrue();
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(http.send("GET", "/metrics", "").text())
                .contains(
                    "vecraft_gateway_in_flight_requests 0.0",
                    "vecraft_gateway_syncs_total{outcome=\"failed\",} 0.0"));
  }

  @Test
  void overRest() throws IOException, InterruptedException {
    try (var socket = new Socket("127.0.0.1", server.port())) {
      List<String> headers =
          List.of("X-Consistency-Level: strong", "X-Timeout-Ms: " + LIMIT.toMillis());
      socket
          .getOutputStream()
          .write(
              RawHttp.request(
                  "POST", "/v1/collections/c/vectors/scroll", headers, RawHttp.latin("{}")));
      assertThat(waiting.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }
    awaitTheEnd();
  }

  @Test
  void overGrpc() throws InterruptedException {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try {
      var request = ScrollRequest.newBuilder().setCollection("c");
      request.getReadBuilder().setConsistencyLevel(io.vecraft.proto.api.ConsistencyLevel.STRONG);
      var call =
          RecordServiceGrpc.newFutureStub(channel).withDeadlineAfter(LIMIT).scroll(request.build());
      assertThat(waiting.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
      call.cancel(true);
      awaitTheEnd();
    } finally {
      channel.shutdownNow();
    }
  }
}
