package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call and its attempts, one after the other, until one has an answer that stays. All of them
 * have the same request id and body.
 */
final class CallRun<T> {
  /** How long a server works on a request by its defaults, and at most when asked for more. */
  private static final Duration SERVER_TIME = Duration.ofSeconds(30);

  private static final Duration SERVER_TIME_MAX = Duration.ofMinutes(5);
  private static final String TIME_LIMIT = "X-Timeout-Ms";
  private static final String IDEMPOTENCY_KEY = "Idempotency-Key";

  private final Connection connection;
  private final Call<T> call;
  private final Optional<SessionTokens> session;
  private final String requestId;
  private final Result result = new Result();

  /** The token of the session when the call began. */
  private final String sessionToken;

  /** The token of the client's last write when the call began. */
  private final String written;

  /** The part of it that this call sends: nothing, where a session has a token. */
  private String added;

  private volatile RetryPolicy.Pauses pauses;

  /** Whether an attempt has timed out here, so that the server is to answer before that. */
  private volatile boolean hurries;

  /** Whether an attempt of a write may have been applied, whatever later ones report. */
  private volatile boolean isOpen;

  /** The credential of the current attempt. */
  private volatile String bearer = "";

  /** Whether it was read for this call: if the server refuses it, there is no newer one. */
  private volatile boolean isBearerNew;

  private volatile @Nullable CompletableFuture<?> exchange;

  /** Cancelling it ends the attempt in flight. */
  private final class Result extends CompletableFuture<T> {
    @Override
    public boolean cancel(boolean mayInterrupt) {
      boolean cancelled = super.cancel(mayInterrupt);
      abort();
      return cancelled;
    }
  }

  CallRun(Connection connection, Call<T> call, Optional<SessionTokens> session) {
    this.connection = connection;
    this.call = call;
    this.session = session;
    this.requestId =
        call.request().headers().getOrDefault("X-Request-Id", UUID.randomUUID().toString());
    this.pauses = pauses(connection, call);
    this.sessionToken = session.map(SessionTokens::token).orElse("");
    this.written = connection.lastWrite().map(LastWrite::token).orElse("");
    this.added = sessionToken.isEmpty() && call.seesWrites() ? written : "";
  }

  private static RetryPolicy.Pauses pauses(Connection connection, Call<?> call) {
    return (call.request().isRepeated() ? connection.settings().retries() : RetryPolicy.NONE)
        .pauses(connection.hasReachedServer());
  }

  CompletableFuture<T> result() {
    return result;
  }

  void fail(Throwable failure) {
    result.completeExceptionally(failure);
    abort();
  }

  private void abort() {
    CompletableFuture<?> current = exchange;
    if (current != null) {
      current.cancel(true);
    }
  }

  /** Sends the request; what it leads to happens on a thread of the client. */
  void attempt() {
    if (takesFreshBearer()) {
      send();
    } else {
      afterReading(
          connection.settings().credential()::get,
          token -> {
            isBearerNew = true;
            bearer = token;
            send();
          });
    }
  }

  private boolean takesFreshBearer() {
    Optional<String> fresh = connection.settings().credential().fresh();
    fresh.ifPresent(token -> bearer = token);
    return fresh.isPresent();
  }

