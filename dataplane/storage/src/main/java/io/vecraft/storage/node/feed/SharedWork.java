package io.vecraft.storage.node.feed;

import com.google.common.base.Throwables;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Work of one thread in which a bounded number of others take part. Thread-safe. */
public final class SharedWork implements AutoCloseable {
  private final int helpers;
  private final boolean isUrgent;
  private final Semaphore places;
  private final BooleanSupplier step;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile boolean closed;

  /**
   * @param step does a little; false if there is nothing to do now
   */
  public SharedWork(int helpers, BooleanSupplier step) {
    this(helpers, false, step);
  }

  private SharedWork(int helpers, boolean isUrgent, BooleanSupplier step) {
    this.helpers = helpers;
    this.isUrgent = isUrgent;
    this.places = new Semaphore(helpers);
    this.step = step;
  }

  /** Work in which all others take part, in turns with their own. */
  public static SharedWork urgent(BooleanSupplier step) {
    return new SharedWork(Integer.MAX_VALUE, true, step);
  }

  boolean isUrgent() {
    return isUrgent;
  }

  /** Takes a step if there is room; whether anything was done. */
  boolean help() {
    if (closed || !places.tryAcquire()) {
      return false;
    }
    try {
      return step.getAsBoolean();
    } catch (RuntimeException | Error e) {
      // It is the owner's failure: the helper has other work that must go on.
      failure.compareAndSet(null, e);
      closed = true;
      return false;
    } finally {
      places.release();
    }
  }

  /** Waits for the steps under way, and throws what one has failed with. Called once. */
  @Override
  public void close() {
    closed = true;
    places.acquireUninterruptibly(helpers);
    Throwable failed = failure.get();
    if (failed != null) {
      Throwables.throwIfUnchecked(failed);
    }
  }
}
