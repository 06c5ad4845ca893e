package io.vecraft.edge.rest;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.vecraft.common.Threads;
import io.vecraft.common.load.Claim;
import io.vecraft.edge.transport.ConnectionWatch;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of one connection into requests, and takes those of the {@link DirectPath} out.
 * Armeria gets all others unchanged. At the first head that is not ordinary, where the next request
 * begins is unknown, and this handler leaves the connection.
 *
 * <p>It holds bytes only until the socket has no more, or for a moment if only the body is missing.
 * So waiting for a slow client, with its limits and timeouts, is Armeria's work. Used by the
 * connection's event loop.
 */
final class DirectConnection extends ChannelInboundHandlerAdapter {
  /** Tried first, so that no large part of a body is copied with a head. */
  private static final int HEAD_BYTES_USUAL = 2 << 10;

  /** Enough for the longest signed token. */
  private static final int HEAD_BYTES_MAX = 10 << 10;

  /** Many clients, such as those of Python, send the head and the body one after the other. */
  private static final long BODY_WAIT_MS = 50;

  private final DirectPath path;
  private final HeadReader head = new HeadReader();
  private final Responses responses = new Responses();

  /** The beginning of a request whose rest may come with the next read. */
  private @Nullable ByteBuf held;

  /** Bytes that are still to come of a request on the general path. */
  private long passing;

  private long passedNanos = System.nanoTime();
  private @Nullable ChannelFuture written;
  private String target = "";
  private Router.@Nullable Match route;

  private boolean awaitsBody;
  private boolean isTimed;

  /** Those that were answered or passed on. */
  private long requests;

  DirectConnection(DirectPath path) {
    this.path = path;
  }

  /**
   * Counts the requests on the general path whose response is not written yet. It also sends a head
   * together with its body, which Armeria offers only once the head is written.
   */
  private static final class Responses extends ChannelOutboundHandlerAdapter {
    private boolean installed;
    private int pending;
    private boolean onlyHead;

    /** Called for a request before Armeria sees it. */
    void expect(ChannelPipeline pipeline) {
      if (!installed) {
        installed = true;
        // Not earlier: with TLS, the handlers of HTTP are added after the handshake.
        pipeline.addBefore(pipeline.lastContext().name(), null, this);
      }
      pending++;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      if (message instanceof LastHttpContent) {
        pending--;
      }
      onlyHead =
          message instanceof HttpResponse head
              && !(message instanceof LastHttpContent)
              && head.headers().contains(HttpHeaderNames.CONTENT_LENGTH);
      if (onlyHead) {
        var unused = context.write(message);
        promise.trySuccess();
      } else {
        var unused = context.write(message, promise);
      }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
      if (!onlyHead) {
        context.flush();
      }
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    ByteBuf before = held;
    held = null;
    if (before != null) {
      bytes = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), before, bytes);
    }
    split(context, bytes, true);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (held != null && awaitsBody) {
      passOnLater(context);
      context.fireChannelReadComplete();
    } else {
      passOn(context);
    }
  }

  private void passOn(ChannelHandlerContext context) {
    ByteBuf bytes = held;
    if (bytes != null) {
      held = null;
      split(context, bytes, false);
    }
    context.fireChannelReadComplete();
  }

  /** Leaves a request to Armeria if its body is late. One timer serves many requests. */
  private void passOnLater(ChannelHandlerContext context) {
    if (isTimed) {
      return;
    }
    isTimed = true;
    long waiting = requests;
    Threads.after(
        BODY_WAIT_MS,
        context.executor(),
        () -> {
          isTimed = false;
          if (held != null && requests == waiting) {
            passOn(context);
          } else if (held != null) {
            passOnLater(context);
          }
        });
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (held != null) {
      held.release();
      held = null;
    }
  }

  /**
   * Answers, passes on or holds all of the bytes, and releases them.
   *
   * @param more whether the socket may have more bytes now
   */
  private void split(ChannelHandlerContext context, ByteBuf bytes, boolean more) {
    try {
      while (bytes.isReadable()) {
        if (passing > 0) {
          int length = (int) Math.min(passing, bytes.readableBytes());
          passing -= length;
          context.fireChannelRead(bytes.readRetainedSlice(length));
        } else if (!next(context, bytes, more)) {
          return;
        }
      }
    } finally {
      bytes.release();
    }
  }

  /** Decides about the request at the beginning of the bytes; false if all of them are taken. */
  private boolean next(ChannelHandlerContext context, ByteBuf bytes, boolean more) {
    awaitsBody = false;
    int headBytes = readHead(bytes, HEAD_BYTES_USUAL);
    if (headBytes < 0 && bytes.readableBytes() > HEAD_BYTES_USUAL) {
      headBytes = readHead(bytes, HEAD_BYTES_MAX);
    }
    if (headBytes < 0) {
      if (more && bytes.readableBytes() < HEAD_BYTES_MAX) {
        held = bytes.retain();
      } else {
        leave(context, bytes);
      }
      return false;
    }
    long length = headBytes + head.bodyBytes();
    Router.Match match = isFree() && path.takes(head.bodyBytes()) ? route() : null;
    if (match != null && length > bytes.readableBytes() && more) {
      held = bytes.retain();
      awaitsBody = true;
      return false;
    }
    requests++;
    if (match != null && length <= bytes.readableBytes()) {
      byte[] body = new byte[(int) head.bodyBytes()];
      bytes.getBytes(bytes.readerIndex() + headBytes, body);
      if (answer(context, match, body)) {
        bytes.skipBytes((int) length);
        return true;
      }
    }
    responses.expect(context.pipeline());
    passedNanos = System.nanoTime();
    passing = length;
    return true;
  }

  private int readHead(ByteBuf bytes, int bytesMax) {
    int length = Math.min(bytes.readableBytes(), bytesMax);
    return head.read(bytes.toString(bytes.readerIndex(), length, StandardCharsets.ISO_8859_1));
  }

  /**
   * Whether an answer may be written now. One that the socket has not taken yet ends the direct
   * path for the moment, so that a client that sends ahead cannot occupy the event loop.
   */
  private boolean isFree() {
    return responses.pending == 0
        && (written == null || written.isDone())
        && System.nanoTime() - passedNanos < path.unseenNanos();
  }

  private Router.@Nullable Match route() {
    if (!head.isPost()) {
      return null;
    }
    if (!target.equals(head.target())) {
      target = head.target();
      route = path.route(target);
    }
    return route;
  }

  private boolean answer(ChannelHandlerContext context, Router.Match match, byte[] body) {
    if (!(context.channel().remoteAddress() instanceof InetSocketAddress client)) {
      return false;
    }
    Claim claim = path.inFlight().admission().open();
    Optional<Answer> answer = path.answer(match, head.headers(), client.getAddress(), body, claim);
    if (answer.isEmpty()) {
      claim.end();
      return false;
    }
    ConnectionWatch watch = ConnectionWatch.of(context.channel(), path.inFlight());
    watch.begin(claim);
    written =
        context
            .writeAndFlush(answer.get().http1(context.alloc(), path.date()))
            .addListener(sent -> {
              watch.end(claim);
              if (!sent.isSuccess()) {
                var unused = context.channel().close();
              }
            });
    return true;
  }

  private void leave(ChannelHandlerContext context, ByteBuf bytes) {
    if (responses.installed) {
      context.pipeline().remove(responses);
    }
    context.fireChannelRead(bytes.retain());
    context.pipeline().remove(this);
  }
}
