package io.vecraft.coordinator.read;

import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.common.error.VecraftException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the replicas of a collection up to date in the background, so that bounded reads seldom
 * have to wait for that. At most one sync of a collection is in flight. Safe for concurrent use.
 */
final class EarlySyncs implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EarlySyncs.class);
  private static final long TIMEOUT_MS = 1_000;

  private final Set<Long> inFlight = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Threads.executor("early-sync");

  /** Returns at once. */
  void start(long collectionId, Consumer<Deadline> sync) {
    if (inFlight.add(collectionId)) {
      try {
        threads.execute(() -> run(collectionId, sync));
      } catch (RejectedExecutionException closed) {
        inFlight.remove(collectionId);
      }
    }
  }

  private void run(long collectionId, Consumer<Deadline> sync) {
    Deadline deadline = Deadline.afterMillis(TIMEOUT_MS);
    try {
      sync.accept(deadline);
    } catch (VecraftException e) {
      LOG.debug("collection {} was not synced early: {}", collectionId, e.toString());
      // Otherwise each read would ask a journal that refuses at once.
      LockSupport.parkNanos(deadline.remainingNanos());
    } finally {
      inFlight.remove(collectionId);
    }
  }

  /** Waits for the syncs in flight: an interrupt would close the files that they read. */
  @Override
  public void close() {
    threads.close();
  }
}
