package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.RequestMessage.PREFIX_BYTES;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.common.grpc.protocol.GrpcHeaderNames;
import com.linecorp.armeria.common.grpc.protocol.StatusMessageEscaper;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.vecraft.common.Threads;
import io.vecraft.common.load.Claim;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.edge.rest.DirectPath;
import io.vecraft.edge.transport.ConnectionWatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One call on the direct path. It runs the interceptor and the method that the general path runs,
 * so only the reading of the request and the writing of the answer differ. For one thread.
 */
final class DirectCall<Q, A> extends ServerCall<Q, A> implements Transport {

  private static final Pattern TIMEOUT = Pattern.compile("[0-9]{1,8}[numSMH]");
  private static final AsciiString HTTP_OK = AsciiString.cached("200");
  private static final AsciiString PROTO = AsciiString.cached("application/grpc+proto");
  private static final AsciiString IDENTITY = AsciiString.cached("identity");
  private static final AsciiString GZIP = AsciiString.cached("gzip");

  private final ServerMethodDefinition<Q, A> method;
  private final RequestHeaders headers;
  private final InetAddress client;
  private final Http2Headers head = new DefaultHttp2Headers(false);
  private Runnable over = () -> {};
  private @Nullable Claim claim;
  private long timeoutMs;
  private byte @Nullable [] body;
  private @Nullable Http2Headers trailers;

  /** Of headers that are {@link #ordinary}. */
  DirectCall(ServerMethodDefinition<Q, A> method, RequestHeaders headers, InetAddress client) {
    this.method = method;
    this.headers = headers;
    this.client = client;
    String timeout = headers.get(GrpcHeaderNames.GRPC_TIMEOUT);
    this.timeoutMs = timeout == null ? 0 : millis(timeout);
    head.status(HTTP_OK)
        .add(HttpHeaderNames.CONTENT_TYPE, PROTO)
        .add(GrpcHeaderNames.GRPC_ENCODING, IDENTITY)
        .add(GrpcHeaderNames.GRPC_ACCEPT_ENCODING, GZIP);
  }

