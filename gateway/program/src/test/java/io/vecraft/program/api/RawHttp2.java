package io.vecraft.program.api;

import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.GO_AWAY;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.RST_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** A connection of HTTP/2 whose frames, and their division into writes, a test chooses. */
final class RawHttp2 implements AutoCloseable {
  private static final int WINDOW = 1 << 30;

  private final Socket socket;
  private final DataInputStream in;
  private final ByteBuf out = Unpooled.buffer();
  private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
  private final Map<Integer, Response> responses = new HashMap<>();
  private int stream = -1;

  static final class Response {
    final Map<String, String> headers = new TreeMap<>();
    final Map<String, String> trailers = new TreeMap<>();
    final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private boolean ended;

    /** That of gRPC, or else that of HTTP. */
    String status() {
      return trailers.getOrDefault(
          "grpc-status", headers.getOrDefault("grpc-status", headers.get(":status")));
    }
  }

  RawHttp2(int port) throws IOException {
    this(new Socket("127.0.0.1", port));
  }

  RawHttp2(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(socket.getInputStream());
    out.writeBytes(Http2CodecUtil.connectionPrefaceBuf());
    frame(SETTINGS, 0, 0, Unpooled.EMPTY_BUFFER);
    frame(WINDOW_UPDATE, 0, 0, Unpooled.copyInt(WINDOW));
  }

  /** Begins a stream, and returns its id. */
  int open(Map<String, String> headers) throws Http2Exception {
    var all = new DefaultHttp2Headers(false);
    headers.forEach(all::add);
    ByteBuf block = Unpooled.buffer();
    stream += 2;
    encoder.encodeHeaders(stream, all, block);
    frame(HEADERS, Http2Flags.END_HEADERS, stream, block);
    return stream;
  }

  void data(int id, byte[] bytes, boolean last) {
    int from = 0;
    do {
      int to = Math.min(bytes.length, from + Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
      int flags = last && to == bytes.length ? Http2Flags.END_STREAM : 0;
      frame(DATA, flags, id, Unpooled.wrappedBuffer(Arrays.copyOfRange(bytes, from, to)));
      from = to;
    } while (from < bytes.length);
  }

  void cancel(int id) {
    frame(RST_STREAM, 0, id, Unpooled.copyInt((int) Http2Error.CANCEL.code()));
  }

  private void frame(byte type, int flags, int id, ByteBuf payload) {
    out.writeMedium(payload.readableBytes()).writeByte(type).writeByte(flags).writeInt(id);
    out.writeBytes(payload);
  }

  /** Sends the frames so far with one write. */
  void flush() throws IOException {
    socket.getOutputStream().write(ByteBufUtil.getBytes(out));
    out.clear();
  }

  Response await(int id) throws IOException, Http2Exception {
    flush();
    while (!response(id).ended) {
      readFrame();
    }
    return response(id);
  }

  private Response response(int id) {
    return responses.computeIfAbsent(id, _ -> new Response());
  }

  private void readFrame() throws IOException, Http2Exception {
    int lengthAndType = in.readInt();
    boolean last = (in.readByte() & Http2Flags.END_STREAM) != 0;
    int id = in.readInt();
    byte[] payload = in.readNBytes(lengthAndType >>> Byte.SIZE);
    Response response = response(id);
    switch ((byte) lengthAndType) {
      case DATA -> response.body.writeBytes(payload);
      case HEADERS -> {
        Map<String, String> to = response.headers.isEmpty() ? response.headers : response.trailers;
        decoder
            .decodeHeaders(id, Unpooled.wrappedBuffer(payload))
            .forEach(header -> to.put(header.getKey().toString(), header.getValue().toString()));
      }
      case SETTINGS -> {
        // The flag of an acknowledgement has the bit that ends a stream.
        if (!last) {
          frame(SETTINGS, Http2Flags.ACK, 0, Unpooled.EMPTY_BUFFER);
        }
      }
      case RST_STREAM -> last = true;
      case GO_AWAY -> throw new IOException("the server ends the connection");
      default -> last = false;
    }
    response.ended |= last;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
