package io.vecraft.index.text;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.lucene.index.MergePolicy.OneMerge;
import org.apache.lucene.index.MergeRateLimiter;
import org.apache.lucene.index.MergeScheduler;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.RateLimitedIndexOutput;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the merges of one index on the threads that all indexes share. Adding and refreshing never
 * wait for a merge. Thread-safe.
 *
 * <p>A merge is taken from the writer only by the thread that runs it, because a writer that closes
 * waits for all that were taken. A large one that finds no room is handed back.
 */
final class Merges extends MergeScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(Merges.class);

  /**
   * The threads of all indexes.
   *
   * @param large a permit for each large merge that may run at a time
   * @param largeBytes of the segments of a large merge together
   */
  record Pool(Executor threads, Semaphore large, long largeBytes) {
    private static final long LARGE_BYTES = 8 << 20;

    /** Short, so that no thread outlives the last index for long. */
    private static final long IDLE_SECONDS = 1;

    static final Pool OF_PROCESS = of(Math.max(2, Runtime.getRuntime().availableProcessors() / 2));

    /** One thread is kept from large merges, or single writes would pile up segments meanwhile. */
    private static Pool of(int count) {
      var threads =
          new ThreadPoolExecutor(
              count,
              count,
              IDLE_SECONDS,
              TimeUnit.SECONDS,
              new LinkedBlockingQueue<>(),
              Thread.ofPlatform().name("text-merge-", 0).daemon().factory());
      threads.allowCoreThreadTimeOut(true);
      return new Pool(threads, new Semaphore(count - 1), LARGE_BYTES);
    }
  }

  private final Pool pool;

  /** An index is in the queue of the pool once at most. */
  private final AtomicBoolean queued = new AtomicBoolean();

  private final AtomicBoolean postponed = new AtomicBoolean();

  Merges(Pool pool) {
    this.pool = pool;
  }

  /** Whether a merge was handed back and has room now; the writer must then look for it again. */
  boolean takePostponed() {
    return pool.large().availablePermits() > 0 && postponed.getAndSet(false);
  }

  @Override
  public void merge(MergeSource source, MergeTrigger trigger) {
    enqueue(source);
  }

  private void enqueue(MergeSource source) {
    if (source.hasPendingMerges() && queued.compareAndSet(false, true)) {
      pool.threads().execute(() -> runNext(source));
    }
  }

  private void runNext(MergeSource source) {
    queued.set(false);
    try {
      OneMerge merge = source.getNextMerge();
      if (merge != null) {
        run(source, merge);
        // The new segment may complete the next merge.
        enqueue(source);
      }
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      // The writer has closed itself, so the next row or refresh has the index rebuilt.
      LOG.warn("a merge of a text index has failed", e);
    }
  }

  private void run(MergeSource source, OneMerge merge) throws IOException {
    boolean large = merge.totalBytesSize() >= pool.largeBytes();
    if (large && !pool.large().tryAcquire()) {
      source.onMergeFinished(merge);
      postponed.set(true);
      return;
    }
    try {
      source.merge(merge);
    } finally {
      if (large) {
        pool.large().release();
      }
    }
  }

  /** The limiter has no rate here: it ends a merge promptly when the index is closed. */
  @Override
  public Directory wrapForMerge(OneMerge merge, Directory directory) {
    var limiter = new MergeRateLimiter(merge.getMergeProgress());
    return new FilterDirectory(directory) {
      @Override
      public IndexOutput createOutput(String name, IOContext context) throws IOException {
        return new RateLimitedIndexOutput(limiter, in.createOutput(name, context));
      }
    };
  }
}
