package io.vecraft.edge.transport;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.AttributeKey;
import io.vecraft.common.Threads;
import io.vecraft.common.load.Claim;
import io.vecraft.edge.limits.InFlight;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Ends the claims of one connection: when an answer's last byte is sent, or the client has gone.
 * While any is open, it looks once a second for answers that the client does not take.
 *
 * <p>A stalled client is cut off after {@link InFlight#stallSeconds}. While other requests lack
 * memory, a few seconds suffice, and one that reads for that long is cut off too. Used by the
 * connection's event loop.
 */
public final class ConnectionWatch {
  private static final AttributeKey<ConnectionWatch> KEY =
      AttributeKey.valueOf(ConnectionWatch.class, "watch");
  private static final long LOOK_MS = 1_000;

  private final Channel channel;
  private final InFlight inFlight;
  private final Set<Claim> open = Collections.newSetFromMap(new IdentityHashMap<>(2));
  private final Backlog socket = new Backlog();
  private @Nullable StreamWatch streams;
  private boolean looking;

  private ConnectionWatch(Channel channel, InFlight inFlight) {
    this.channel = channel;
    this.inFlight = inFlight;
  }

  public static ConnectionWatch of(Channel channel, InFlight inFlight) {
    ConnectionWatch known = channel.attr(KEY).get();
    if (known != null) {
      return known;
    }
    var watch = new ConnectionWatch(channel, inFlight);
    channel.attr(KEY).set(watch);
    // Armeria reports a closed connection of HTTP/1 to its requests only after a second.
    var unused = channel.closeFuture().addListener(_ -> watch.endAll());
    return watch;
  }

  /** Watches a request that Armeria carries. */
  public static void carry(ServiceRequestContext context, Claim claim, InFlight inFlight) {
    ConnectionWatch watch = of(Objects.requireNonNull(context.log().partial().channel()), inFlight);
    watch.begin(claim);
    Threads.whenDone(context.log().whenComplete(), (_, _) -> watch.end(claim));
  }

  public void begin(Claim claim) {
    open.add(claim);
    lookLater();
  }

  /** May be called by any thread. */
  public void end(Claim claim) {
    claim.end();
    if (channel.eventLoop().inEventLoop()) {
      open.remove(claim);
    } else {
      channel.eventLoop().execute(() -> open.remove(claim));
    }
  }

  private void endAll() {
    open.forEach(Claim::end);
    open.clear();
  }

  private void lookLater() {
    if (!looking) {
      looking = true;
      Threads.after(LOOK_MS, channel.eventLoop(), this::look);
    }
  }

  private void look() {
    looking = false;
    ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
    if (open.isEmpty() || outbound == null) {
      socket.clear();
      return;
    }
    lookLater();
    if (outbound.current() == null) {
      socket.clear();
    } else {
      socket.note(31L * System.identityHashCode(outbound.current()) + outbound.currentProgress());
    }
    long patience = inFlight.stallSeconds();
    boolean pressed = inFlight.admission().memory().isShort();
    ChannelHandlerContext http2 = channel.pipeline().context(Http2ConnectionHandler.class);
    // A busy connection of HTTP/2 may always have a backlog, so its streams are timed instead.
    if (socket.isStalled(patience, pressed)
        || (http2 == null && pressed && socket.hasLasted(patience))) {
      cutOff();
    } else if (http2 != null) {
      if (streams == null) {
        streams = StreamWatch.install(http2);
      }
      streams.look(patience, pressed, inFlight::countStall);
    }
  }

  /** A graceful close would wait for the client, and leave the bytes in the kernel. */
  private void cutOff() {
    inFlight.countStall();
    channel.config().setOption(ChannelOption.SO_LINGER, 0);
    var unused = channel.pipeline().firstContext().close();
  }
}
