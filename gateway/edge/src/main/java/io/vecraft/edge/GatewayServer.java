package io.vecraft.edge;

import com.linecorp.armeria.common.SessionProtocol;
import com.linecorp.armeria.common.TlsProvider;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.grpc.GrpcService;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.opentelemetry.context.Context;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.edge.audit.AuditWriter;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.KeyRefresh;
import io.vecraft.edge.auth.SignedTokens;
import io.vecraft.edge.call.AccessServices;
import io.vecraft.edge.call.Archives;
import io.vecraft.edge.call.AuditRecorder;
import io.vecraft.edge.call.AuditService;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.Cluster;
import io.vecraft.edge.call.CollectionService;
import io.vecraft.edge.call.Health;
import io.vecraft.edge.call.Journals;
import io.vecraft.edge.call.MeasuredReads;
import io.vecraft.edge.call.Nodes;
import io.vecraft.edge.call.ReadPath;
import io.vecraft.edge.call.Reads;
import io.vecraft.edge.call.RequestSpans;
import io.vecraft.edge.call.Searches;
import io.vecraft.edge.call.Services;
import io.vecraft.edge.call.SessionTokens;
import io.vecraft.edge.call.TextEmbedder;
import io.vecraft.edge.call.Traffic;
import io.vecraft.edge.call.Writes;
import io.vecraft.edge.grpc.GrpcInterface;
import io.vecraft.edge.issuer.Issuers;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.limits.RateLimiter;
import io.vecraft.edge.rest.DirectPath;
import io.vecraft.edge.rest.RestErrors;
import io.vecraft.edge.rest.RestInterface;
import io.vecraft.edge.rest.RestService;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.clock.Stamp;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The edge: REST and gRPC on one port. Searches that wait for nothing run on the threads that serve
 * the connections, most of them on the {@link DirectPath}; all else runs on virtual threads.
 */