  /** The headers, or null if Armeria might refuse or change them. */
  static @Nullable RequestHeaders ordinary(Http2Headers given) {
    RequestHeadersBuilder headers = RequestHeaders.builder();
    for (Map.Entry<CharSequence, CharSequence> header : given) {
      AsciiString name = AsciiString.of(header.getKey());
      if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        return null;
      }
      headers.add(name, header.getValue().toString());
    }
    String type = headers.get(HttpHeaderNames.CONTENT_TYPE, "");
    String timeout = headers.get(GrpcHeaderNames.GRPC_TIMEOUT);
    boolean ordinary =
        headers.get(HttpHeaderNames.METHOD, "").equals("POST")
            && (type.equals("application/grpc") || PROTO.contentEquals(type))
            && headers.contains(HttpHeaderNames.AUTHORITY)
            && !headers.contains(HttpHeaderNames.EXPECT)
            && !headers.contains(HttpHeaderNames.CONTENT_LENGTH)
            && (timeout == null || millis(timeout) > 0);
    return ordinary ? headers.build() : null;
  }

  /** The value of {@code grpc-timeout}; 0 if it is not valid. */
  private static long millis(String timeout) {
    if (!TIMEOUT.matcher(timeout).matches()) {
      return 0;
    }
    int digits = timeout.length() - 1;
    TimeUnit unit =
        switch (timeout.charAt(digits)) {
          case 'n' -> TimeUnit.NANOSECONDS;
          case 'u' -> TimeUnit.MICROSECONDS;
          case 'm' -> TimeUnit.MILLISECONDS;
          case 'S' -> TimeUnit.SECONDS;
          case 'M' -> TimeUnit.MINUTES;
          default -> TimeUnit.HOURS;
        };
    return unit.toMillis(Long.parseLong(timeout, 0, digits, 10));
  }

  /**
   * Runs the call with the whole body of its request, which it leaves unread.
   *
   * @return whether it has an answer; if not, it has left no trace, and takes the general path
   */
  boolean run(ByteBuf data, int stream) throws Http2Exception {
    Q request = parse(data);
    if (request == null) {
      return false;
    }
    try {
      // The interceptor reads the headers of the transport.
      Listener<Q> listener = method.getServerCallHandler().startCall(this, new Metadata());
      listener.onMessage(request);
      listener.onHalfClose();
      listener.onComplete();
      return trailers != null;
    } catch (RuntimeException e) {
      Threads.failed("a direct gRPC call", e);
      throw Http2Exception.streamError(stream, Http2Error.INTERNAL_ERROR, e, "the request failed");
    } finally {
      over.run();
      if (trailers == null && claim != null) {
        claim.end();
      }
    }
  }

  /** Null unless the body is one valid message without compression. */
  @SuppressWarnings("unchecked") // The parser is that of the prototype of Q.
  private @Nullable Q parse(ByteBuf data) {
    int at = data.readerIndex();
    int length = data.readableBytes() - PREFIX_BYTES;
    if (length < 0 || data.getByte(at) != 0 || data.getInt(at + 1) != length) {
      return null;
    }
    var marshaller =
        (MethodDescriptor.PrototypeMarshaller<Q>) getMethodDescriptor().getRequestMarshaller();
    var prototype = (MessageLite) Objects.requireNonNull(marshaller.getMessagePrototype());
    ByteBuffer message = data.nioBuffer(at + PREFIX_BYTES, length);
    try {
      return (Q) prototype.getParserForType().parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      return null;
    }
  }

  /** Writes the answer of {@link #run}. Netty resets the stream if a write fails. */
  @SuppressWarnings("FutureReturnValueIgnored")
  void write(
      Http2ConnectionEncoder out, ChannelHandlerContext context, int stream, DirectPath path) {
    Claim held = Objects.requireNonNull(claim);
    ConnectionWatch watch = ConnectionWatch.of(context.channel(), path.inFlight());
    watch.begin(held);
    ChannelPromise sent = context.newPromise().addListener(_ -> watch.end(held));
    Http2Headers end = Objects.requireNonNull(trailers);
    head.add(HttpHeaderNames.DATE, path.date());
    if (body == null) {
      head.add(end).addInt(HttpHeaderNames.CONTENT_LENGTH, 0);
      out.writeHeaders(context, stream, head, 0, true, sent);
      return;
    }
    out.writeHeaders(context, stream, head, 0, false, context.newPromise());
    out.writeData(context, stream, Unpooled.wrappedBuffer(body), 0, false, context.newPromise());
    out.writeHeaders(context, stream, end, 0, true, sent);
  }

  @Override
  public void sendHeaders(Metadata metadata) {
    add(metadata, head);
  }

  @Override
  public void sendMessage(A answer) {
    var message = (MessageLite) answer;
    int length = message.getSerializedSize();
    byte[] bytes = new byte[PREFIX_BYTES + length];
    Unpooled.wrappedBuffer(bytes).setInt(1, length);
    try {
      message.writeTo(CodedOutputStream.newInstance(bytes, PREFIX_BYTES, length));
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
    body = bytes;
  }

  @Override
  public void close(Status status, Metadata metadata) {
    var end = new DefaultHttp2Headers(false);
    add(metadata, end);
    end.addInt(GrpcHeaderNames.GRPC_STATUS, status.getCode().value());
    if (status.getDescription() != null) {
      end.add(GrpcHeaderNames.GRPC_MESSAGE, StatusMessageEscaper.escape(status.getDescription()));
    }
    trailers = end;
  }

  private static void add(Metadata metadata, Http2Headers to) {
    byte[][] pairs = InternalMetadata.serialize(metadata);
    for (int i = 0; pairs != null && i < pairs.length; i += 2) {
      var name = new AsciiString(pairs[i], false);
      byte[] value = pairs[i + 1];
      boolean binary = name.endsWith(Metadata.BINARY_HEADER_SUFFIX);
      to.add(
          name,
          new AsciiString(
              binary ? Base64.getEncoder().withoutPadding().encode(value) : value, false));
    }
  }

  @Override
  public void request(int messages) {
    // The only message is there already.
  }

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return method.getMethodDescriptor();
  }

  @Override
  public RequestHeaders headers() {
    return headers;
  }

  @Override
  public InetAddress client() {
    return client;
  }

  @Override
  public long timeoutMs() {
    return timeoutMs;
  }

  /** No timer is needed: it could not run before the call has ended. */
  @Override
  public void timeoutMs(long ms) {
    timeoutMs = ms;
  }

  @Override
  public boolean mayWait() {
    return false;
  }

  @Override
  public void carry(Claim given, InFlight inFlight) {
    claim = given;
  }

  @Override
  public void whenOver(Runnable action) {
    over = action;
  }
}
