package io.vecraft.storage.node.feed;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TailRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The catalog of the newest SYSTEM record that can be seen, ahead of the partitions' frontiers.
 * Pulls on the thread of a waiting caller, and when the tail announces something; a pull that fails
 * is repeated. Thread-safe.
 */
public final class CatalogFollower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogFollower.class);
  private static final int PULL_RECORDS = 1_000;
  private static final long PULL_BYTES = 8L << 20;
  private static final long POLL_MS = 5;
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration IDLE = Duration.ofHours(1);

  private final JournalApi journal;
  private final Consumer<Catalog> onChange;
  private final ReentrantLock lock = new ReentrantLock();
  private final BackgroundLoop retries;

  // Guarded by lock.
  private long nextOffset = 1;

  private volatile Catalog catalog;
  private volatile long closed;
  private volatile boolean isBehind;
  private volatile boolean hasNoTail;
  private Optional<JournalApi.Subscription> tail = Optional.empty();

  /**
   * @param onChange called with each newer catalog, one call at a time, before {@link #catalog()}
   *     returns it
   */
  public CatalogFollower(JournalApi journal, Partitions partitions, Consumer<Catalog> onChange) {
    this.journal = journal;
    this.onChange = onChange;
    this.catalog = Catalog.empty(partitions);
    this.retries =
        new BackgroundLoop("catalog", () -> isBehind || hasNoTail ? RETRY : IDLE, this::retry);
  }

  /** Reads all there is and follows what comes. */
  public void start() {
    refresh();
    retries.start();
    tail =
        Optional.of(
            journal.tail(
                TailRequest.newBuilder()
                    .setPartition(Partitions.SYSTEM)
                    .setFromOffset(nextOffset)
                    .setRecordsOnly(true)
                    .build(),
                new JournalApi.TailListener() {
                  @Override
                  public void onRecords(PullResponse batch) {
                    refreshOrRetry();
                  }

                  @Override
                  public void onEnd(Throwable cause) {
                    LOG.debug("tail of SYSTEM ended: {}", cause.toString());
                    hasNoTail = true;
                    retries.wake();
                  }
                }));
  }

  private void refreshOrRetry() {
    try {
      refresh();
    } catch (RuntimeException | Error e) {
      // No further record may come that would announce the missing ones.
      isBehind = true;
      retries.wake();
    }
  }

  private void retry() {
    if (!isBehind && !hasNoTail) {
      return;
    }
    isBehind = false;
    try {
      refresh();
    } catch (VecraftException e) {
      isBehind = true;
      LOG.info("SYSTEM cannot be read for now: {}", e.toString());
    } catch (RuntimeException | Error e) {
      isBehind = true;
      throw e;
    }
  }

  /** Takes over whatever SYSTEM has now. */
  private void refresh() {
    lock.lock();
    try {
      refreshLocked();
    } finally {
      lock.unlock();
    }
  }

  private void refreshLocked() {
    PullResponse response;
    do {
      response =
          journal.pull(
              PullRequest.newBuilder()
                  .setPartition(Partitions.SYSTEM)
                  .setFromOffset(nextOffset)
                  .setMaxRecords(PULL_RECORDS)
                  .setMaxBytes(PULL_BYTES)
                  .build());
      Catalog next = catalog;
      for (Record record : response.getRecordsList()) {
        FeatureLevels.requireKnown(Partitions.SYSTEM, record);
        next = next.apply(record);
      }
      if (next != catalog) {
        onChange.accept(next);
        catalog = next;
      }
      // Only now, so that records whose catalog was not taken over are pulled again.
      nextOffset = Math.max(nextOffset, response.getNextOffset());
      closed = Math.max(closed, response.getClosedStamp());
    } while (nextOffset <= response.getLastOffset());
  }

  public Catalog catalog() {
    return catalog;
  }

  /** Waits until the catalog holds everything up to {@code stamp}. */
  public void await(long stamp, Deadline deadline) {
    try {
      while (closed < stamp) {
        deadline.check("waiting for the catalog");
        if (lock.tryLock(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS)) {
          try {
            if (closed < stamp) {
              refreshLocked();
            }
          } finally {
            lock.unlock();
          }
        }
        if (closed < stamp) {
          Thread.sleep(POLL_MS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VecraftException(ErrorCode.UNAVAILABLE, "interrupted while waiting");
    }
  }

  @Override
  public void close() {
    retries.close();
    tail.ifPresent(JournalApi.Subscription::close);
  }
}