  /** Reads a token on a thread of the client, because a command may take long. */
  private void afterReading(Supplier<String> read, Consumer<String> then) {
    try {
      connection
          .threads()
          .execute(() -> {
            try {
              then.accept(read.get());
            } catch (RuntimeException | Error e) {
              result.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(Connection.closed());
    }
  }

  private void send() {
    connection
        .turns()
        .begin(() -> sendInTurn().whenComplete((response, failure) -> connection.turns().end()));
  }

  /** Returns what ends when the attempt no longer needs its connection. */
  private CompletableFuture<?> sendInTurn() {
    if (result.isDone()) {
      return result;
    }
    try {
      HttpRequest request = request();
      var sent = connection.exchange(request, HttpResponse.BodyHandlers.ofByteArray());
      exchange = sent;
      // The timeout of an HttpRequest ends with the headers of its response.
      AtomicBoolean isLate = new AtomicBoolean();
      Future<?> limit =
          connection.later(
              connection.settings().timeout(),
              () -> {
                isLate.set(true);
                sent.cancel(true);
              });
      sent.whenComplete((response, failure) -> {
        limit.cancel(false);
        try {
          if (response != null) {
            answered(
                new RestResponse(response.statusCode(), response.body(), response.headers()),
                request);
          } else {
            failed(isLate.get() ? late() : cause(failure));
          }
        } catch (RuntimeException | Error e) {
          result.completeExceptionally(e);
        }
      });
      if (result.isDone()) {
        sent.cancel(true);
      }
      return sent;
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
      return result;
    }
  }

  /** Sends the request and waits for its response; further attempts go the other way. */
  void attemptOn(DirectConnections direct) {
    if (!takesFreshBearer()) {
      attempt();
      return;
    }
    CompletableFuture<Boolean> sent = new CompletableFuture<>();
    exchange = sent;
    if (result.isDone()) {
      return;
    }
    Future<?> limit = connection.later(connection.settings().timeout(), () -> sent.cancel(true));
    try {
      HttpRequest request = request();
      answered(direct.exchange(request, call.request().body(), sent), request);
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        result.completeExceptionally(Operations.interrupted());
      } else {
        failed(sent.isCancelled() ? late() : e);
      }
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
    } finally {
      limit.cancel(false);
    }
  }

  /** The request without what a session and a level of consistency add to it. */
  static HttpRequest.Builder http(Connection connection, RestRequest request, String bearer) {
    Connection.Settings settings = connection.settings();
    HttpRequest.Builder http = HttpRequest.newBuilder(settings.endpoint().resolve(request.path()));
    if (request.body().length > 0) {
      http.header("Content-Type", "application/json");
      http.method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body()));
    } else {
      http.method(request.method(), HttpRequest.BodyPublishers.noBody());
    }
    settings.headers().forEach(http::setHeader);
    if (!bearer.isEmpty()) {
      http.setHeader("Authorization", "Bearer " + bearer);
    }
    for (Map.Entry<String, String> header : request.headers().entrySet()) {
      try {
        http.setHeader(header.getKey(), header.getValue());
      } catch (IllegalArgumentException e) {
        throw Failure.invalid(header.getKey(), "the header cannot be set: " + e.getMessage());
      }
    }
    return http;
  }

  private HttpRequest request() {
    HttpRequest.Builder request = http(connection, call.request(), bearer);
    request.setHeader("X-Request-Id", requestId);
    if (!call.request().headers().containsKey(IDEMPOTENCY_KEY)) {
      // A proxy may replace the first.
      request.setHeader(IDEMPOTENCY_KEY, requestId);
    }
    Duration timeout = connection.settings().timeout();
    if ((timeout.compareTo(SERVER_TIME) > 0 || (hurries && timeout.compareTo(SERVER_TIME) < 0))
        && connection.asksForTime()
        && !call.request().headers().containsKey(TIME_LIMIT)) {
      Duration asked = timeout.compareTo(SERVER_TIME_MAX) < 0 ? timeout : SERVER_TIME_MAX;
      request.setHeader(TIME_LIMIT, Long.toString(Math.max(1, asked.toMillis())));
    }
    String token = sessionToken.isEmpty() ? added : sessionToken;
    if (!token.isEmpty() && call.kind() != Call.Kind.RAW) {
      request.setHeader("X-Session-Token", token);
    }
    if (call.kind() == Call.Kind.READ) {
      Consistency consistency = call.consistency();
      Optional<ConsistencyLevel> level = consistency.level();
      if (level.isEmpty() && session.isPresent() && call.seesWrites()) {
        level = Optional.of(ConsistencyLevel.READ_YOUR_WRITES);
      }
      level.ifPresent(l -> request.setHeader("X-Consistency-Level", l.wireName()));
      consistency
          .maxStaleness()
          .ifPresent(s -> request.setHeader("X-Max-Staleness-Ms", Long.toString(s.toMillis())));
    }
    return request.build();
  }

  private void answered(RestResponse response, HttpRequest request) {
    Duration atLeast = retryAfter(response);
    if (response.status() < 400) {
      Answer answer = answer(response);
      connection.reachedServer();
      note(answer.token(), answer.stamp());
      keepOpen(answer.body());
      T value = parsed(answer);
      if (!call.isUndecided().test(value) || !repeats(atLeast)) {
        ResponseWarning.of(answer.body())
            .forEach(warning -> connection.warn(warning.after(call.recordsBefore())));
        result.complete(value);
      }
      return;
    }
    Failure failure = Failure.of(response.status(), response.body(), requestId);
    noteOutcome(failure);
    if (!added.isEmpty() && refusesToken(failure)) {
      // The server has another history now, in which that write may not exist.
      added = connection.lastWrite().map(last -> last.forget(added)).orElse("");
      attempt();
    } else if (failure.field().equalsIgnoreCase(TIME_LIMIT)
        && !call.request().headers().containsKey(TIME_LIMIT)
        && request.headers().firstValue(TIME_LIMIT).isPresent()) {
      connection.asksForNoTime();
      attempt();
    } else if (response.status() == 401
        && !isBearerNew
        && connection.settings().credential().isRenewable()) {
      retryWithNewBearer(failure);
    } else {
      // A conflict reports data as well: later reads must not return an older state.
      note(response.header("X-Session-Token"), 0);
      if (Json.parse(response.body()).at("/error/progress").asBoolean()) {
        // The model is idle until the request is back, so Retry-After does not apply.
        pauses = pauses(connection, call);
        atLeast = Duration.ZERO;
      }
      if (!RetryPolicy.mayPass(failure.code()) || !repeats(atLeast)) {
        result.completeExceptionally(last(failure).withRetryAfter(atLeast));
      }
    }
  }

