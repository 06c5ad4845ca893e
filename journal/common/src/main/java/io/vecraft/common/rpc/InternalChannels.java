package io.vecraft.common.rpc;

import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Channels to other processes, one for each address, made when first asked for.
 *
 * <p>A connection that is dead is noticed by pings after some seconds, which is why calls have
 * short deadlines; a peer that comes back is connected to within {@value #RECONNECT_MS} ms,
 * whatever gRPC's own back-off says.
 *
 * <p>Safe for concurrent use.
 */
public final class InternalChannels implements AutoCloseable {
  /** The largest message between processes: one append at its limit, and a pull in addition. */
  public static final int MAX_MESSAGE_BYTES = 80 << 20;

  private static final Duration RECONNECT_INTERVAL = Duration.ofMillis(500);
  private static final int CONNECT_TIMEOUT_MS = 2_000;

  /** The shortest that gRPC allows. */
  private static final long PING_MS = 10_000;

  private static final long PING_TIMEOUT_MS = 2_000;
  private static final long CLOSE_MS = 2_000;

  static {
    // gRPC has a cache of names in front of the JVM's. By default it would connect to the old
    // address of a replaced Pod for up to 30 s. The gRPC of Ratis reads the same property.
    System.getProperties().putIfAbsent("networkaddress.cache.ttl", "1");
  }

  private final ChannelCredentials credentials;
  private final Optional<String> name;
  private final List<ClientInterceptor> interceptors;
  private final ExecutorService calls = Threads.executor("internal-answer");
  private final ConcurrentHashMap<HostAndPort, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final List<ManagedChannel> former = new CopyOnWriteArrayList<>();
  private final BackgroundLoop reconnecting =
      new BackgroundLoop("internal-channels", RECONNECT_INTERVAL, this::reconnect);

  /** Channels with the certificates given, plain ones without. */
  public InternalChannels(Optional<InternalTls> tls) {
    this(tls, Tracing.none());
  }

  /** The same with spans of the calls. */
  public InternalChannels(Optional<InternalTls> tls, Tracing tracing) {
    this(tls, tracing.client());
  }

  /** The same with interceptors of all calls. */
  public InternalChannels(Optional<InternalTls> tls, List<ClientInterceptor> interceptors) {
    this.interceptors = List.copyOf(interceptors);
    this.credentials = tls.map(InternalTls::client).orElseGet(InsecureChannelCredentials::create);
    this.name = tls.flatMap(InternalTls::name);
    reconnecting.start();
  }

  private void reconnect() {
    for (ManagedChannel channel : channels.values()) {
      ConnectivityState state = channel.getState(false);
      if (state == ConnectivityState.TRANSIENT_FAILURE) {
        channel.resetConnectBackoff();
      } else if (state == ConnectivityState.IDLE) {
        // A channel that has lost its connection keeps the old address until a call fails there.
        // This makes the next call look up the name, because the peer may have moved.
        channel.enterIdle();
      }
    }
  }

  /** The channel to an address that all share. */
  public Channel to(HostAndPort address) {
    return channels.computeIfAbsent(address, this::open);
  }

  /**
   * Sends the calls of an address to a server of this process, without a connection. They still run
   * on its threads, so an interrupt of a caller closes no file of a service.
   */
  public void keepInProcess(HostAndPort address, InternalServer server) {
    ManagedChannel before =
        channels.put(
            address,
            InProcessChannelBuilder.forName(server.inProcessName())
                .intercept(interceptors)
                .executor(calls)
                .build());
    // Whoever has the former channel keeps using it.
    if (before != null) {
      former.add(before);
    }
  }

  private ManagedChannel open(HostAndPort address) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(address.host(), address.port(), credentials);
    name.ifPresent(builder::overrideAuthority);
    return builder
        .intercept(interceptors)
        .executor(calls)
        .keepAliveTime(PING_MS, TimeUnit.MILLISECONDS)
        .keepAliveTimeout(PING_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .keepAliveWithoutCalls(true)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
        .maxInboundMessageSize(MAX_MESSAGE_BYTES)
        .build();
  }

  /** Closes the channels to all other addresses; calls on them fail. */
  public void retain(Set<HostAndPort> addresses) {
    channels
        .entrySet()
        .removeIf(entry -> {
          if (addresses.contains(entry.getKey())) {
            return false;
          }
          entry.getValue().shutdownNow();
          return true;
        });
  }

  /** Ends all calls. */
  @Override
  public void close() {
    reconnecting.interrupt(Duration.ZERO);
    channels.values().forEach(ManagedChannel::shutdownNow);
    former.forEach(ManagedChannel::shutdownNow);
    try {
      for (ManagedChannel channel : channels.values()) {
        channel.awaitTermination(CLOSE_MS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    calls.shutdown();
  }
}
