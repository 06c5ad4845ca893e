package io.vecraft.edge.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.List;

/**
 * Resets the streams of HTTP/2 whose client grants no window, and leaves the others of the
 * connection alone: behind a proxy they are those of other clients. Used by the event loop.
 */
final class StreamWatch extends Http2FrameListenerDecorator {
  /** Less is no progress. */
  private static final int STEP_BYTES = 16 << 10;

  private final ChannelHandlerContext context;
  private final Http2ConnectionHandler codec;
  private final Http2Connection.PropertyKey key;

  private static final class Sending {
    final Backlog backlog = new Backlog();
    long granted;
  }

  private StreamWatch(ChannelHandlerContext context, Http2ConnectionHandler codec) {
    super(codec.decoder().frameListener());
    this.context = context;
    this.codec = codec;
    this.key = codec.connection().newKey();
  }

  static StreamWatch install(ChannelHandlerContext http2) {
    var watch = new StreamWatch(http2, (Http2ConnectionHandler) http2.handler());
    watch.codec.decoder().frameListener(watch);
    return watch;
  }

  @Override
  public void onWindowUpdateRead(ChannelHandlerContext own, int id, int increment)
      throws Http2Exception {
    Http2Stream stream = codec.connection().stream(id);
    Sending sending = stream == null ? null : stream.getProperty(key);
    if (sending != null) {
      sending.granted += increment;
    }
    super.onWindowUpdateRead(own, id, increment);
  }

  /** As {@link ConnectionWatch} looks at the socket; {@code cut} is run for each reset. */
  void look(long patienceSeconds, boolean pressed, Runnable cut) {
    List<Http2Stream> stalled = new ArrayList<>();
    try {
      codec
          .connection()
          .forEachActiveStream(stream -> {
            Backlog backlog = backlog(stream);
            if (backlog.isStalled(patienceSeconds, pressed)
                || (pressed && backlog.hasLasted(patienceSeconds))) {
              stalled.add(stream);
            }
            return true;
          });
    } catch (Http2Exception e) {
      codec.onError(context, false, e);
    }
    for (Http2Stream stream : stalled) {
      cut.run();
      var unused =
          codec.resetStream(context, stream.id(), Http2Error.CANCEL.code(), context.newPromise());
      context.flush();
    }
  }

  private Backlog backlog(Http2Stream stream) {
    Sending sending = stream.getProperty(key);
    if (sending == null) {
      sending = new Sending();
      stream.setProperty(key, sending);
    }
    Http2RemoteFlowController flow = codec.encoder().flowController();
    if (flow.hasFlowControlled(stream)) {
      // What was granted and is not left has been sent.
      sending.backlog.note((sending.granted - flow.windowSize(stream)) / STEP_BYTES);
    } else {
      sending.backlog.clear();
    }
    return sending.backlog;
  }
}
