package io.vecraft.edge.rest;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.response.ResponseTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a handler answers, before the headers that all answers have. For one thread. */
public final class Answer {

  private static final int HEAD_CHARS = 384;

  private final int status;
  private final MediaType type;
  private final Supplier<HttpData> body;
  private final @Nullable JsonOut large;
  private final List<Header> headers = new ArrayList<>();

  private record Header(AsciiString name, String value) {}

  private Answer(int status, MediaType type, Supplier<HttpData> body, @Nullable JsonOut large) {
    this.status = status;
    this.type = type;
    this.body = body;
    this.large = large;
  }

  public static Answer json(int status, JsonOut out) {
    return out.isLarge()
        ? new Answer(status, MediaType.JSON, out::data, out)
        : of(status, MediaType.JSON, out.data());
  }

  static <T> Answer json(int status, ResponseTable<T> table, T value) {
    return json(status, table.json(value));
  }

  /** An error, with the headers that its status needs. */
  public static Answer error(int status, JsonOut out, long retryAfterS) {
    Answer answer = json(status, out);
    return switch (status) {
      case 429, 503 -> answer.header(HttpHeaderNames.RETRY_AFTER, Long.toString(retryAfterS));
      case 401 -> answer.header(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
      default -> answer;
    };
  }

  public static Answer of(int status, MediaType type, HttpData body) {
    return new Answer(status, type, () -> body, null);
  }

  /**
   * Adds a header that the answer does not have yet.
   *
   * @param value printable ASCII; never unchecked text of a client
   */
  public Answer header(AsciiString name, String value) {
    assert !has(name) : name + " is set twice";
    headers.add(new Header(name, value));
    return this;
  }

  boolean has(AsciiString name) {
    for (int i = 0; i < headers.size(); i++) {
      if (headers.get(i).name.equals(name)) {
        return true;
      }
    }
    return false;
  }

  int status() {
    return status;
  }

  /** Whether it is to be {@linkplain #stream streamed}. */
  boolean isLarge() {
    return large != null;
  }

  /** The memory that it holds until it is sent. A socket gets a copy of a whole body. */
  long heldBytes() {
    return large == null ? 2L * body.get().length() : large.heldBytes();
  }

  AggregatedHttpResponse whole() {
    HttpData data = body.get();
    // Armeria adds the date only to the answers of services.
    ResponseHeadersBuilder head =
        responseHeaders().setTimeMillis(HttpHeaderNames.DATE, System.currentTimeMillis());
    return AggregatedHttpResponse.of(head.contentLength(data.length()).build(), data);
  }

  HttpResponse response() {
    HttpData data = body.get();
    return HttpResponse.of(
        responseHeaders().contentLength(data.length()).build(), data.withEndOfStream());
  }

  /**
   * Sends a large body, as fast as the client takes it. Blocks until that, or until it has gone.
   */
  void stream(HttpResponseWriter writer) {
    try {
      if (writer.tryWrite(responseHeaders().build())
          && Objects.requireNonNull(large).send(part -> isTaken(writer) && writer.tryWrite(part))) {
        writer.close();
      }
    } finally {
      if (writer.isOpen()) {
        writer.abort();
      }
    }
  }

  private static boolean isTaken(HttpResponseWriter writer) {
    return writer.whenConsumed().handle((_, failure) -> failure == null).join();
  }

  private ResponseHeadersBuilder responseHeaders() {
    ResponseHeadersBuilder all = ResponseHeaders.builder(HttpStatus.valueOf(status));
    all.contentType(type);
    headers.forEach(header -> all.set(header.name, header.value));
    return all;
  }

  /** The same response as HTTP/1.1 sends it. */
  ByteBuf http1(ByteBufAllocator allocator, String date) {
    HttpData data = body.get();
    var text = new StringBuilder(HEAD_CHARS).append("HTTP/1.1 ").append(status).append(' ');
    text.append(HttpResponseStatus.valueOf(status).reasonPhrase());
    text.append("\r\ncontent-type: ").append(type.toString());
    for (int i = 0; i < headers.size(); i++) {
      Header header = headers.get(i);
      text.append("\r\n").append(header.name.toString()).append(": ").append(header.value);
    }
    text.append("\r\ncontent-length: ").append(data.length());
    text.append("\r\ndate: ").append(date).append("\r\n\r\n");
    byte[] head = text.toString().getBytes(StandardCharsets.ISO_8859_1);
    return allocator
        .ioBuffer(head.length + data.length())
        .writeBytes(head)
        .writeBytes(data.array());
  }
}
