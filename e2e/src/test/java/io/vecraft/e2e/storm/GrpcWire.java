package io.vecraft.e2e.storm;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;

/** gRPC over HTTP/2, one call at a time. A client that pauses grants its stream no window. */
final class GrpcWire extends Wire {
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;
  private static final int INITIAL_WINDOW_SIZE = 4;
  private static final int FIRST_WINDOW = 65_535;
  private static final int WINDOW = 1 << 20;

  private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
  private int stream = -1;
  private int initialWindow = FIRST_WINDOW;
  private long connectionWindow = FIRST_WINDOW;
  private long streamWindow;
  private int ungranted;
  private Reply reply;

  GrpcWire(int port) throws IOException {
    super(port);
    out.write(Shot.ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
    byte[] settings =
        ByteBuffer.allocate(6).putShort((short) INITIAL_WINDOW_SIZE).putInt(WINDOW).array();
    frame(Http2FrameTypes.SETTINGS, 0, 0, settings);
    grant(0, 4 * WINDOW);
  }

  @Override
  boolean send(Shot shot, String id, long timeoutMs, Pace pace) throws IOException {
    stream += 2;
    streamWindow = initialWindow;
    ungranted = 0;
    reply = null;
    Http2Headers headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .authority("localhost")
            .path(shot.path())
            .add("content-type", "application/grpc")
            .add("te", "trailers")
            .add("grpc-encoding", "gzip")
            .add("grpc-timeout", timeoutMs + "m");
    ByteBuf block = Unpooled.buffer();
    try {
      encoder.encodeHeaders(stream, headers, block);
    } catch (Http2Exception e) {
      throw new AssertionError(e);
    }
    frame(Http2FrameTypes.HEADERS, END_HEADERS, stream, ByteBufUtil.getBytes(block));
    int length = shot.body().length;
    int sent = 0;
    while (sent < length && reply == null) {
      int size =
          (int)
              Math.min(
                  Math.min(PART_BYTES, length - sent), Math.min(streamWindow, connectionWindow));
      if (size <= 0) {
        receive();
      } else if (!pace.continues(sent)) {
        return false;
      } else {
        frame(
            Http2FrameTypes.DATA,
            sent + size == length ? END_STREAM : 0,
            stream,
            shot.part(sent, size, id));
        sent += size;
        streamWindow -= size;
        connectionWindow -= size;
      }
    }
    return true;
  }

  @Override
  Reply read(Pace pace) throws IOException {
    while (reply == null) {
      if (!pace.continues(received())) {
        return Reply.LEFT;
      }
      if (ungranted >= WINDOW / 2) {
        grant(0, ungranted);
        grant(stream, ungranted);
        ungranted = 0;
      }
      receive();
    }
    if (ungranted > 0) {
      grant(0, ungranted);
    }
    return reply;
  }

  private void receive() throws IOException {
    int head = in.readInt();
    int length = head >>> 8;
    int flags = in.readUnsignedByte();
    int of = in.readInt();
    if ((byte) head == Http2FrameTypes.DATA) {
      take(length);
      ungranted += length;
      return;
    }
    var payload = ByteBuffer.wrap(in.readNBytes(length));
    switch ((byte) head) {
      case Http2FrameTypes.HEADERS -> headers(of, payload);
      case Http2FrameTypes.SETTINGS -> settings(flags, payload);
      case Http2FrameTypes.WINDOW_UPDATE -> {
        connectionWindow += of == 0 ? payload.getInt(0) : 0;
        streamWindow += of == stream ? payload.getInt(0) : 0;
      }
      case Http2FrameTypes.RST_STREAM -> {
        if (of == stream) {
          throw new IOException("the stream was reset");
        }
      }
      default -> {}
    }
  }

  private void headers(int of, ByteBuffer payload) {
    Http2Headers headers;
    try {
      headers = decoder.decodeHeaders(of, Unpooled.wrappedBuffer(payload));
    } catch (Http2Exception e) {
      throw new AssertionError(e);
    }
    if (headers.contains("grpc-status")) {
      int status =
          switch (Status.fromCodeValue(headers.getInt("grpc-status")).getCode()) {
            case OK -> 200;
            case INVALID_ARGUMENT -> 400;
            case RESOURCE_EXHAUSTED -> 429;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
            default -> 500;
          };
      // The details have the error code, which REST has in its body.
      byte[] details =
          Base64.getDecoder().decode(Objects.toString(headers.get("grpc-status-details-bin"), ""));
      String message = Objects.toString(headers.get("grpc-message"), "");
      reply = reply(status, message + new String(details, StandardCharsets.ISO_8859_1));
    }
  }

  private void settings(int flags, ByteBuffer payload) throws IOException {
    while (payload.hasRemaining()) {
      int setting = payload.getShort();
      int value = payload.getInt();
      if (setting == INITIAL_WINDOW_SIZE) {
        streamWindow += value - initialWindow;
        initialWindow = value;
      }
    }
    if (flags != ACK) {
      frame(Http2FrameTypes.SETTINGS, ACK, 0, new byte[0]);
    }
  }

  private void grant(int to, int bytes) throws IOException {
    frame(Http2FrameTypes.WINDOW_UPDATE, 0, to, ByteBuffer.allocate(4).putInt(bytes).array());
  }

  private void frame(byte type, int flags, int of, byte[] payload) throws IOException {
    var frame = ByteBuffer.allocate(9 + payload.length);
    out.write(
        frame.putInt(payload.length << 8 | type).put((byte) flags).putInt(of).put(payload).array());
  }
}
