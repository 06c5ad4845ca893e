package io.vecraft.common;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a task on a thread of its own until it is stopped, with a pause before each run.
 *
 * <p>Nothing that a run throws ends the loop, and each failure is {@linkplain Threads#failures
 * counted}. The first failure of a kind, which is the class of its exception, is logged with its
 * stack trace; repetitions are logged at debug level until a run succeeds. If the loop itself
 * fails, the process ends.
 *
 * <p>Runs never overlap, and none starts after the loop was stopped. Safe for concurrent use.
 */
public final class BackgroundLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundLoop.class);

  private final String name;
  private volatile Supplier<Duration> pause;
  private final Task task;

  private final Semaphore wakeups = new Semaphore(0);
  private final Set<Class<?>> failures = new HashSet<>(); // of the thread
  private volatile Optional<Thread> thread = Optional.empty();
  private volatile boolean stopped;

  /** One run. */
  @FunctionalInterface
  public interface Task {
    /** Runs once. */
    void run() throws InterruptedException;
  }

  /**
   * A loop that has not been started.
   *
   * @param name of the thread, also in the log
   * @param pause before each run
   */
  public BackgroundLoop(String name, Duration pause, Task task) {
    this(name, () -> pause, task);
  }

  /** The same, with a pause that is chosen after each run. */
  public BackgroundLoop(String name, Supplier<Duration> pause, Task task) {
    this.name = name;
    this.pause = pause;
    this.task = task;
  }

  /** Has it run rarely while the server is idle. Call it before the start. */
  public BackgroundLoop restingWith(Idleness idleness) {
    Supplier<Duration> usual = pause;
    Runnable wake = this::wake;
    pause = () -> idleness.pause(usual.get(), wake);
    return this;
  }

  /** Starts a virtual thread; the first run comes after a pause, or at once after {@link #wake}. */
  public BackgroundLoop start() {
    return start(Threads.virtual(name));
  }

  /**
   * The same on a platform thread, for runs that compute for long, must be punctual, or continue
   * while the process is idle: waking a virtual thread wakes several others.
   */
  public BackgroundLoop startOnPlatform() {
    return start(Threads.platform(name));
  }

  private BackgroundLoop start(Thread.Builder builder) {
    assert thread.isEmpty() : name + " is started twice";
    builder.uncaughtExceptionHandler((_, e) -> Threads.halt(name + " cannot be repeated", e));
    thread = Optional.of(builder.unstarted(this::run));
    thread.get().start();
    return this;
  }

  /**
   * Ends the present pause. During a run, and before the start, it cancels the next one. Several
   * calls count as one.
   */
  public void wake() {
    wakeups.release();
  }

  private void run() {
    while (!stopped) {
      Duration paused = pause.get();
      try {
        // Whether it was woken makes no difference.
        boolean unused = wakeups.tryAcquire(paused.toNanos(), TimeUnit.NANOSECONDS);
        wakeups.drainPermits();
        if (!stopped) {
          runOnce();
        }
      } catch (Throwable e) {
        report(e);
      }
    }
  }

  private void runOnce() throws InterruptedException {
    task.run();
    if (!failures.isEmpty()) {
      failures.clear();
      LOG.info("{} succeeds again", name);
    }
  }

  private void report(Throwable failure) {
    if (stopped) {
      LOG.debug("{} failed while it was being stopped", name, failure);
      return;
    }
    Threads.FAILURES.increment();
    if (failures.add(failure.getClass())) {
      LOG.warn("{} failed and is repeated", name, failure);
    } else {
      LOG.debug("{} failed again", name, failure);
    }
  }

  /** Starts no more runs; returns at once. The task itself may call it. */
  public void stop() {
    stopped = true;
    wake();
  }

  /** Stops, and waits for the run in progress without interrupting it. */
  @Override
  public void close() {
    stop();
    join(Duration.ofNanos(Long.MAX_VALUE));
  }

  /**
   * Stops, and waits for the run in progress without interrupting it.
   *
   * @return whether it has ended in time
   */
  public boolean close(Duration patience) {
    stop();
    return join(patience);
  }

  /**
   * Stops, interrupts the run in progress and waits for it.
   *
   * @param patience zero to return at once
   * @return whether it has ended in time
   */
  public boolean interrupt(Duration patience) {
    stop();
    thread.ifPresent(Thread::interrupt);
    return join(patience);
  }

  private boolean join(Duration patience) {
    Thread running = thread.orElse(null);
    assert Thread.currentThread() != running : name + " waits for itself";
    if (running == null || running.getState() == Thread.State.NEW) {
      return true;
    }
    try {
      return running.join(patience);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
