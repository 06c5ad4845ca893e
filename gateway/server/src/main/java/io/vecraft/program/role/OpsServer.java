package io.vecraft.program.role;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.SessionProtocol;
import com.linecorp.armeria.server.Server;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.edge.ServerThreads;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.metrics.Metrics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Health and metrics of a process of a cluster: {@code /healthz} answers while the process lives,
 * {@code /readyz} says what keeps it or one {@code ?role=} from its work, {@code /metrics} is for
 * Prometheus. It tells nothing that needs a key.
 */
final class OpsServer implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int CONNECTIONS = 100;
  private static final int THREADS = 2;

  private final Server server;

  private OpsServer(Server server) {
    this.server = server;
  }

  /**
   * @param pages what more the process tells as JSON, by path; they may be added later
   */
  static OpsServer start(
      HostAndPort listen,
      Readiness readiness,
      Metrics metrics,
      Map<String, Supplier<String>> pages) {
    var builder =
        Server.builder()
            .port(listen.toSocketAddress(), SessionProtocol.HTTP)
            .maxNumConnections(CONNECTIONS)
            .gracefulShutdownTimeout(Duration.ZERO, Duration.ZERO)
            .disableServerHeader()
            .service("/healthz", (context, request) -> HttpResponse.of("ok\n"))
            .service(
                "/readyz",
                (context, request) ->
                    HttpResponse.of(
                        () -> ready(readiness, context.queryParam("role")),
                        context.blockingTaskExecutor()))
            .service(
                "/metrics",
                (context, request) -> {
                  String accept = request.headers().get(HttpHeaderNames.ACCEPT, "");
                  return HttpResponse.of(
                      () -> metrics(metrics, accept), context.blockingTaskExecutor());
                })
            .serviceUnder(
                "/",
                (context, request) ->
                    Optional.ofNullable(pages.get(context.path()))
                        .map(page ->
                            HttpResponse.of(HttpStatus.OK, MediaType.JSON_UTF_8, page.get()))
                        .orElseGet(() -> HttpResponse.of(HttpStatus.NOT_FOUND)));
    ServerThreads.addTo(builder, THREADS);
    Server server = builder.build();
    server.start().join();
    return new OpsServer(server);
  }

  private static HttpResponse ready(Readiness readiness, @Nullable String role) {
    return role == null
        ? ready(readiness.ofProcess())
        : readiness
            .ofRole(role)
            .map(OpsServer::ready)
            .orElseGet(() ->
                HttpResponse.of(
                    HttpStatus.NOT_FOUND,
                    MediaType.PLAIN_TEXT_UTF_8,
                    "the process does not have this role\n"));
  }

  private static HttpResponse ready(List<Health.Failure> failures) {
    ObjectNode answer = JSON.createObjectNode().put("ready", failures.isEmpty());
    ObjectNode problems = answer.putObject("problems");
    failures.forEach(f -> problems.put(f.name(), f.problem()));
    return HttpResponse.of(
        failures.isEmpty() ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE,
        MediaType.JSON_UTF_8,
        answer.toString());
  }

  private static HttpResponse metrics(Metrics metrics, String accept) {
    String type = Metrics.contentType(accept);
    return HttpResponse.of(
        HttpStatus.OK, MediaType.parse(type), HttpData.ofUtf8(metrics.text(type)));
  }

  int port() {
    return Objects.requireNonNull(server.activePort()).localAddress().getPort();
  }

  @Override
  public void close() {
    server.stop().join();
  }
}
