package io.vecraft.edge.rest;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.logging.RequestLog;
import com.linecorp.armeria.server.Server;
import io.vecraft.common.Idleness;
import io.vecraft.common.load.Admission;
import io.vecraft.common.rpc.Tracing;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Faults;
import io.vecraft.edge.call.RequestSpans;
import io.vecraft.edge.call.SessionTokens;
import io.vecraft.edge.call.Traffic;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.limits.RateLimiter;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.ClusterState;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** A handler that does not return costs its client an answer, and nobody else anything. */
class OverdueRequestTest {
  private final CountDownLatch stalls = new CountDownLatch(1);
  private final CountDownLatch release = new CountDownLatch(1);
  private final Limits limits = Limits.defaults().with(Limit.IN_FLIGHT_REQUESTS, 1);
  private final InFlight inFlight =
      new InFlight(limits, Idleness.inCluster(), Admission.ofProcess());
  private final Metrics metrics = new Metrics();
  private final ExecutorService blocking = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpClient client = HttpClient.newHttpClient();
  private final CompletableFuture<RequestLog> firstEnded = new CompletableFuture<>();
  private Server server;

  @BeforeEach
  void start() {
    Catalog catalog =
        Catalog.restore(
            new Partitions(1), 1, 1, List.of(), List.of(), ClusterState.getDefaultInstance());
    var calls =
        new CallFactory(
            limits,
            new Authenticator(() -> catalog, Optional::empty, false),
            new RateLimiter(limits),
            new SessionTokens("00000000-0000-0003-0000-000000000004", 1, List.of()));
    var rest =
        new RestService(
            List.of(
                route(HttpMethod.GET, Endpoint.GET_CLUSTER, "/stalls", this::stall),
                route(HttpMethod.POST, Endpoint.CREATE_SNAPSHOT, "/stalls", this::stall),
                route(HttpMethod.GET, Endpoint.GET_CLUSTER, "/answers", () -> {}),
                route(HttpMethod.GET, Endpoint.HEALTH, "/healthz", () -> {})),
            calls,
            new Traffic(metrics, inFlight, new RequestSpans(Tracing.none())),
            limits,
            blocking);
    Relay.Handler relayed =
        (relay, body) -> {
          relay.call("stall", HttpMethod.POST, "/stalls", relay.headers(), body);
          return new Relay.Reply(200, "{}");
        };
    server =
        Server.builder()
            .http(0)
            .gracefulShutdownTimeoutMillis(50, 200)
            .accessLogWriter(firstEnded::complete, false)
            .errorHandler(new RestErrors(calls, rest))
            .service("/relayed", Relay.service(rest, "test", "/relayed", List.of(), relayed))
            .serviceUnder("/", rest)
            .build();
    server.start().join();
  }

  @AfterEach
  void stop() {
    release.countDown();
    client.close();
    server.stop().join();
    blocking.close();
  }

  /** Work that may be interrupted. */
  private interface Work {
    void run() throws InterruptedException;
  }

  private void stall() throws InterruptedException {
    stalls.countDown();
    release.await();
  }

  private static Route route(HttpMethod method, Endpoint endpoint, String path, Work work) {
    Route.Handler.Blocking handler =
        (exchange, body) -> {
          if (!endpoint.isPublic()) {
            exchange.call().permit().checkCluster();
          }
          try {
            work.run();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
          return Answer.json(200, new JsonOut().object().endObject());
        };
    return Route.of(method, path, endpoint, handler);
  }

  private HttpRequest get(String path, int timeoutMs) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.activeLocalPort() + path))
        .header("X-Timeout-Ms", Integer.toString(timeoutMs))
        .timeout(Duration.ofSeconds(30))
        .build();
  }

  private int status(String path) throws Exception {
    return client.send(get(path, 30_000), HttpResponse.BodyHandlers.ofString()).statusCode();
  }

  @Test
  void aStalledHandlerGivesItsPlaceBackOnceAndHealthNeedsNone() throws Exception {
    var stalled = client.sendAsync(get("/stalls", 200), HttpResponse.BodyHandlers.ofString());
    stalls.await();
    assertThat(status("/healthz")).isEqualTo(200);

    assertThat(stalled.join().statusCode()).isEqualTo(504);
    assertThat(inFlight.requests().taken()).isZero();
    assertThat(status("/answers")).isEqualTo(200);

    release.countDown();
    blocking.shutdown();
    assertThat(blocking.awaitTermination(30, java.util.concurrent.TimeUnit.SECONDS)).isTrue();
    assertThat(inFlight.requests().taken()).isZero();
    assertThat(metrics.text(Metrics.contentType("")).lines())
        .filteredOn(line -> line.contains("request_seconds_count") && line.contains("/stalls"))
        .singleElement()
        .asString()
        .contains("504")
        .endsWith(" 1.0");
  }

  @ParameterizedTest
  @CsvSource({"h1c, /stalls", "h2c, /stalls", "h2c, /relayed"})
  void aWriteThatOutlastsTheDrainMayHaveBeenApplied(String protocol, String path) throws Exception {
    var answer =
        WebClient.of(protocol + "://127.0.0.1:" + server.activeLocalPort())
            .post(path, "")
            .aggregate();
    stalls.await();
    server.stop().join();
    // The answer races with the end of its connection, and both leave the outcome open.
    assertThat(answer.handle((sent, lost) -> sent == null ? lost + "" : sent.contentUtf8()).join())
        .containsAnyOf("outcome_unknown", "ClosedSessionException", "ClosedStreamException");
  }

  @Test
  void aClientThatDisconnectsCausesNoErrorInTheLog() throws Exception {
    var log = (Logger) LoggerFactory.getLogger(Faults.class);
    var logged = new ListAppender<ILoggingEvent>();
    logged.start();
    log.addAppender(logged);
    try {
      try (var socket = new Socket("127.0.0.1", server.activeLocalPort())) {
        String request = "POST /stalls HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        stalls.await();
      }
      firstEnded.join();
      server.stop().join();
      assertThat(logged.list).isEmpty();
    } finally {
      log.detachAppender(logged);
    }
  }
}
