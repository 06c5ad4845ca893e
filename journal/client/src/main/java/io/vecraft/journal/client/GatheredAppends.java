package io.vecraft.journal.client;

import io.opentelemetry.context.Context;
import io.vecraft.common.Threads;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendBatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Lets the small appends of one partition share calls, and with them rounds of the clock, entries
 * of the consensus log and syncs. While {@value #CALLS} calls are in flight, further appends
 * gather, and leave together when one of these ends. Safe for concurrent use.
 */
final class GatheredAppends {
  /** With one, two writers would take turns, and each would wait twice as long. */
  static final int CALLS = 2;

  /** A larger call gains nothing from company, so it neither waits nor makes others wait. */
  static final int BYTES_MAX = 256 << 10;

  /** A call that takes longer, as during an election, holds back no others any more. */
  static final Duration WAIT_MAX = Duration.ofMillis(100);

  private final Function<AppendBatchRequest, CompletableFuture<AppendBatchResponse>> journal;
  private final Duration waitMax;

  // Guarded by this. Nothing is gathered while fewer than CALLS are in flight.
  private List<Waiting> gathered = new ArrayList<>();
  private int gatheredBytes;
  private int inFlight;

  private record Waiting(
      AppendBatchRequest request, Context trace, CompletableFuture<AppendBatchResponse> answer) {}

  GatheredAppends(
      Function<AppendBatchRequest, CompletableFuture<AppendBatchResponse>> journal,
      Duration waitMax) {
    this.journal = journal;
    this.waitMax = waitMax;
  }

  /** The results of these appends, or the failure of the call that they were in. */
  CompletableFuture<AppendBatchResponse> append(AppendBatchRequest request) {
    if (request.getSerializedSize() >= BYTES_MAX) {
      return journal.apply(request);
    }
    var waiting = new Waiting(request, Context.current(), new CompletableFuture<>());
    List<Waiting> leaving;
    synchronized (this) {
      gathered.add(waiting);
      gatheredBytes += request.getSerializedSize();
      leaving = takeIfDue();
    }
    send(leaving);
    return waiting.answer;
  }

  private void ended() {
    List<Waiting> leaving;
    synchronized (this) {
      inFlight--;
      leaving = takeIfDue();
    }
    send(leaving);
  }

  private List<Waiting> takeIfDue() {
    if (gathered.isEmpty() || (inFlight >= CALLS && gatheredBytes < BYTES_MAX)) {
      return List.of();
    }
    List<Waiting> taken = gathered;
    gathered = new ArrayList<>();
    gatheredBytes = 0;
    inFlight++;
    return taken;
  }

  private void send(List<Waiting> batch) {
    if (batch.isEmpty()) {
      return;
    }
    var request = AppendBatchRequest.newBuilder();
    batch.forEach(waiting -> request.mergeFrom(waiting.request));
    // A span has one parent, so the call is part of the first writer's trace.
    var call =
        CompletableFuture.completedFuture(request.build())
            .thenCompose(batch.getFirst().trace.wrapFunction(journal));
    var counted =
        new CompletableFuture<Void>()
            .completeOnTimeout(null, waitMax.toNanos(), TimeUnit.NANOSECONDS);
    Threads.whenDone(counted, (_, _) -> ended());
    Threads.whenDone(
        call,
        (response, failure) -> {
          counted.complete(null);
          answer(batch, response, failure);
        });
  }

  private static void answer(List<Waiting> batch, AppendBatchResponse all, Throwable failure) {
    int next = 0;
    for (Waiting waiting : batch) {
      if (failure != null) {
        waiting.answer.completeExceptionally(failure);
      } else {
        int first = next;
        next += waiting.request.getAppendsCount();
        waiting.answer.complete(
            AppendBatchResponse.newBuilder()
                .addAllResults(all.getResultsList().subList(first, next))
                .build());
      }
    }
  }
}
