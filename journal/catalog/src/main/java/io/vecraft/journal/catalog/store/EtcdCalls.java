package io.vecraft.journal.catalog.store;

import com.google.common.base.Throwables;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.support.Errors;
import io.grpc.Status;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls to etcd over one connection at a time. A connection on which a call fails is replaced by
 * one to the next endpoint, and the call is repeated there if that is safe.
 *
 * <p>The library would stay with a member that has lost its peers, and with an expired token. It
 * would wait 15 seconds for a vanished member, and up to two minutes before it resolves a name
 * again. A new client has none of that state, and may reach another member behind the same address.
 *
 * <p>Safe for concurrent use.
 */
final class EtcdCalls implements AutoCloseable {
  private static final Duration PAUSE_FIRST = Duration.ofMillis(10);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

  /** Leaves time to renew a lease elsewhere before it expires. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

  private final List<URI> endpoints;
  private final Duration timeout;
  private final Function<URI, Client> connect;

  // Guarded by this.
  private @Nullable Connection current;
  private int next;
  private boolean closed;

  /** When a call is repeated. */
  enum Repeat {
    /** Only if etcd has certainly not applied it. */
    IF_NOT_APPLIED,
    /** Whenever its member is unavailable. */
    ALWAYS,
    /** Also when a member that has answered before is silent for a short time. */
    EARLY
  }

  /** It is closed once it has been replaced and its last call has ended. */
  private static final class Connection {
    private final Client client;
    private int users = 1; // guarded by EtcdCalls; being the current one counts as a use
    private volatile boolean answered;

    Connection(Client client) {
      this.client = client;
    }
  }

  /**
   * Connects with the first call.
   *
   * @param timeout of a call with all its attempts
   */
  EtcdCalls(List<URI> endpoints, Duration timeout, Function<URI, Client> connect) {
    this.endpoints = endpoints;
    this.timeout = timeout;
    this.connect = connect;
  }

  /**
   * Makes a call and waits for its answer.
   *
   * @throws MetaStoreException with etcd's error as its cause, or when the timeout has passed
   */
  <T> T call(String what, Repeat repeat, Function<Client, CompletableFuture<T>> call) {
    long until = System.nanoTime() + timeout.toNanos();
    try {
      for (long pause = PAUSE_FIRST.toNanos(); ; pause = Math.min(2 * pause, PAUSE_MAX.toNanos())) {
        try {
          return attempt(repeat, call, until - System.nanoTime());
        } catch (ExecutionException | TimeoutException e) {
          if (!isRepeated(repeat, e) || until - System.nanoTime() <= pause) {
            throw failure(what, e);
          }
        }
        TimeUnit.NANOSECONDS.sleep(pause);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MetaStoreException("etcd: interrupted in " + what, e);
    }
  }

  /** Opens a stream on the current connection; it ends when that is replaced. */
  <T> T open(Function<Client, T> stream) {
    Connection connection = acquire();
    try {
      return stream.apply(connection.client);
    } finally {
      release(connection);
    }
  }

  private <T> T attempt(Repeat repeat, Function<Client, CompletableFuture<T>> call, long nanos)
      throws ExecutionException, TimeoutException, InterruptedException {
    Connection connection = acquire();
    try {
      boolean early = repeat == Repeat.EARLY && connection.answered;
      T answer =
          call.apply(connection.client)
              .get(early ? Math.min(nanos, SILENCE_MAX.toNanos()) : nanos, TimeUnit.NANOSECONDS);
      connection.answered = true;
      return answer;
    } catch (ExecutionException | TimeoutException e) {
      if (isOfTheConnection(e)) {
        retire(connection);
      }
      throw e;
    } finally {
      release(connection);
    }
  }

  private static boolean isRepeated(Repeat repeat, Exception failure) {
    return isOfTheConnection(failure) && (repeat != Repeat.IF_NOT_APPLIED || isNotApplied(failure));
  }

  /** Whether another connection may succeed. A failed sign-in has its reason as its cause. */
  private static boolean isOfTheConnection(Exception failure) {
    return failure instanceof TimeoutException
        || Throwables.getCausalChain(failure).stream()
            .map(Status::fromThrowable)
            .anyMatch(Errors::isRetryableForSafeRedoOp);
  }

  private static boolean isNotApplied(Exception failure) {
    Status status = Status.fromThrowable(failure);
    return status.getCode() == Status.Code.UNAUTHENTICATED
        || Errors.isAlwaysSafeToRetry(status)
        || Errors.isNoLeaderError(status)
        || Throwables.getCausalChain(failure).stream()
            .anyMatch(cause ->
                cause instanceof ConnectException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof UnknownHostException);
  }

  private MetaStoreException failure(String what, Exception failure) {
    Throwable cause = failure.getCause();
    return cause == null
        ? new MetaStoreException(
            "etcd: " + what + " was not answered in " + timeout.toMillis() + " ms", failure)
        : new MetaStoreException("etcd: " + what + " failed: " + cause.getMessage(), cause);
  }

  private synchronized Connection acquire() {
    if (closed) {
      throw new MetaStoreException("etcd: the store is closed", new IllegalStateException());
    }
    Connection connection = current;
    if (connection == null) {
      connection = new Connection(connect.apply(endpoints.get(next)));
      current = connection;
      next = (next + 1) % endpoints.size();
    }
    connection.users++;
    return connection;
  }

  private void retire(Connection connection) {
    synchronized (this) {
      if (current != connection) {
        return;
      }
      current = null;
    }
    release(connection);
  }

  private void release(Connection connection) {
    synchronized (this) {
      if (--connection.users > 0) {
        return;
      }
    }
    // Outside the lock, because it calls the listeners of its watches.
    connection.client.close();
  }

  /** Calls in progress keep their connection until they end. */
  @Override
  public void close() {
    Connection last;
    synchronized (this) {
      closed = true;
      last = current;
    }
    if (last != null) {
      retire(last);
    }
  }
}
