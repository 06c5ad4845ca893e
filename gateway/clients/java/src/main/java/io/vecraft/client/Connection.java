package io.vecraft.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * What all calls of a client share: connections, threads, settings and the token of its last write.
 *
 * <p>When {@link #close} returns, every call has ended and no thread of the client runs any more.
 */
final class Connection implements AutoCloseable {
  static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
  private static final Duration END_LIMIT = Duration.ofSeconds(5);
  static final int WARNINGS_MAX = 1_000;
  private static final AtomicInteger NUMBER = new AtomicInteger();

  private final Settings settings;
  private final Optional<LastWrite> lastWrite;
  private final ExecutorService threads;
  private final ScheduledThreadPoolExecutor timer;
  private final Turns turns;
  private final Set<CallRun<?>> running = ConcurrentHashMap.newKeySet();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** Empty if the caller has given an HTTP client, through which every request then goes. */
  private final Optional<DirectConnections> direct;

  /** Whether attempts ask the server for more time than it takes by itself. */
  private volatile boolean asksForTime = true;

  private volatile boolean hasReachedServer;

  /**
   * Made at its first use, because that loads TLS and most programs need only {@link #direct}. Null
   * again when closed: before Java 21, the JDK ends the threads of a client that is garbage.
   */
  private @Nullable HttpClient http; // guarded by this

  /**
   * The settings of a client.
   *
   * @param timeout of one attempt
   * @param shared the caller's HTTP client, which is used instead of a new one and stays open
   * @param readsOwnWrites whether reads wait for what the client wrote
   */
  record Settings(
      Endpoint endpoint,
      BearerSource credential,
      Map<String, String> headers,
      Duration timeout,
      RetryPolicy retries,
      Optional<SSLContext> tls,
      Optional<HttpClient> shared,
      boolean readsOwnWrites,
      Consumer<ResponseWarning> onWarning) {}

  /** A thread of a client, which cannot wait for its own end. */
  private static final class ClientThread extends Thread {
    ClientThread(Runnable work, String name) {
      super(work, name);
      setDaemon(true);
    }
  }

  Connection(Settings settings) {
    this.settings = settings;
    this.lastWrite = settings.readsOwnWrites() ? Optional.of(new LastWrite()) : Optional.empty();
    String name = "vecraft-client-" + NUMBER.incrementAndGet();
    AtomicInteger thread = new AtomicInteger();
    ThreadFactory factory = work -> new ClientThread(work, name + "-" + thread.incrementAndGet());
    threads =
        new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    turns = new Turns(threads);
    timer = new ScheduledThreadPoolExecutor(1, factory);
    timer.setRemoveOnCancelPolicy(true);
    direct =
        settings.shared().isPresent()
            ? Optional.empty()
            : Optional.of(new DirectConnections(settings.endpoint(), settings.tls(), threads));
  }

  /**
   * @throws VecraftException if the client is closed
   */
  private synchronized HttpClient http() {
    if (isClosed.get()) {
      throw closed();
    }
    if (http == null) {
      http = settings.shared().orElseGet(() -> newHttpClient(settings, threads));
    }
    return http;
  }

  private synchronized @Nullable HttpClient takeHttp() {
    HttpClient client = http;
    http = null;
    return client;
  }

  private static HttpClient newHttpClient(Settings settings, Executor threads) {
    HttpClient.Builder client =
        HttpClient.newBuilder()
            // An upgrade to HTTP/2 would cost the first call a round trip.
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_LIMIT)
            .executor(threads);
    if (settings.endpoint().isLocal()) {
      client.proxy(HttpClient.Builder.NO_PROXY);
    }
    settings.tls().ifPresent(client::sslContext);
    return client.build();
  }

  Settings settings() {
    return settings;
  }

  /** Empty if reads need not see what the client wrote. */
  Optional<LastWrite> lastWrite() {
    return lastWrite;
  }

  /** Runs what blocks, such as an upload. */
  Executor threads() {
    return threads;
  }

  Turns turns() {
    return turns;
  }

  boolean hasReachedServer() {
    return hasReachedServer;
  }

  void reachedServer() {
    hasReachedServer = true;
  }

  boolean asksForTime() {
    return asksForTime;
  }

  /** The server is configured to allow less. */
  void asksForNoTime() {
    asksForTime = false;
  }

  /**
   * Starts a call.
   *
   * @param mayBlock whether this thread may make the first attempt itself
   */
  <T> CompletableFuture<T> send(Call<T> call, Optional<SessionTokens> session, boolean mayBlock) {
    CallRun<T> run = new CallRun<>(this, call, session);
    running.add(run);
    run.result().whenComplete((result, failure) -> running.remove(run));
    if (isClosed.get()) {
      run.fail(closed());
    } else if (mayBlock && direct.isPresent() && direct.get().takes(call.request())) {
      run.attemptOn(direct.get());
    } else {
      run.attempt();
    }
    return run.result();
  }

  /**
   * Sends one attempt.
   *
   * @throws VecraftException if the client is closed
   */
  <B> CompletableFuture<HttpResponse<B>> exchange(
      HttpRequest request, HttpResponse.BodyHandler<B> body) {
    return http().sendAsync(request, body);
  }

  /** Runs a task after a while; never when the client is closed before. */
  Future<?> later(Duration wait, Runnable task) {
    try {
      return timer.schedule(task, wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(null);
    }
  }

  /** Reports each different warning once. */
  void warn(ResponseWarning warning) {
    // A warning may then come twice, but a new one is never dropped.
    if (warned.size() >= WARNINGS_MAX) {
      warned.clear();
    }
    if (warned.add(warning.message())) {
      settings.onWarning().accept(warning);
    }
  }

  /** Opens a response without an end, such as a stream of events. */
  InputStream stream(RestRequest request) {
    HttpClient client = http();
    try {
      BearerSource credential = settings.credential();
      Optional<String> known = credential.fresh();
      HttpResponse<InputStream> response = open(client, request, known.orElseGet(credential::get));
      if (response.statusCode() == 401 && known.isPresent() && credential.isRenewable()) {
        response.body().close();
        response = open(client, request, credential.after(known.get()));
      }
      if (response.statusCode() < 400) {
        return new WatchedStream(response.body(), this);
      }
      try (InputStream body = response.body()) {
        throw Failure.of(response.statusCode(), body.readAllBytes(), "").exception();
      }
    } catch (IOException e) {
      throw Failure.of(e, settings.endpoint(), "").exception();
    } catch (InterruptedException e) {
      throw Operations.interrupted();
    }
  }

  private HttpResponse<InputStream> open(HttpClient client, RestRequest request, String bearer)
      throws IOException, InterruptedException {
    return client.send(
        CallRun.http(this, request, bearer).build(), HttpResponse.BodyHandlers.ofInputStream());
  }

  static VecraftException closed() {
    return Failure.local("client_closed", "the client is closed");
  }

  private static void shutDown(HttpClient client, boolean waits) {
    try {
      HttpClient.class.getMethod("shutdownNow").invoke(client);
      if (waits) {
        HttpClient.class.getMethod("awaitTermination", Duration.class).invoke(client, END_LIMIT);
      }
    } catch (ReflectiveOperationException e) {
      // Java 17 to 20 have no such methods: the thread ends when the client is garbage.
    }
  }

  @Override
  public void close() {
    if (!isClosed.compareAndSet(false, true)) {
      return;
    }
    HttpClient client = takeHttp();
    timer.shutdownNow();
    running.forEach(run -> run.fail(closed()));
    direct.ifPresent(DirectConnections::close);
    boolean waits = !(Thread.currentThread() instanceof ClientThread);
    if (client != null && settings.shared().isEmpty()) {
      shutDown(client, waits);
    }
    threads.shutdownNow();
    if (waits) {
      try {
        timer.awaitTermination(END_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
        threads.awaitTermination(END_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
