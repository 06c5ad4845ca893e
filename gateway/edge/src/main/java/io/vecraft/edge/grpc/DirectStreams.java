package io.vecraft.edge.grpc;

import com.linecorp.armeria.common.RequestHeaders;
import io.grpc.ServerMethodDefinition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.vecraft.common.Threads;
import io.vecraft.edge.rest.DirectPath;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The {@link DirectPath} of gRPC: takes the frames of short searches out of one HTTP/2 connection,
 * after Netty has decoded them and before Armeria sees them. Armeria gets all others unchanged.
 *
 * <p>The frames of a search are held only for a moment, so waiting for a slow client, with its
 * limits and timeouts, is Armeria's work. Their bytes count against the windows of flow control
 * meanwhile. Used by the connection's event loop.
 */
final class DirectStreams extends Http2FrameListenerDecorator {
  private static final String NAME = "direct-streams";

  /** Clients often send the end of a request with a separate write. */
  private static final long HELD_MS = 10;

  private final Http2ConnectionHandler codec;
  private final DirectPath path;
  private final Map<String, ServerMethodDefinition<?, ?>> methods;
  private final InetSocketAddress client;
  private final Map<Integer, Held> held = new LinkedHashMap<>();
  private long passedNanos = System.nanoTime();
  private boolean waiting;

  private record Held(
      ServerMethodDefinition<?, ?> method, Http2Headers headers, ByteBuf body, long nanos) {}

  private DirectStreams(
      Http2ConnectionHandler codec,
      DirectPath path,
      Map<String, ServerMethodDefinition<?, ?>> methods,
      InetSocketAddress client) {
    super(codec.decoder().frameListener());
    this.codec = codec;
    this.path = path;
    this.methods = methods;
    this.client = client;
  }

  /**
   * Adds the path to a connection of HTTP/2 that does not have it yet.
   *
   * @param methods by their paths
   */
  static void install(
      @Nullable Channel channel,
      DirectPath path,
      Map<String, ServerMethodDefinition<?, ?>> methods) {
    if (channel == null || channel.pipeline().get(NAME) != null) {
      return;
    }
    ChannelHandlerContext context = channel.pipeline().context(Http2ConnectionHandler.class);
    if (context == null || !(channel.remoteAddress() instanceof InetSocketAddress client)) {
      return;
    }
    var codec = (Http2ConnectionHandler) context.handler();
    var streams = new DirectStreams(codec, path, methods, client);
    codec.decoder().frameListener(streams);
    var endOfRead =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelReadComplete(ChannelHandlerContext own) {
            streams.endOfRead(context);
            own.fireChannelReadComplete();
          }
        };
    channel.pipeline().addAfter(context.name(), NAME, endOfRead);
  }

  /** Netty reports all headers to this method. Armeria ignores their priority and padding. */
  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int stream,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean last)
      throws Http2Exception {
    pass(context, stream, held.remove(stream), false);
    CharSequence target = headers.path();
    ServerMethodDefinition<?, ?> method = target == null ? null : methods.get(target.toString());
    if (method != null && !last && System.nanoTime() - passedNanos < path.unseenNanos()) {
      held.put(stream, new Held(method, headers, Unpooled.buffer(0), System.nanoTime()));
    } else {
      passedNanos = System.nanoTime();
      super.onHeadersRead(context, stream, headers, dependency, weight, exclusive, padding, last);
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean last)
      throws Http2Exception {
    Held call = held.remove(stream);
    if (call == null || !path.takes(call.body.readableBytes() + data.readableBytes())) {
      pass(context, stream, call, false);
      return super.onDataRead(context, stream, data, padding, last);
    }
    call.body.writeBytes(data, data.readerIndex(), data.readableBytes());
    if (!last) {
      held.put(stream, call);
    } else if (answer(context, stream, call)) {
      return call.body.readableBytes() + padding;
    } else {
      pass(context, stream, call, true);
    }
    return padding;
  }

  @Override
  public void onRstStreamRead(ChannelHandlerContext context, int stream, long error)
      throws Http2Exception {
    pass(context, stream, held.remove(stream), false);
    super.onRstStreamRead(context, stream, error);
  }

  /** Netty flushes the answer at the end of the read, with those of the other streams. */
  private boolean answer(ChannelHandlerContext context, int stream, Held call)
      throws Http2Exception {
    RequestHeaders headers = DirectCall.ordinary(call.headers);
    if (headers == null || !path.isUndecorated(headers)) {
      return false;
    }
    var direct = new DirectCall<>(call.method, headers, client.getAddress());
    if (!direct.run(call.body, stream)) {
      return false;
    }
    path.count();
    direct.write(codec.encoder(), context, stream, path);
    return true;
  }

  private void endOfRead(ChannelHandlerContext context) {
    if (!held.isEmpty() && !waiting) {
      waiting = true;
      Threads.after(HELD_MS, context.executor(), () -> passSlow(context));
    }
  }

  private void passSlow(ChannelHandlerContext context) {
    waiting = false;
    long now = System.nanoTime();
    for (var entry : new LinkedHashMap<>(held).entrySet()) {
      try {
        if (TimeUnit.NANOSECONDS.toMillis(now - entry.getValue().nanos) >= HELD_MS) {
          pass(context, entry.getKey(), held.remove(entry.getKey()), false);
        }
      } catch (Http2Exception e) {
        codec.onError(context, false, e);
      }
    }
    // This also starts the timer again for the streams that are still held.
    context.fireChannelReadComplete();
    context.channel().flush();
  }

  /** Gives Armeria what was held of a stream, if anything, unless Netty has reset it. */
  private void pass(ChannelHandlerContext context, int stream, @Nullable Held call, boolean last)
      throws Http2Exception {
    if (call == null || codec.connection().stream(stream) == null) {
      return;
    }
    passedNanos = System.nanoTime();
    listener.onHeadersRead(context, stream, call.headers, 0, false);
    Http2Stream open = codec.connection().stream(stream);
    if (open != null && (last || call.body.isReadable())) {
      int consumed = listener.onDataRead(context, stream, call.body, 0, last);
      codec.decoder().flowController().consumeBytes(open, consumed);
    }
  }
}
