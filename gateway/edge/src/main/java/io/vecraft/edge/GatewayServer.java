package io.vecraft.edge;

import com.linecorp.armeria.server.Server;
import io.opentelemetry.context.Context;
import io.vecraft.common.Threads;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.edge.admin.Archives;
import io.vecraft.edge.admin.Cluster;
import io.vecraft.edge.admin.CollectionService;
import io.vecraft.edge.admin.EmbeddingChanges;
import io.vecraft.edge.admin.ErasureService;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.admin.Nodes;
import io.vecraft.edge.admin.Requests;
import io.vecraft.edge.audit.AuditWriter;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.KeyFile;
import io.vecraft.edge.auth.KeyRefresh;
import io.vecraft.edge.auth.SignedTokens;
import io.vecraft.edge.call.AuditRecorder;
import io.vecraft.edge.call.BatchLimits;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.RequestSpans;
import io.vecraft.edge.call.RunningRequests;
import io.vecraft.edge.call.SessionTokens;
import io.vecraft.edge.call.Traffic;
import io.vecraft.edge.grpc.GrpcInterface;
import io.vecraft.edge.health.HealthReports;
import io.vecraft.edge.identity.AccessServices;
import io.vecraft.edge.identity.TenantGrants;
import io.vecraft.edge.issuer.Issuers;
import io.vecraft.edge.limits.Gate;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.limits.RateLimiter;
import io.vecraft.edge.lineage.AuditService;
import io.vecraft.edge.lineage.Journals;
import io.vecraft.edge.read.MeasuredReads;
import io.vecraft.edge.read.ReadPath;
import io.vecraft.edge.read.Reads;
import io.vecraft.edge.rest.DirectPath;
import io.vecraft.edge.rest.RestInterface;
import io.vecraft.edge.rest.RestService;
import io.vecraft.edge.search.Searches;
import io.vecraft.edge.service.AdminServices;
import io.vecraft.edge.service.CallServices;
import io.vecraft.edge.service.LineageServices;
import io.vecraft.edge.service.RecordServices;
import io.vecraft.edge.service.Services;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.edge.write.Writes;
import io.vecraft.inference.embedding.EmbeddingProviders;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.store.ClusterRegistry;
import io.vecraft.journal.clock.Stamp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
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

  private final Listeners listeners;
  private final ExecutorService blocking;
  private final AtomicBoolean closing;
  private final long drainMs;
  private final InFlight inFlight;
  private final Requests running;
  private final AuditWriter audit;
  private final Authenticator authenticator;
  private final EmbeddingProviders providers;

  private GatewayServer(
      Listeners listeners,
      ExecutorService blocking,
      AtomicBoolean closing,
      long drainMs,
      Services services,
      AuditWriter audit,
      EmbeddingProviders providers) {
    this.providers = providers;
    this.audit = audit;
    this.running = services.admin().requests();
    this.inFlight = services.common().traffic().inFlight();
    this.authenticator = services.access().authenticator();
    this.listeners = listeners;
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
        },
        task -> Threads.startOnPlatform("preload", task));
  }

  /** Starts it; returns once the port is open. */
  public static GatewayServer start(
      GatewayConfig config, GatewayParts parts, List<Face> faces, GrpcStart grpc) {
    Supplier<Optional<String>> adminKey =
        config.adminKey().<Supplier<Optional<String>>>map(KeyFile::new).orElse(Optional::empty);
    return start(config, parts, faces, grpc, authenticator(config, parts, adminKey), true);
  }

  /**
   * Starts a gateway for requests that the process sends to itself, which are not logged.
   *
   * @param adminKey replaces the key file of the settings, so that it never reaches a disk
   */
  public static GatewayServer startUnlogged(
      GatewayConfig config, GatewayParts parts, String adminKey) {
    Authenticator keys = authenticator(config, parts, () -> Optional.of(adminKey));
    return start(config, parts, List.of(), GrpcStart.AT_FIRST_CALL, keys, false);
  }

  private static GatewayServer start(
      GatewayConfig config,
      GatewayParts parts,
      List<Face> faces,
      GrpcStart grpc,
      Authenticator keys,
      boolean logged) {
    var closing = new AtomicBoolean();
    var writer =
        new AuditWriter(
            parts.audit().partition(),
            parts.catalogs()::current,
            parts.audit().settings(),
            config.limits().get(Limit.AUDIT_BUFFER_BYTES),
            System::currentTimeMillis);
    writer.register(parts.metrics());
    Services services = services(config, parts, keys, writer, closing, logged);
    ExecutorService blocking = Context.taskWrapping(Threads.executor("request"));
    var newKeys =
        new NewKeys(keys, new KeyRefresh(parts.catalogs(), blocking), parts.lineage(), blocking);
    RestService rest = RestInterface.build(services, blocking, closing::get);
    var own =
        new Face.Separate(
            List.of(config.port()),
            "--port",
            rest,
            () -> GrpcInterface.build(services, blocking, closing::get));
    var listeners =
        new Listeners(new Face.Context(config, services, blocking, closing::get), newKeys, grpc);
    try {
      listeners.open(own, faces);
    } catch (RuntimeException e) {
      services.admin().requests().close();
      keys.close();
      throw e;
    }
    writer.start();
    return new GatewayServer(
        listeners, blocking, closing, config.drainMs(), services, writer, parts.embeddings());
  }

  private static Authenticator authenticator(
      GatewayConfig config, GatewayParts parts, Supplier<Optional<String>> adminKey) {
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
        adminKey,
        config.requireKeys(),
        new Authenticator.Sources(parts.store(), signed, nowMs));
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
    var inFlight = new InFlight(limits, parts.idleness(), parts.admission());
    QueryProcessor query = new MeasuredReads(parts.query(), parts.metrics());
    var texts =
        new TextEmbedder(
            catalog, parts.catalogs()::refresh, query, parts.embeddings(), inFlight.embeddings());
    parts
        .metrics()
        .gauge("vecraft_gateway_limit", "Limits of the edge", "limit", () -> values(limits));
    var audit = new AuditRecorder(writer, parts.audit().settings(), parts.metrics());
    var calls = new CallFactory(limits, keys, new RateLimiter(limits), tokens, audit);
    var reads =
        new ReadPath(
            query, parts.catalogs(), audit, parts.embeddings().rerankers(), inFlight.embeddings());
    var running = new RunningRequests(parts.name().orElse(RunningRequests.STANDALONE));
    var admin =
        new AdminServices(
            new CollectionService(
                parts.collections(),
                query,
                parts.embeddings(),
                new EmbeddingChanges(
                    parts.embeddings(),
                    parts.catalogs(),
                    parts.collections(),
                    parts.store(),
                    limits),
                catalog,
                parts.nodes(),
                checks),
            new Cluster(
                parts.lineage(),
                parts.nodes(),
                parts.clock(),
                catalog,
                new HealthReports(parts.health(), parts.metrics())),
            new Nodes(
                parts.collections(),
                catalog,
                parts.nodes(),
                parts.lineage(),
                parts.store().map(ClusterRegistry::new)),
            new Archives(parts.archive(), parts.lineage()),
            new ErasureService(
                parts.eraser(),
                parts.archive(),
                audit,
                new TenantGrants(catalog, keys),
                !parts.ancestors().isEmpty()),
            new Requests(
                running,
                keys,
                audit,
                parts.idleness(),
                parts.store().filter(_ -> parts.name().isPresent())));
    var traffic =
        new Traffic(parts.metrics(), inFlight, new RequestSpans(parts.tracing()), running, logged);
    return new Services(
        new CallServices(calls, traffic, checks, tokens),
        new RecordServices(
            new Searches(reads, texts),
            new Reads(reads),
            new Writes(parts.writes(), texts, query, checks),
            new BatchLimits(calls, checks)),
        admin,
        new LineageServices(
            new Journals(parts.lineage(), parts.collections(), catalog, keys, inFlight),
            new AuditService(parts.audit().partition(), writer, calls, catalog, inFlight)),
        AccessServices.of(parts.collections(), parts.catalogs(), keys, audit),
        new Health(readiness),
        parts.metrics(),
        catalog);
  }

  private static Map<String, Double> values(Limits limits) {
    var values = new LinkedHashMap<String, Double>();
    for (Limit limit : Limit.values()) {
      values.put(limit.flag(), (double) limits.get(limit));
    }
    return values;
  }

  /**
   * Whether a request was in flight since the last call. Tails, watches and past polls do not
   * count.
   */
  public boolean wasBusy() {
    Gate requests = inFlight.requests();
    return requests.takeUsed() || requests.taken() > inFlight.subscriptions().taken();
  }

  /** The port it listens on. */
  public int port() {
    return listeners.ports().getFirst();
  }

  /** The ports of the faces that have their own, in their order. */
  public List<Integer> furtherPorts() {
    return listeners.ports().stream().skip(1).toList();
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
    listeners.close();
    blocking.shutdown();
    try {
      // Never interrupted: an interrupt would close the files that a call reads from.
      if (!blocking.awaitTermination(Listeners.DRAIN_MS, TimeUnit.MILLISECONDS)) {
        LOG.warn("calls are still running after {} ms", Listeners.DRAIN_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    running.close();
    audit.close();
    authenticator.close();
    providers.close();
  }
}
