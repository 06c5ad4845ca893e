package io.vecraft.journal.client;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractFutureStub;
import io.vecraft.common.Threads;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.WireErrors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Calls to a journal node, with the errors of this project instead of those of the transport. */
final class JournalCalls {
  private static final Executor THREADS = Threads.executor("journal-answer");

  private JournalCalls() {}

  /** A stub for {@link #future}, which changes threads once, instead of at each event of a call. */
  static <S extends AbstractFutureStub<S>> S stub(S stub, Duration timeout) {
    return stub.withExecutor(MoreExecutors.directExecutor())
        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** The answer of a blocking call; {@code unavailable} when the transport failed. */
  static <T> T call(Supplier<T> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      throw error(e, ErrorCode.UNAVAILABLE);
    }
  }

  /**
   * The answer of a call that is in progress. What follows it never runs on a transport's thread.
   *
   * @param ifBroken the error when the transport failed, and it is not known what happened
   */
  static <T> CompletableFuture<T> future(ListenableFuture<T> call, ErrorCode ifBroken) {
    var answer = new CompletableFuture<T>();
    Futures.addCallback(
        call,
        new FutureCallback<T>() {
          @Override
          public void onSuccess(T value) {
            answer.complete(value);
          }

          @Override
          public void onFailure(Throwable e) {
            answer.completeExceptionally(error(e, ifBroken));
          }
        },
        call.isDone() ? MoreExecutors.directExecutor() : THREADS);
    return answer;
  }

  /** The error that the journal sent, or {@code ifBroken}. */
  static VecraftException error(Throwable e, ErrorCode ifBroken) {
    return WireErrors.ofCall(e, "the journal", ifBroken);
  }
}
