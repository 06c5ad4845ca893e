package io.vecraft.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Connections on which a caller that waits anyway sends its request itself. The JDK's HTTP client
 * hands each request between several threads, which costs more than a search.
 *
 * <p>An exchange owns its connection and returns it only after the whole response. One that fails
 * closes it, so that its response cannot reach another call. Safe for use by many threads.
 */
final class DirectConnections implements AutoCloseable {
  /** A server may answer a larger request before it has read it, which needs a second thread. */
  private static final int BODY_BYTES_MAX = 1 << 16;

  /** A firewall may drop an idle connection without notice; the JDK's client waits as long. */
  private static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();

  private final Endpoint endpoint;
  private final boolean isLocal;
  private final Optional<SSLContext> tls;
  private final Executor threads;

  /** The longest unused comes first. */
  private final Deque<DirectConnection> idle = new ConcurrentLinkedDeque<>();

  private volatile boolean isClosed;

  DirectConnections(Endpoint endpoint, Optional<SSLContext> tls, Executor threads) {
    this.endpoint = endpoint;
    this.isLocal = endpoint.isLocal();
    this.tls =
        endpoint.uri().getScheme().equals("https")
            ? tls.or(DirectConnections::tlsOfTheJvm)
            : Optional.empty();
    this.threads = threads;
  }

  private static Optional<SSLContext> tlsOfTheJvm() {
    try {
      return Optional.of(SSLContext.getDefault());
    } catch (NoSuchAlgorithmException e) {
      // As the JDK's HTTP client reports it.
      throw new UncheckedIOException(new IOException(e));
    }
  }

  /**
   * Whether the request is small, needs no proxy, and its response has the body that it announces.
   */
  boolean takes(RestRequest request) {
    return request.body().length <= BODY_BYTES_MAX
        && !request.method().equalsIgnoreCase("HEAD")
        && (isLocal || endpoint.proxy().isEmpty());
  }

  /**
   * Sends one attempt and waits for its response.
   *
   * @param attempt cancelling it ends the exchange with an exception; completed by a response
   */
  RestResponse exchange(HttpRequest request, byte[] body, CompletableFuture<Boolean> attempt)
      throws IOException {
    DirectConnection kept = take();
    DirectConnection connection = kept == null ? new DirectConnection() : kept;
    boolean isReusable = false;
    try {
      attempt.exceptionally(cancellation -> {
        connection.close();
        return false;
      });
      if (kept == null) {
        String host = endpoint.host().replaceAll("[\\[\\]]", "");
        connection.connect(address(host, attempt), host, tls);
      }
      RestResponse response = connection.exchange(request, body);
      isReusable = attempt.complete(true) && connection.isKept();
      return response;
    } finally {
      if (isReusable) {
        idle.addLast(connection);
        if (isClosed) {
          close();
        }
      } else {
        connection.close();
      }
    }
  }

  private @Nullable DirectConnection take() {
    DirectConnection oldest = idle.peekFirst();
    if (oldest != null && oldest.idleNanos() > IDLE_NANOS && idle.remove(oldest)) {
      oldest.close();
    }
    for (DirectConnection last = idle.pollLast(); last != null; last = idle.pollLast()) {
      if (last.idleNanos() <= IDLE_NANOS && last.isQuiet()) {
        return last;
      }
      last.close();
    }
    return null;
  }

  /** Another thread looks the name up, because neither a timeout nor an interrupt ends that. */
  private InetSocketAddress address(String host, CompletableFuture<?> attempt) throws IOException {
    int port = endpoint.port();
    try {
      var found = CompletableFuture.supplyAsync(() -> new InetSocketAddress(host, port), threads);
      attempt.whenComplete((done, failure) -> found.completeExceptionally(new IOException()));
      return found.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    } catch (ExecutionException | RejectedExecutionException e) {
      throw new IOException(e.getCause() == null ? e : e.getCause());
    }
  }

  @Override
  public void close() {
    isClosed = true;
    for (DirectConnection last = idle.pollLast(); last != null; last = idle.pollLast()) {
      last.close();
    }
  }
}
