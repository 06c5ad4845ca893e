package io.vecraft.coordinator.read;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Context;
import io.vecraft.common.Threads;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.read.ReadPlan.Target;
import io.vecraft.storage.read.ShardReader;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * Lends the cores that no read uses to a search of several shards in this process. Safe for
 * concurrent use. Invariants:
 *
 * <ul>
 *   <li>A helper begins a part only while reads and helpers together do not outnumber the cores.
 *   <li>The thread of the read takes parts too, so it never waits for a helper to start.
 *   <li>No helper works for a read after {@link #share} has returned.
 * </ul>
 */
final class IdleCores {
  /** The search of a smaller shard is too short to pay for waking a thread. */
  static final int RECORDS_MIN = 100_000;

  /** With more waiting vectors in a shard, its linkers need the cores. */
  static final int UNLINKED_MAX = 1_000;

  /** Under load a core seems idle between two reads, so none is lent for so long after a crowd. */
  static final long CROWDED_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final int CORES = Runtime.getRuntime().availableProcessors();

  /** Its helpers are platform threads, for the reason that {@link RowTurns} gives. */
  static final IdleCores OF_PROCESS =
      new IdleCores(
          CORES,
          Threads.pool("shard-search", CORES, new LinkedBlockingQueue<>()),
          System::nanoTime);

  private final int cores;
  private final Executor threads;
  private final LongSupplier clock;
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger helpers = new AtomicInteger();
  private volatile long crowdedNanos;

  IdleCores(int cores, Executor threads, LongSupplier clock) {
    this.cores = cores;
    this.threads = threads;
    this.clock = clock;
    this.crowdedNanos = clock.getAsLong() - CROWDED_NANOS;
  }

  /** Counts this thread as one that reads shards, until {@link #leave}. */
  void enter() {
    if (reads.incrementAndGet() >= cores) {
      noteCrowd();
    }
  }

  void leave() {
    reads.decrementAndGet();
  }

  private void noteCrowd() {
    long now = clock.getAsLong();
    // Each write would take the field out of the caches of the other cores.
    if (now - crowdedNanos > CROWDED_NANOS / 10) {
      crowdedNanos = now;
    }
  }

  /** Whether a read of these shards is to {@link #share} its parts now. */
  boolean wouldHelp(List<Target> targets, PartKind kind) {
    if (targets.size() < 2
        || (kind != PartKind.QUERY_SEARCH && kind != PartKind.QUERY_SCAN)
        || clock.getAsLong() - crowdedNanos < CROWDED_NANOS) {
      return false;
    }
    // Ids are hashed, so one shard stands for all.
    ShardReader first = targets.getFirst().reader();
    return first.localRecords() >= RECORDS_MIN && first.unlinkedVectors() <= UNLINKED_MAX;
  }

  /**
   * Runs the parts 0 to {@code count - 1} on this thread and on idle cores, until one fails. The
   * caller has {@linkplain #enter entered}.
   *
   * @return a function to use in place of {@code part}, once for each number. It returns or throws
   *     what the part has, and runs a part that has no outcome yet.
   */
  <T> IntFunction<T> share(int count, IntFunction<T> part) {
    var parts = new Parts<>(count, part);
    // With the caller's contexts, a part is traced and reserves its memory for the request.
    Runnable help =
        Context.current().wrap(io.opentelemetry.context.Context.current().wrap(parts::help));
    try {
      for (int i = 1; i < count && takeCore(); i++) {
        start(help);
      }
      while (parts.runNext(/* isHelper= */ false)) {
        // The helpers take from the same parts.
      }
    } finally {
      parts.skipRest();
      CurrentRequest.awaitHelpers(() -> Uninterruptibles.awaitUninterruptibly(parts.open));
    }
    return parts::outcome;
  }

  private boolean takeCore() {
    int free = cores - reads.get();
    return helpers.getAndUpdate(present -> present < free ? present + 1 : present) < free;
  }

  private void start(Runnable help) {
    try {
      threads.execute(help);
    } catch (RuntimeException | Error e) {
      helpers.decrementAndGet();
      throw e;
    }
  }

  /** The parts of one read. They begin in the order of their numbers. */
  private final class Parts<T> {
    private final int count;
    private final IntFunction<T> part;
    private final AtomicReferenceArray<T> answers;
    private final AtomicReferenceArray<Throwable> failures;
    private final AtomicInteger next = new AtomicInteger();
    private final CountDownLatch open;

    Parts(int count, IntFunction<T> part) {
      this.count = count;
      this.part = part;
      this.answers = new AtomicReferenceArray<>(count);
      this.failures = new AtomicReferenceArray<>(count);
      this.open = new CountDownLatch(count);
    }

    void help() {
      try {
        while (reads.get() + helpers.get() <= cores && runNext(/* isHelper= */ true)) {
          // A read that has arrived meanwhile gets its core back after this part.
        }
      } finally {
        helpers.decrementAndGet();
      }
    }

    /** Returns false if no part is left. */
    boolean runNext(boolean isHelper) {
      int number = next.getAndIncrement();
      if (number >= count) {
        return false;
      }
      try {
        answers.set(number, part.apply(number));
      } catch (Throwable e) {
        // Only the thread of the request may wait for memory, so it tries such a part again.
        if (!(isHelper && e instanceof VecraftException v && v.code() == ErrorCode.BACK_PRESSURE)) {
          failures.set(number, e);
        }
        skipRest();
      } finally {
        open.countDown();
      }
      return true;
    }

    void skipRest() {
      for (int skipped = next.getAndSet(count); skipped < count; skipped++) {
        open.countDown();
      }
    }

    T outcome(int number) {
      Throwable failure = failures.get(number);
      if (failure != null) {
        Throwables.throwIfUnchecked(failure);
        throw new IllegalStateException("reading a shard failed", failure);
      }
      T answer = answers.get(number);
      return answer == null ? part.apply(number) : answer;
    }
  }
}