  private void noteOutcome(Failure failure) {
    isOpen = isOpen || (failure.leavesOpen() && call.mayWrite());
  }

  private VecraftException last(Failure failure) {
    return (isOpen ? failure.afterOpenAttempt() : failure).exception();
  }

  /** A record that this attempt could not write may have been written by an earlier one. */
  private void keepOpen(JsonNode body) {
    List<JsonNode> items = call.kind() == Call.Kind.WRITE ? body.findParents("outcome") : List.of();
    boolean wasOpen = isOpen;
    for (JsonNode item : items) {
      String outcome = item.path("outcome").asText();
      isOpen = isOpen || outcome.equals("outcome_unknown");
      if (wasOpen && outcome.equals("unavailable")) {
        ((ObjectNode) item).put("outcome", "outcome_unknown");
      }
    }
  }

  /** A token may have been replaced since it was read. This is tried once for a call. */
  private void retryWithNewBearer(Failure refusal) {
    isBearerNew = true;
    afterReading(
        () -> connection.settings().credential().after(bearer),
        token -> {
          if (token.equals(bearer)) {
            result.completeExceptionally(last(refusal));
          } else {
            bearer = token;
            send();
          }
        });
  }

  private void note(Optional<String> token, long stamp) {
    if (call.kind() != Call.Kind.RAW) {
      session.ifPresent(tokens -> tokens.update(sessionToken, token, stamp));
      if (call.kind() == Call.Kind.WRITE) {
        connection.lastWrite().ifPresent(last -> last.update(written, token, stamp));
      }
    }
  }

  private Answer answer(RestResponse response) {
    if (call.kind() == Call.Kind.RAW) {
      return new Answer(response, MissingNode.getInstance(), requestId);
    }
    JsonNode body = Json.parse(response.body());
    if (!body.isObject() || response.status() >= 300) {
      String to = response.header("Location").map(at -> ", a redirect to " + at).orElse("");
      throw last(Failure.notVecraft(response.status(), requestId, to));
    }
    return new Answer(response, body, requestId);
  }

  private T parsed(Answer answer) {
    try {
      return call.parse().apply(answer);
    } catch (RuntimeException e) {
      String detail = ", " + e.getMessage();
      throw Failure.notVecraft(answer.response().status(), requestId, detail).exception();
    }
  }

  /** Whether the server does not take the token: it was restored, or is another one. */
  private static boolean refusesToken(Failure failure) {
    return failure.code().equals("incarnation_changed")
        || failure.code().equals("invalid_token")
        || (failure.code().equals("stamp_in_future") && failure.field().equals("session_token"));
  }

  private static Duration retryAfter(RestResponse response) {
    return response
        .header("Retry-After")
        .filter(value -> value.matches("[0-9]{1,6}"))
        .map(value -> Duration.ofSeconds(Long.parseLong(value)))
        .orElse(Duration.ZERO);
  }

  /** Lets another attempt follow, if there may be one. */
  private boolean repeats(Duration atLeast) {
    Optional<Duration> pause = pauses.next(atLeast);
    pause.ifPresent(wait -> connection.later(wait, this::attempt));
    return pause.isPresent();
  }

  private void failed(Throwable cause) {
    hurries = hurries || (cause instanceof HttpTimeoutException && call.kind() != Call.Kind.READ);
    if (!(cause instanceof IOException broken)) {
      result.completeExceptionally(cause);
      return;
    }
    Failure failure = Failure.of(broken, connection.settings().endpoint(), requestId);
    noteOutcome(failure);
    if (isDistrusted(cause) || !repeats(Duration.ZERO)) {
      result.completeExceptionally(last(failure));
    }
  }

  private HttpTimeoutException late() {
    return new HttpTimeoutException(
        "no complete answer within " + connection.settings().timeout().toMillis() + " ms");
  }

  /**
   * Whether this client does not trust the server's certificate, which no other attempt changes.
   */
  private static boolean isDistrusted(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return true;
      }
    }
    return false;
  }

  private static Throwable cause(@Nullable Throwable failure) {
    if (failure == null) {
      return new CancellationException();
    }
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
    return cause == null ? failure : cause;
  }
}
