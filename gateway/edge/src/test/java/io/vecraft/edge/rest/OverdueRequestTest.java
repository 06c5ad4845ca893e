package io.vecraft.edge.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.server.Server;
import io.vecraft.common.rpc.Tracing;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.call.CallFactory;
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
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A handler that does not return costs its client an answer, and nobody else anything. */
class OverdueRequestTest {
  private final CountDownLatch stalls = new CountDownLatch(1);
  private final CountDownLatch release = new CountDownLatch(1);
  private final Limits limits = Limits.defaults().with(Limit.IN_FLIGHT_REQUESTS, 1);
  private final InFlight inFlight = new InFlight(limits);
  private final Metrics metrics = new Metrics();
  private final ExecutorService blocking = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpClient client = HttpClient.newHttpClient();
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
                route(
                    Endpoint.GET_CLUSTER,
                    "/stalls",
                    () -> {
                      stalls.countDown();
                      release.await();
                    }),
                route(Endpoint.GET_CLUSTER, "/answers", () -> {}),
                route(Endpoint.HEALTH, "/healthz", () -> {})),
            calls,
            new Traffic(metrics, inFlight, new RequestSpans(Tracing.none())),
            limits,
            blocking);
    server =
        Server.builder()
            .http(0)
            .errorHandler(new RestErrors(calls, rest))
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

  private static Route route(Endpoint endpoint, String path, Work work) {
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
    return Route.of(HttpMethod.GET, path, endpoint, handler);
  }

  private HttpRequest get(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.activeLocalPort() + path))
        .header("X-Timeout-Ms", "200")
        .timeout(Duration.ofSeconds(30))
        .build();
  }

  private int status(String path) throws Exception {
    return client.send(get(path), HttpResponse.BodyHandlers.ofString()).statusCode();
  }

  @Test
  void aStalledHandlerGivesItsPlaceBackOnceAndHealthNeedsNone() throws Exception {
    var stalled = client.sendAsync(get("/stalls"), HttpResponse.BodyHandlers.ofString());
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
}
