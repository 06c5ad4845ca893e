package io.vecraft.coordinator.read;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Context;
import io.vecraft.common.Threads;
import io.vecraft.common.load.CurrentRequest;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the rows of one batch on several threads. A thread takes rows for a short turn and then
 * queues behind the other batches, so that a small batch does not wait for the end of a large one.
 */
final class RowTurns {
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final int CORES = Runtime.getRuntime().availableProcessors();

  /** Calls of one batch to other processes at a time; more would queue before single searches. */
  private static final int CALLS = 8;

  /**
   * Platform threads, which the operating system interrupts for other requests. Virtual threads
   * that compute would occupy all carriers, and stop every request that needs one.
   */
  private static final Executor COMPUTING =
      Threads.pool("batch-search", CORES, new LinkedBlockingQueue<>());

  private static final Executor WAITING = Threads.executor("batch-search");

  private final int rows;
  private final IntConsumer work;
  private final Executor threads;
  private final CountDownLatch lanes;
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  private RowTurns(int rows, IntConsumer work, Executor threads, int lanes) {
    this.rows = rows;
    this.work = work;
    // With the caller's contexts, calls to other processes are traced and end when it has gone.
    this.threads =
        Context.current()
            .fixedContextExecutor(io.opentelemetry.context.Context.current().wrap(threads));
    this.lanes = new CountDownLatch(lanes);
  }

  /**
   * Does the work for the rows 0 to {@code rows - 1}. After a failure no further row begins, and it
   * is thrown once those in progress have ended.
   *
   * @param remote whether the work waits for other processes
   */
  static void run(int rows, boolean remote, IntConsumer work) {
    int lanes = Math.min(rows, remote ? CALLS : CORES);
    var turns = new RowTurns(rows, work, remote ? WAITING : COMPUTING, lanes);
    for (int i = 0; i < lanes; i++) {
      turns.threads.execute(turns::turn);
    }
    Runnable wait = () -> Uninterruptibles.awaitUninterruptibly(turns.lanes);
    if (remote) {
      wait.run();
    } else {
      CurrentRequest.awaitHelpers(wait);
    }
    Throwable failure = turns.failure.get();
    if (failure != null) {
      Throwables.throwIfUnchecked(failure);
      throw new IllegalStateException("a row of a batch failed", failure);
    }
  }

  private void turn() {
    long ends = System.nanoTime() + TURN_NANOS;
    try {
      for (int row = take(); row < rows; row = take()) {
        work.accept(row);
        if (System.nanoTime() - ends > 0 && next.get() < rows) {
          threads.execute(this::turn);
          return;
        }
      }
    } catch (Throwable e) {
      failure.compareAndSet(null, e);
      next.set(rows);
    }
    lanes.countDown();
  }

  private int take() {
    return next.getAndIncrement();
  }
}
