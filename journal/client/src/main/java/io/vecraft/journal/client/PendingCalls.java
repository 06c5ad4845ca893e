package io.vecraft.journal.client;

import com.google.protobuf.MessageLite;
import io.opentelemetry.context.Context;
import io.vecraft.common.Threads;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.JournalApi;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;

/**
 * The calls of one request that have outlasted an attempt. The next attempt at the same node waits
 * for the same call. A hung node thus costs one attempt before another is tried, and a node with a
 * slow disk still completes the request.
 *
 * <p>Never shared between requests: the answer to a barrier must not be older than its caller. For
 * one attempt at a time.
 *
 * @param <Q> the request
 * @param <A> the answer
 */
final class PendingCalls<Q extends MessageLite, A> {
  /** How long an attempt waits for one node. */
  static final Duration ATTEMPT = Duration.ofSeconds(2);

  /**
   * How long it waits for a node that has been silent before. The others may elect a leader at any
   * moment, and are not asked meanwhile.
   */
  static final Duration LATER_ATTEMPT = Duration.ofMillis(500);

  /**
   * A larger request always waits the whole {@link #ATTEMPT}. Each round sends it to the others
   * again, which would add to the overload that has made their leader slow.
   */
  static final int SMALL_BYTES = 256 << 10;

  private static final Executor THREADS = Threads.executor("journal-retry");

  private final BiFunction<JournalApi, Q, CompletableFuture<A>> method;
  private final ErrorCode ifLate;
  private final Map<JournalApi, Call<Q, A>> pending = new ConcurrentHashMap<>();
  private final Set<JournalApi> silent = ConcurrentHashMap.newKeySet();

  private record Call<Q, A>(Q request, CompletableFuture<A> answer) {}

  /** Calls of a method; an attempt without an answer fails with {@code ifLate}. */
  PendingCalls(BiFunction<JournalApi, Q, CompletableFuture<A>> method, ErrorCode ifLate) {
    this.method = method;
    this.ifLate = ifLate;
  }

  /** How long the next attempt at this node waits. */
  Duration patience(JournalApi node, Q request) {
    return silent.contains(node) && request.getSerializedSize() <= SMALL_BYTES
        ? LATER_ATTEMPT
        : ATTEMPT;
  }

  /** Sends the request, unless the last attempt at this node has sent it and got no answer. */
  CompletableFuture<A> attempt(JournalApi node, Q request) {
    Call<Q, A> earlier = pending.remove(node);
    Call<Q, A> call =
        earlier != null && earlier.request().equals(request)
            ? earlier
            : new Call<>(request, method.apply(node, request));
    return call.answer()
        .copy()
        .orTimeout(patience(node, request).toMillis(), TimeUnit.MILLISECONDS)
        // Asynchronous, or the caller would continue on the timer's thread.
        .exceptionallyComposeAsync(
            failure -> {
              if (!(failure instanceof TimeoutException)) {
                return CompletableFuture.failedFuture(failure);
              }
              pending.put(node, call);
              silent.add(node);
              return CompletableFuture.failedFuture(
                  new VecraftException(ifLate, "the journal did not answer in time"));
            },
            Context.current().wrap(THREADS));
  }
}
