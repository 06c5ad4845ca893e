package io.vecraft.storage.node.budget;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Limits a thread's work in the background to a part of one core, and to less while other work is
 * late. Not thread-safe.
 */
public final class CpuShare {
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** A thread that was not scheduled for long has not worked for that time. */
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  private final double ofOneCore;
  private final BooleanSupplier isLate;
  private final int furtherCores;
  private long began = System.nanoTime();

  /**
   * @param ofAllCores part of the cores of this machine; one thread uses one of them at most
   * @param isLate whether other work is: the thread then works for a tenth of the time at most
   */
  public CpuShare(double ofAllCores, BooleanSupplier isLate) {
    this(ofAllCores, Runtime.getRuntime().availableProcessors(), isLate);
  }

  public CpuShare(double ofAllCores, int cores, BooleanSupplier isLate) {
    this.ofOneCore = Math.min(1, ofAllCores * cores);
    this.furtherCores = Math.max(0, (int) (ofAllCores * cores) - 1);
    this.isLate = isLate;
  }

  /** The whole cores of the share that other threads may use. */
  public int furtherCores() {
    return furtherCores;
  }

  /** Called between small steps of the work; sleeps when the thread has used its share. */
  public void pause() {
    long worked = System.nanoTime() - began;
    if (worked < SLICE_NANOS) {
      return;
    }
    long pause = pauseAfter(worked);
    if (pause > 0) {
      try {
        TimeUnit.NANOSECONDS.sleep(pause);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    began = System.nanoTime();
  }

  long pauseAfter(long workedNanos) {
    if (isLate.getAsBoolean()) {
      return PAUSE_NANOS_MAX;
    }
    return Math.min(PAUSE_NANOS_MAX, (long) (workedNanos * (1 / ofOneCore - 1)));
  }
}
