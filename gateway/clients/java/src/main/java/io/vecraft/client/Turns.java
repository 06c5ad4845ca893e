package io.vecraft.client;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Bounds the attempts in flight, each of which has a connection. Safe for concurrent use. */
final class Turns {
  static final int MAX = 100;

  private final Executor threads;

  // Guarded by this.
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int running;

  Turns(Executor threads) {
    this.threads = threads;
  }

  /** Begins an attempt now, or after those that came earlier. It must call {@link #end} once. */
  void begin(Runnable attempt) {
    synchronized (this) {
      if (running == MAX) {
        waiting.add(attempt);
        return;
      }
      running++;
    }
    attempt.run();
  }

  void end() {
    Runnable next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        running--;
        return;
      }
    }
    try {
      threads.execute(next);
    } catch (RejectedExecutionException e) {
      // The client is closed, which has ended all calls.
    }
  }
}
