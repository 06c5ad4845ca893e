package io.vecraft.edge.auth;

import io.vecraft.common.Threads;
import io.vecraft.journal.catalog.CatalogSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Brings the catalog up to date for calls whose key this process does not know: it may have been
 * created at another gateway a moment ago. Calls share a refresh that starts after they came, and
 * there are at most five a second, so that invented keys cost little. Safe for concurrent use.
 */
public final class KeyRefresh {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final CatalogSource catalogs;
  private final Executor blocking;

  // Guarded by this.
  private Optional<CompletableFuture<Void>> next = Optional.empty();
  private long startNanos = System.nanoTime() - PAUSE_NANOS;

  /**
   * A refresh of catalogs.
   *
   * @param blocking runs calls that may block
   */
  public KeyRefresh(CatalogSource catalogs, Executor blocking) {
    this.catalogs = catalogs;
    this.blocking = blocking;
  }

  /** Completes after a refresh that started after this call, also if it failed. */
  public synchronized CompletableFuture<Void> join() {
    if (next.isEmpty()) {
      long wait = Math.max(0, startNanos + PAUSE_NANOS - System.nanoTime());
      Executor later = CompletableFuture.delayedExecutor(wait, TimeUnit.NANOSECONDS, blocking);
      next =
          Optional.of(
              Threads.ended("refreshing keys", CompletableFuture.runAsync(this::refresh, later)));
    }
    return next.get();
  }

  private void refresh() {
    synchronized (this) {
      startNanos = System.nanoTime();
      next = Optional.empty();
    }
    catalogs.refresh();
  }
}
