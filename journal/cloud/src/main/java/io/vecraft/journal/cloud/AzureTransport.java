package io.vecraft.journal.cloud;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import io.vecraft.common.Threads;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Sends the requests of Azure's libraries, whose own transport would bring another Netty. Bodies
 * are in memory, as the objects of an archive are.
 */
record AzureTransport(HttpConnections connections) implements HttpClient {
  @Override
  public Mono<HttpResponse> send(HttpRequest request) {
    return Mono.create(answer ->
        Threads.start(
            "azure-call",
            () -> {
              try {
                answer.success(exchange(request));
              } catch (IOException | RuntimeException e) {
                answer.error(e);
              }
            }));
  }

  @Override
  public HttpResponse sendSync(HttpRequest request, Context context) {
    try {
      return exchange(request);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private HttpResponse exchange(HttpRequest request) throws IOException {
    HttpURLConnection connection = connections.open(URI.create(request.getUrl().toString()));
    // Nothing else ends a write to a store that has vanished.
    var ended = new CompletableFuture<Boolean>();
    Threads.whenDone(
        ended.orTimeout(HttpConnections.CALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS),
        (_, failure) -> {
          if (failure instanceof TimeoutException) {
            Threads.start("azure-abort", connection::disconnect);
          }
        });
    try {
      write(request, connection);
      return read(request, connection);
    } finally {
      ended.complete(true);
    }
  }

  private static void write(HttpRequest request, HttpURLConnection connection) throws IOException {
    connection.setInstanceFollowRedirects(false);
    connection.setRequestMethod(request.getHttpMethod().name());
    request.getHeaders().forEach(h -> connection.setRequestProperty(h.getName(), h.getValue()));
    BinaryData body = request.getBodyAsBinaryData();
    if (body != null || connection.getRequestMethod().equals("PUT")) {
      connection.setDoOutput(true);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body == null ? new byte[0] : body.toBytes());
      }
    }
  }

  private static HttpResponse read(HttpRequest request, HttpURLConnection connection)
      throws IOException {
    int status = connection.getResponseCode();
    var headers = new HttpHeaders();
    connection
        .getHeaderFields()
        .forEach((name, values) -> {
          if (name != null) {
            headers.set(HttpHeaderName.fromString(name), values);
          }
        });
    try (InputStream in =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      byte[] body = in == null ? new byte[0] : in.readAllBytes();
      if (status == HttpURLConnection.HTTP_OK
          && connection.getRequestMethod().equals("GET")
          && body.length < connection.getContentLengthLong()) {
        throw new EOFException("the answer has ended early");
      }
      return new Answer(request, status, headers, body);
    }
  }

  private static final class Answer extends HttpResponse {
    private final int status;
    private final HttpHeaders headers;
    private final byte[] body;

    Answer(HttpRequest request, int status, HttpHeaders headers, byte[] body) {
      super(request);
      this.status = status;
      this.headers = headers;
      this.body = body;
    }

    @Override
    public int getStatusCode() {
      return status;
    }

    @Override
    @SuppressWarnings("deprecation") // It is abstract all the same.
    public String getHeaderValue(String name) {
      return headers.getValue(HttpHeaderName.fromString(name));
    }

    @Override
    public HttpHeaders getHeaders() {
      return headers;
    }

    @Override
    public Flux<ByteBuffer> getBody() {
      return Mono.fromSupplier(() -> ByteBuffer.wrap(body)).flux();
    }

    @Override
    public BinaryData getBodyAsBinaryData() {
      return BinaryData.fromBytes(body);
    }

    @Override
    public Mono<byte[]> getBodyAsByteArray() {
      return Mono.just(body);
    }

    @Override
    public Mono<String> getBodyAsString() {
      return getBodyAsString(StandardCharsets.UTF_8);
    }

    @Override
    public Mono<String> getBodyAsString(Charset charset) {
      return Mono.just(new String(body, charset));
    }
  }
}
