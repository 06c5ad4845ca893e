package io.vecraft.edge;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection to a TLS port that does not begin with a handshake, and logs the cause in one
 * line. Armeria would log an unexpected exception with its stack trace.
 */
final class PlainTextRefusal extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(PlainTextRefusal.class);

  /** The type of a TLS record with a handshake. */
  private static final byte HANDSHAKE = 22;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (!bytes.isReadable()) {
      bytes.release();
    } else if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE) {
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
    } else {
      bytes.release();
      LOG.info(
          "{} has connected without TLS: this port needs https://",
          context.channel().remoteAddress());
      var unused = context.close();
    }
  }
}
