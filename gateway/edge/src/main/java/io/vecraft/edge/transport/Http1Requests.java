package io.vecraft.edge.transport;

import static io.netty.handler.codec.http.HttpHeaderNames.CONNECTION;
import static io.netty.handler.codec.http.HttpHeaderNames.EXPECT;
import static io.netty.handler.codec.http.HttpHeaderNames.HOST;
import static io.netty.handler.codec.http.HttpHeaderNames.TRANSFER_ENCODING;
import static io.netty.handler.codec.http.HttpHeaderNames.UPGRADE;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CombinedChannelDuplexHandler;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.net.ProtocolException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Applies the rules of RFC 9110 and 9112 that Armeria lacks to the messages of one HTTP/1
 * connection, right behind the codec. Used by the connection's event loop.
 */
public final class Http1Requests extends ChannelDuplexHandler {
  private static final Pattern ABSOLUTE_TARGET = Pattern.compile("(?i)https?://([^/?#@]+)/?(.*)");

  private final long bodyBytesMax;
  private boolean isVersion10;

  private Http1Requests(long bodyBytesMax) {
    this.bodyBytesMax = bodyBytesMax;
  }

  /** For a new connection, where its bytes are no longer encrypted. */
  public static ChannelHandler installer(long bodyBytesMax) {
    return new Installer(new Http1Requests(bodyBytesMax));
  }

  /** Armeria adds the codec when it has seen four bytes, so it gets these before the others. */
  private static final class Installer extends ChannelInboundHandlerAdapter {
    private final Http1Requests handler;
    private int missing = 4;

    Installer(Http1Requests handler) {
      this.handler = handler;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      int first = Math.min(missing, bytes.readableBytes());
      missing -= first;
      context.fireChannelRead(bytes.readRetainedSlice(first));
      if (missing > 0 || context.isRemoved()) {
        bytes.release();
        return;
      }
      ChannelHandlerContext codec = context.pipeline().context(CombinedChannelDuplexHandler.class);
      if (codec != null) {
        context.pipeline().addAfter(codec.name(), null, handler);
      }
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest request && request.decoderResult().isSuccess()) {
      adapt(request);
    }
    context.fireChannelRead(message);
  }

  private void adapt(HttpRequest request) {
    HttpHeaders headers = request.headers();
    if (!request.uri().startsWith("/")) {
      Matcher target = ABSOLUTE_TARGET.matcher(request.uri());
      if (target.matches()) {
        request.setUri("/" + target.group(2));
        headers.set(HOST, target.group(1));
      }
    }
    isVersion10 = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    if (isVersion10) {
      // Only the close of the connection can end a response of unknown length.
      headers.remove(CONNECTION);
    }
    // A server may ignore an upgrade. Armeria refuses a WebSocket, and would send 101 before 100.
    if (headers.contains(EXPECT) || !headers.containsValue(UPGRADE, "h2c", false)) {
      headers.remove(UPGRADE);
    }
    if (HttpUtil.is100ContinueExpected(request)
        && HttpUtil.getContentLength(request, 0L) > bodyBytesMax) {
      // The client gets its 413 without an invitation to send the body.
      headers.remove(EXPECT);
    }
    if (headers.contains(TRANSFER_ENCODING)
        && !String.join("", headers.getAll(TRANSFER_ENCODING)).equalsIgnoreCase("chunked")) {
      request.setDecoderResult(DecoderResult.failure(new ProtocolException("transfer coding")));
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (isVersion10 && message instanceof HttpResponse response) {
      response.headers().remove(TRANSFER_ENCODING);
    }
    var unused = context.write(message, promise);
  }
}
