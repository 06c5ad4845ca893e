package io.vecraft.edge;

import com.linecorp.armeria.common.SessionProtocol;
import com.linecorp.armeria.common.TlsProvider;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.rest.DirectPath;
import io.vecraft.edge.rest.RestErrors;
import io.vecraft.edge.transport.BodyReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/** The ports of a gateway: its own, and those of its faces. All share the threads of the first. */
final class Listeners implements AutoCloseable {
  /** How long calls in flight are waited for. */
  static final long DRAIN_MS = 10_000;

  private static final Duration CERTIFICATE_POLL = Duration.ofSeconds(1);
  private static final long QUIET_MS = 50;
  private static final int HEADER_BYTES = 32 << 10;
  private static final int LINE_BYTES = 16 << 10;

  private final Face.Context shared;
  private final GatewayConfig config;
  private final BooleanSupplier closing;
  private final NewKeys newKeys;
  private final GrpcStart grpc;
  private final Runnable answeredDirectly;
  private final List<Server> servers = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>();

  Listeners(Face.Context shared, NewKeys newKeys, GrpcStart grpc) {
    this.shared = shared;
    this.config = shared.config();
    this.closing = shared.closing();
    this.newKeys = newKeys;
    this.grpc = grpc;
    this.answeredDirectly = DirectPath.counter(shared.services().metrics());
  }

  /** Opens all ports, or none. */
  void open(Face.Separate own, List<Face> faces) {
    try {
      for (Face face : faces) {
        face.separate(shared)
            .ifPresent(api -> api.ports().forEach(port -> open(api, port, List.of())));
      }
      // It comes last, because its /readyz must mean that all ports answer.
      open(own, config.port(), faces);
      ports.addFirst(ports.removeLast());
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private void open(Face.Separate api, int port, List<Face> faces) {
    ServerBuilder builder = Server.builder();
    listen(builder, port);
    if (servers.isEmpty()) {
      // With more threads than cores, a connection waits until the others have used up their time.
      ServerThreads.addTo(builder, Runtime.getRuntime().availableProcessors());
    } else {
      builder.workerGroup(servers.getFirst().config().workerGroup(), false);
    }
    serve(builder, api, faces);
    Server server = builder.build();
    start(server, port, api.flag());
    servers.add(server);
    ports.add(Objects.requireNonNull(server.activePort()).localAddress().getPort());
  }

  private void listen(ServerBuilder builder, int port) {
    var address = new InetSocketAddress(config.host(), port);
    if (config.tls().isEmpty()) {
      builder.port(address, SessionProtocol.HTTP);
      return;
    }
    TlsFiles files = config.tls().get();
    builder
        .port(address, SessionProtocol.HTTPS)
        .childChannelPipelineCustomizer(pipeline -> pipeline.addFirst(new PlainTextRefusal()))
        .tlsProvider(TlsProvider.ofScheduled(files::read, CERTIFICATE_POLL));
  }

  private void serve(ServerBuilder builder, Face.Separate api, List<Face> faces) {
    Limits limits = config.limits();
    BodyReader.setWindows(builder);
    var errors = new RestErrors(shared.services().common().calls(), api.rest());
    var guard = new BrowserGuard(config.allowedHosts(), config.origins(), errors);
    var age = new ConnectionAge(limits.get(Limit.CONNECTION_AGE_MS));
    // A request that a decorator would refuse, delay or add to has to meet it.
    var direct =
        new DirectPath(
            api.rest(),
            answeredDirectly,
            headers ->
                !closing.getAsBoolean()
                    && (config.requireKeys() || guard.allows(headers))
                    && !config.origins().concerns(headers)
                    && !newKeys.waits(headers));
    builder
        .childChannelPipelineCustomizer(pipeline -> {
          age.begin(pipeline.channel());
          direct.install(pipeline);
        })
        .maxRequestLength(limits.get(Limit.BODY_BYTES))
        .maxNumConnections(limits.getInt(Limit.CONNECTIONS))
        .idleTimeoutMillis(direct.idleTimeoutMs())
        .http1MaxHeaderSize(HEADER_BYTES)
        .http1MaxInitialLineLength(LINE_BYTES)
        .http2MaxHeaderListSize(HEADER_BYTES)
        .http2MaxStreamsPerConnection(limits.get(Limit.IN_FLIGHT_REQUESTS))
        .requestTimeoutMillis(limits.get(Limit.TIMEOUT_MS))
        .gracefulShutdownTimeoutMillis(QUIET_MS, DRAIN_MS)
        // Nothing reads it. In the global one, a second server would cause a warning.
        .meterRegistry(new CompositeMeterRegistry())
        .verboseResponses(false)
        .disableServerHeader()
        // The error handler answers every failure, and the request log has those that matter.
        .unloggedExceptionsReportIntervalMillis(0)
        .errorHandler(errors)
        .decorator(newKeys)
        .decorator((next, context, request) -> {
          if (closing.getAsBoolean() || age.endsWith(context)) {
            // The client gets this answer, and takes another connection for the next request.
            context.initiateConnectionShutdown();
          }
          return next.serve(context, request);
        })
        // What a request without Host is for.
        .defaultHostname("localhost")
        .serviceUnder("/", new PortService(api, errors, direct, grpc));
    faces.forEach(face -> face.addTo(builder, shared));
    config.origins().addTo(builder);
    if (!config.requireKeys()) {
      builder.decorator(guard);
    }
  }

  private void start(Server server, int port, String flag) {
    try {
      server.start().join();
    } catch (CompletionException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof IOException
            && String.valueOf(cause.getMessage()).contains("Address already in use")) {
          throw new IllegalStateException(
              "port %d of %s is in use; choose another with %s"
                  .formatted(port, config.host(), flag),
              e);
        }
      }
      throw e;
    }
  }

  /** The gateway's own first. */
  List<Integer> ports() {
    return List.copyOf(ports);
  }

  /** Lets the calls in flight end. The first server owns the threads, so it stops last. */
  @Override
  public void close() {
    servers.stream().skip(1).map(Server::stop).toList().forEach(stopped -> stopped.join());
    servers.stream().findFirst().ifPresent(first -> first.stop().join());
  }
}