public final class GatewayServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayServer.class);
  private static final Duration CERTIFICATE_POLL = Duration.ofSeconds(1);
  private static final long QUIET_MS = 50;
  private static final long DRAIN_MS = 10_000;
  private static final int HEADER_BYTES = 32 << 10;
  private static final int LINE_BYTES = 16 << 10;

  private final Server server;
  private final ExecutorService blocking;
  private final AtomicBoolean closing;
  private final long drainMs;
  private final InFlight inFlight;
  private final AuditWriter audit;
  private final Authenticator authenticator;

  private GatewayServer(
      Server server,
      ExecutorService blocking,
      AtomicBoolean closing,
      long drainMs,
      Services services,
      AuditWriter audit) {
    this.audit = audit;
    this.inFlight = services.traffic().inFlight();
    this.authenticator = services.access().authenticator();
    this.server = server;
    this.blocking = blocking;
    this.closing = closing;
    this.drainMs = drainMs;
  }

  /**
   * Initialises the libraries of the server on another thread, which is much of the work of a
   * start. The caller waits for the end before it uses Armeria: its classes depend on each other in
   * cycles, so two threads that initialise them can deadlock.
   */
  public static CompletableFuture<Void> preload() {
    return CompletableFuture.runAsync(
        () -> {
          var unusedServer = Server.builder();
          var unusedService = GrpcService.builder();
        },
        task -> Thread.ofPlatform().name("preload").daemon().start(task));
  }

  /** Starts it; returns once the port is open. */
  public static GatewayServer start(GatewayConfig config, GatewayParts parts, List<Face> faces) {
    return start(config, parts, faces, true);
  }

  /** The same for requests that the process sends to itself, which are not logged. */
  public static GatewayServer startUnlogged(GatewayConfig config, GatewayParts parts) {
    return start(config, parts, List.of(), false);
  }

  private static GatewayServer start(
      GatewayConfig config, GatewayParts parts, List<Face> faces, boolean logged) {
    var closing = new AtomicBoolean();
    Authenticator keys = authenticator(config, parts);
    var writer =
        new AuditWriter(
            parts.audit().partition(),
            parts.catalogs()::current,
            parts.audit().settings(),
            config.limits().get(Limit.AUDIT_BUFFER_BYTES),
            System::currentTimeMillis);
    writer.register(parts.metrics());
    Services services = services(config, parts, keys, writer, closing, logged);
    ExecutorService blocking = Context.taskWrapping(Executors.newVirtualThreadPerTaskExecutor());
    var newKeys = new NewKeys(keys, new KeyRefresh(parts.catalogs(), blocking), blocking);
    RestService rest = RestInterface.build(services, blocking, closing::get);
    var errors = new RestErrors(services.calls(), rest);
    ServerBuilder builder = Server.builder();
    listen(builder, config);
    Limits limits = config.limits();
    var guard = new BrowserGuard(config.allowedHosts(), errors);
    // A request that a decorator would refuse, delay or add to has to meet it.
    var direct =
        new DirectPath(
            rest,
            parts.metrics(),
            headers ->
                !closing.get()
                    && (config.requireKeys() || guard.allows(headers))
                    && !newKeys.waits(headers));
    builder
        .childChannelPipelineCustomizer(direct::install)
        // With more threads than cores, a connection waits until the others have used up their
        // time.
        .workerGroup(Runtime.getRuntime().availableProcessors())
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
          if (closing.get()) {
            // The client gets this answer, and takes another connection for the next request.
            context.initiateConnectionShutdown();
          }
          return next.serve(context, request);
        })
        // What a request without Host is for.
        .defaultHostname("localhost")
        .service(GrpcInterface.build(services, blocking, closing::get), errors::grpcOnly)
        .serviceUnder("/", rest);
    var shared = new Face.Context(config, services, blocking, closing::get);
    faces.forEach(face -> face.addTo(builder, shared));
    if (!config.requireKeys()) {
      builder.decorator(guard);
    }
    Server server = builder.build();
    try {
      open(server, config);
    } catch (RuntimeException e) {
      keys.close();
      throw e;
    }
    writer.start();
    return new GatewayServer(server, blocking, closing, config.drainMs(), services, writer);
  }

  private static Authenticator authenticator(GatewayConfig config, GatewayParts parts) {
    // The quorum clock stands still while nothing is written, and never goes back.
    LongSupplier nowMs =
        () -> Math.max(System.currentTimeMillis(), Stamp.millis(parts.clock().latest()));
    SignedTokens signed =
        config
            .issuers()
            .<SignedTokens>map(file -> Issuers.start(file, nowMs, parts.metrics()))
            .orElse(SignedTokens.NONE);
    return new Authenticator(
        parts.catalogs()::current,
        config.adminKey(),
        config.requireKeys(),
        new Authenticator.Sources(parts.store(), signed, nowMs));
  }

  private static void open(Server server, GatewayConfig config) {
    try {
      server.start().join();
    } catch (CompletionException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof IOException
            && String.valueOf(cause.getMessage()).contains("Address already in use")) {
          throw new IllegalStateException(
              "port %d of %s is in use; choose another with --port"
                  .formatted(config.port(), config.host()),
              e);
        }
      }
      throw e;
    }
  }

  private static void listen(ServerBuilder builder, GatewayConfig config) {
    var address = new InetSocketAddress(config.host(), config.port());
    if (config.tls().isEmpty()) {
      builder.port(address, SessionProtocol.HTTP);
      return;
    }
    TlsFiles files = config.tls().get();
    builder
        .port(address, SessionProtocol.HTTPS)
        .tlsProvider(TlsProvider.ofScheduled(files::read, CERTIFICATE_POLL));
  }

  private static Services services(
      GatewayConfig config,
      GatewayParts parts,
      Authenticator keys,
      AuditWriter writer,
      AtomicBoolean closing,
      boolean logged) {
    Supplier<Catalog> catalog = parts.catalogs()::current;
    var readiness = new ArrayList<>(parts.readiness());
    readiness.add(
        new Health.Check(
            "process",
            () -> closing.get() ? Optional.of("the process is ending") : Optional.empty()));
    Limits limits = config.limits();
    var checks = new Checks(limits);
    var tokens = new SessionTokens(parts.clusterId(), parts.incarnation(), parts.ancestors());
    var inFlight = new InFlight(limits);
    QueryProcessor query = new MeasuredReads(parts.query(), parts.metrics());
    var texts =
        new TextEmbedder(
            catalog, parts.catalogs()::refresh, query, parts.embeddings(), inFlight.embeddings());
    parts
        .metrics()
        .gauge("vecraft_gateway_limit", "Limits of the edge", "limit", () -> values(limits));
    var audit = new AuditRecorder(writer, parts.audit().settings(), parts.metrics());
    var calls = new CallFactory(limits, keys, new RateLimiter(limits), tokens, audit);
    var reads = new ReadPath(query, parts.catalogs(), audit);
    return new Services(
        calls,
        new Traffic(parts.metrics(), inFlight, new RequestSpans(parts.tracing()), logged),
        checks,
        tokens,
        new Searches(reads, texts),
        new Writes(parts.writes(), texts, query, checks),
        new Reads(reads),
        new CollectionService(
            parts.collections(), query, parts.embeddings(), catalog, parts.nodes(), checks),
        new Journals(parts.lineage(), parts.collections(), catalog, keys, inFlight),
        new Cluster(parts.lineage(), parts.nodes(), parts.clock(), catalog),
        new Nodes(parts.collections(), catalog, parts.nodes(), parts.lineage()),
        new Archives(parts.archive(), parts.lineage()),
        new Health(readiness),
        parts.metrics(),
        catalog,
        new AuditService(parts.audit().partition(), writer, calls, catalog, inFlight),
        AccessServices.of(parts.collections(), parts.catalogs(), keys, audit));
  }

  private static Map<String, Double> values(Limits limits) {
    var values = new LinkedHashMap<String, Double>();
    for (Limit limit : Limit.values()) {
      values.put(limit.flag(), (double) limits.get(limit));
    }
    return values;
  }

  /** Whether a request has begun and not ended; open tails and watches do not count. */
  public boolean isBusy() {
    return inFlight.requests().taken() > inFlight.subscriptions().taken();
  }

  /** The port it listens on. */
  public int port() {
    return Objects.requireNonNull(server.activePort()).localAddress().getPort();
  }

  /**
   * Says that it will end, goes on for as long as it was told to, then takes no more requests, lets
   * those in flight end, closes the port. Idempotent.
   */
  @Override
  public void close() {
    if (!closing.getAndSet(true) && drainMs > 0) {
      try {
        Thread.sleep(drainMs);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    server.stop().join();
    blocking.shutdown();
    try {
      // Never interrupted: an interrupt would close the files that a call reads from.
      if (!blocking.awaitTermination(DRAIN_MS, TimeUnit.MILLISECONDS)) {
        LOG.warn("calls are still running after {} ms", DRAIN_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    audit.close();
    authenticator.close();
  }
}
