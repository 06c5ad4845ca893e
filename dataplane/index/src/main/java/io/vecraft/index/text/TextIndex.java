package io.vecraft.index.text;

import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The words of the text fields of a shard. It follows the shard's rows: background threads call
 * {@link #follow}, and a read that needs more rows indexes them itself. It is only a view of the
 * rows, so it starts again from the first one if its files are damaged or Lucene fails.
 *
 * <p>A row also indexes the terms of the version that it ends. The statistics of any moment are
 * therefore a difference of two counts, and nothing is ever deleted.
 *
 * <p>Safe for many threads. Lucene is loaded with the first row.
 */
public final class TextIndex implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TextIndex.class);

  /** How long a thread indexes before others get the lock. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Without reads, the buffer on the heap is emptied this often. */
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A failure that repeats itself must not keep a core busy. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * What {@link TextCommit#write} stored.
   *
   * @param rows as {@link TextCommit#rows()}
   */
  public record Stored(Path directory, List<StoredFile> files, int rows) {}

  private final List<IndexedField> fields;
  private final TextRows rows;

  /** Fair, so that a read waits for one turn only. It guards all writes to the fields below. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private volatile @Nullable Stored unopened;
  private volatile @Nullable Segments segments;
  private volatile int indexed;
  private volatile long refreshed = System.nanoTime();
  private volatile long retryAt = System.nanoTime();
  private volatile boolean closed;

  /**
   * An index that has yet to follow the rows.
   *
   * @param fields with distinct paths
   * @param stored where it continues; ignored if it has other fields or more rows
   */
  public TextIndex(List<IndexedField> fields, TextRows rows, Optional<Stored> stored) {
    this.fields = List.copyOf(fields);
    this.rows = rows;
    this.unopened = stored.filter(files -> files.rows() <= rows.size()).orElse(null);
    this.indexed = unopened == null ? 0 : unopened.rows();
  }

  public List<IndexedField> fields() {
    return fields;
  }

  /** The number of rows that are indexed. */
  public int indexed() {
    return indexed;
  }

  /** The rows that wait for {@link #follow}; none while it pauses after a failure. */
  public int backlog() {
    return isPaused() ? 0 : rows.size() - indexed;
  }

  /** Whether it does nothing for now because Lucene has failed, or for good. */
  public boolean isPaused() {
    return closed || System.nanoTime() - retryAt < 0;
  }

  /**
   * Indexes rows for a moment.
   *
   * @param wait whether to wait for another thread that indexes, rather than to leave it the work
   * @return whether it indexed any
   */
  public boolean follow(boolean wait) {
    boolean due = segments != null && System.nanoTime() - refreshed > REFRESH_NANOS;
    if (backlog() == 0 && unopened == null && !due) {
      return false;
    }
    if (wait) {
      lock.lock();
    } else if (lock.hasQueuedThreads() || !lock.tryLock()) {
      return false;
    }
    try {
      int before = indexed;
      turn(rows.size(), due);
      return indexed != before;
    } finally {
      lock.unlock();
    }
  }

  /**
   * The rows below {@code end}. It indexes missing ones for a moment, and is empty if more are
   * missing; the caller then asks again. Concurrent reads share one refresh.
   *
   * @param waitNanos how long to wait for another thread that indexes
   */
  public Optional<TextView> view(int end, long waitNanos) throws InterruptedException {
    Optional<TextView> view = refreshedView(end);
    if (view.isPresent() || !lock.tryLock(waitNanos, TimeUnit.NANOSECONDS)) {
      return view;
    }
    try {
      return refreshedView(end)
          .or(() -> {
            turn(end, true);
            return refreshedView(end);
          });
    } finally {
      lock.unlock();
    }
  }

  /** The rows below {@code end}, if that needs no indexing and no refresh. It never waits. */
  public Optional<TextView> refreshedView(int end) {
    Segments now = segments;
    return Optional.ofNullable(now == null ? null : now.view(end));
  }

  /** Adds rows below {@code end}, and refreshes if it has reached that and is asked to. */
  private void turn(int end, boolean refresh) {
    if (isPaused() || !attempt(this::open)) {
      return;
    }
    long until = System.nanoTime() + TURN_NANOS;
    while (indexed < end && System.nanoTime() - until < 0) {
      // Outside the attempt: a damaged block of the rows is no failure of this index.
      byte[] added = rows.added(indexed);
      byte[] ended = rows.ended(indexed);
      if (!attempt(() -> segments().add(added, ended))) {
        return;
      }
      indexed = segments().size();
    }
    if (refresh && indexed >= end) {
      refreshed = System.nanoTime();
      attempt(() -> segments().refresh());
    } else {
      attempt(() -> segments().limitHeap());
    }
  }

  private Segments segments() {
    return Objects.requireNonNull(segments);
  }

  private void open() throws IOException {
    Stored stored = unopened;
    if (stored != null) {
      unopened = null;
      try {
        segments = Segments.open(fields, stored, Merges.Pool.OF_PROCESS);
      } catch (IOException | RuntimeException e) {
        LOG.warn("the text index in {} is rebuilt: {}", stored.directory(), e.getMessage());
      }
    }
    if (segments == null) {
      indexed = 0;
      segments = Segments.create(fields, Merges.Pool.OF_PROCESS);
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private boolean attempt(Step step) {
    boolean done = false;
    try {
      step.run();
      done = true;
    } catch (IOException | RuntimeException e) {
      LOG.error("the text index of the fields {} has failed and is rebuilt", fields, e);
    } finally {
      if (!done) {
        retryAt = System.nanoTime() + RETRY_NANOS;
        discard();
      }
    }
    return done;
  }

  private void discard() {
    Segments old = segments;
    segments = null;
    unopened = null;
    indexed = 0;
    if (old != null) {
      old.close();
    }
  }

  /** Starts again from the first row, because a stored file that it may have mapped is damaged. */
  public void rebuild() {
    lock.lock();
    try {
      discard();
    } finally {
      lock.unlock();
    }
  }

  /** The files with the rows that are indexed now; empty if there are none. */
  public Optional<TextCommit> commit() {
    lock.lock();
    try {
      TextCommit[] commit = new TextCommit[1];
      if (indexed > 0 && attempt(this::open) && indexed > 0) {
        attempt(() -> commit[0] = segments().commit());
      }
      return Optional.ofNullable(commit[0]);
    } finally {
      lock.unlock();
    }
  }

  /** Memory outside the heap; mapped files count. */
  public long offHeapBytes() {
    Stored stored = unopened;
    if (stored != null) {
      return stored.files().stream().mapToLong(StoredFile::length).sum();
    }
    Segments now = segments;
    return now == null ? 0 : now.bytes();
  }

  /** Frees the memory; views and commits that are open keep theirs. */
  @Override
  public void close() {
    closed = true;
    rebuild();
  }
}
