package io.vecraft.bench;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/** Waits for other processes and threads. */
public final class Waits {
  public static final Duration LIMIT = Duration.ofMinutes(30);
  public static final Duration PAUSE = Duration.ofMillis(20);

  private Waits() {}

  /** Returns when the condition holds, and fails if that takes longer than {@link #LIMIT}. */
  public static void until(BooleanSupplier condition, String what) {
    long began = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - began > LIMIT.toNanos()) {
        throw new IllegalStateException(
            "waited %d minutes for %s".formatted(LIMIT.toMinutes(), what));
      }
      sleep(PAUSE);
    }
  }

  public static void sleep(Duration time) {
    LockSupport.parkNanos(time.toNanos());
  }

  /** Runs the work on a new thread. Joining it reports its failure. */
  public static CompletableFuture<Void> inBackground(Runnable work) {
    return CompletableFuture.runAsync(work, Thread.ofPlatform()::start);
  }

  /** Runs the work on so many threads, each with its number, and returns when all have ended. */
  public static void inParallel(int threads, IntConsumer work) {
    var running = new CompletableFuture<?>[threads];
    Arrays.setAll(running, number -> inBackground(() -> work.accept(number)));
    CompletableFuture.allOf(running).join();
  }
}
