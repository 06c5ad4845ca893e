package io.vecraft.common.rpc;

import io.grpc.BindableService;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.net.Listening;
import io.vecraft.common.tls.ProcessRole;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port on which a process serves the others of its cluster. Calls run on virtual threads. It
 * takes plain connections on a loopback address alone; elsewhere mutual TLS is required. A service
 * refuses clients whose certificates name other roles than those that may call it.
 */
public final class InternalServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(InternalServer.class);
  private static final long KEEP_ALIVE_MIN_MS = 500;
  private static final long PING_MS = 10_000;
  private static final long PING_TIMEOUT_MS = 5_000;
  private static final long DRAIN_MS = 5_000;
  private static final long DRAIN_POLL_MS = 10;
  private static final int CALLS_PER_CONNECTION = 10_000;
  private static final Set<ProcessRole> ANY_ROLE = Set.of(ProcessRole.values());

  private final Server server;
  private final String inProcessName = InProcessServerBuilder.generateName();
  private final Server inProcess;
  private final Services services;
  private final ExecutorService calls;
  private final RoleCheck roles;
  private final OpenStreams streams;

  private InternalServer(
      Server server,
      Services services,
      ExecutorService calls,
      RoleCheck roles,
      OpenStreams streams,
      Tracing tracing)
      throws IOException {
    this.server = server;
    this.services = services;
    this.calls = calls;
    this.roles = roles;
    this.streams = streams;
    var builder =
        InProcessServerBuilder.forName(inProcessName)
            .intercept(streams)
            .fallbackHandlerRegistry(services);
    UnaryCalls.configure(builder, calls);
    tracing.server().forEach(builder::intercept);
    this.inProcess = builder.build().start();
  }

  /** Opens the port, to other machines with TLS alone; every role may call the services. */
  public static InternalServer start(
      HostAndPort listen, Optional<InternalTls> tls, List<? extends BindableService> services) {
    return start(listen, tls, false, Tracing.none(), service -> ANY_ROLE, services);
  }

  /**
   * Opens the port; {@link #add} brings services that can only begin when the port is open.
   *
   * @param plaintext whether plain connections are taken on any address, because the caller was
   *     told that nobody else is in the network
   * @param tracing spans of the calls that come in
   * @param callers returns the roles that may call a service, by its full name
   * @throws VecraftException {@code invalid_argument} when it would be open to other machines
   *     without TLS, {@code unavailable} when the port cannot be had
   */
  public static InternalServer start(
      HostAndPort listen,
      Optional<InternalTls> tls,
      boolean plaintext,
      Tracing tracing,
      Function<String, Set<ProcessRole>> callers,
      List<? extends BindableService> services) {
    if (tls.isEmpty() && !plaintext && !listen.isLoopback()) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          listen + " is not a loopback address: internal services need certificates there",
          "listen");
    }
    ServerCredentials credentials =
        tls.map(InternalTls::server).orElseGet(InsecureServerCredentials::create);
    ExecutorService calls = Threads.executor("internal-call");
    var registry = new Services();
    var roles = new RoleCheck(callers);
    services.forEach(service -> registry.add(methods(service, roles, calls)));
    var streams = new OpenStreams();
    var builder =
        NettyServerBuilder.forAddress(listen.toSocketAddress(), credentials)
            // The tails of a vanished client would count towards the limit for hours.
            .keepAliveTime(PING_MS, TimeUnit.MILLISECONDS)
            .keepAliveTimeout(PING_TIMEOUT_MS, TimeUnit.MILLISECONDS)
            .permitKeepAliveTime(KEEP_ALIVE_MIN_MS, TimeUnit.MILLISECONDS)
            .permitKeepAliveWithoutCalls(true)
            .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION)
            .maxInboundMessageSize(InternalChannels.MAX_MESSAGE_BYTES)
            .addTransportFilter(roles.ofConnections())
            .intercept(streams)
            .intercept(roles)
            .fallbackHandlerRegistry(registry);
    UnaryCalls.configure(builder, calls);
    tracing.server().forEach(builder::intercept);
    try {
      return new InternalServer(
          Listening.open(() -> builder.build().start()), registry, calls, roles, streams, tracing);
    } catch (IOException e) {
      calls.shutdownNow();
      throw new VecraftException(
          ErrorCode.UNAVAILABLE, "cannot listen on " + listen + ": " + e.getMessage());
    }
  }

  /** Serves one more service from now on. */
  public void add(BindableService service) {
    services.add(methods(service, roles, calls));
  }

  private static ServerServiceDefinition methods(
      BindableService service, RoleCheck roles, ExecutorService calls) {
    Set<String> nonBlocking =
        service instanceof NonBlocking quick ? quick.nonBlockingMethods() : Set.of();
    return UnaryCalls.of(roles.methods(service), nonBlocking, calls);
  }

  /** Lets calls of these services fail as unavailable while they are not served. */
  public void expect(Set<String> names) {
    services.expect(names);
  }

  /** Serves these no more, and gives their calls a while to finish. */
  public void withdraw(List<BindableService> ending, IntSupplier inFlight)
      throws InterruptedException {
    ending.forEach(
        service -> services.remove(service.bindService().getServiceDescriptor().getName()));
    Deadline end = Deadline.afterMillis(DRAIN_MS);
    while (inFlight.getAsInt() > 0 && !end.passed()) {
      Thread.sleep(DRAIN_POLL_MS);
    }
  }

  String inProcessName() {
    return inProcessName;
  }

  /** The port it listens on. */
  public int port() {
    return server.getPort();
  }

  /** Takes no more calls, ends streams, gives other calls a while to finish, closes the port. */
  @Override
  public void close() {
    server.shutdown();
    inProcess.shutdown();
    streams.endAll();
    finish(server);
    finish(inProcess);
    calls.shutdown();
  }

  private static void finish(Server ending) {
    try {
      if (!ending.awaitTermination(DRAIN_MS, TimeUnit.MILLISECONDS)) {
        ending.shutdownNow();
        if (!ending.awaitTermination(DRAIN_MS, TimeUnit.MILLISECONDS)) {
          LOG.warn("internal calls are still running");
        }
      }
    } catch (InterruptedException e) {
      ending.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
