package io.vecraft.program.follow;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/**
 * Reads the slot into {@link WaitingKeys} on a dedicated thread, so that PostgreSQL hears from us
 * while Vecraft is away. A second thread watches an ordinary connection, and ends the stream when
 * that fails: a shutdown of PostgreSQL would wait for the reader.
 *
 * <p>PostgreSQL counts a reader as a synchronous standby only after it has confirmed a position. So
 * while the server has such standbys, the stream confirms nothing. It is closed now and then
 * instead, and the slot is advanced by SQL.
 */
final class ChangeStream implements AutoCloseable {
  private static final long SEGMENT_BYTES = 16 << 20;
  private static final Duration ADVANCE_PAUSE_MIN = Duration.ofSeconds(5);
  private static final Duration ADVANCE_PAUSE_MAX = Duration.ofMinutes(1);

  /**
   * PostgreSQL asks once for a reply, after half of {@code wal_sender_timeout}. On an idle stream,
   * the driver replies only if this interval has passed by then, so it must be the shorter one.
   */
  private static final int STATUS_INTERVAL_MS = 250;

  /** A message cannot be read. It would come again, so the slot must be replaced. */
  static final class Unreadable extends SQLException {
    private static final long serialVersionUID = 1L;

    Unreadable(String cause) {
      super(cause + "; a new slot and a scan skip it");
    }
  }

  private record Reader(
      Sql sql, PGReplicationStream stream, Thread thread, AtomicBoolean retired) {}

  final WaitingKeys waiting;
  private final Senders senders;
  private final Sql markers;
  private final Slot slot;
  private final KeyDecoder decoder;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile Reader reader;
  private volatile long delivered;
  private volatile long written;
  private volatile long stored;
  private volatile long heardAt = System.nanoTime();
  private volatile long watchedAt = System.nanoTime();

  // Of the watching thread.
  private boolean hasConfirmed;
  private long advanced;
  private long advancedAt = System.nanoTime();

  /** Delivers the commits from {@code start} on. */
  ChangeStream(Senders senders, Sql markers, Slot slot, KeyDecoder decoder, long start)
      throws SQLException {
    this.senders = senders;
    this.markers = markers;
    this.slot = slot;
    this.decoder = decoder;
    waiting = decoder.waiting;
    delivered = start;
    advanced = slot.confirmed(markers);
    reader = open();
  }

  ChangeStream start(FollowMetrics metrics) {
    reader.thread.start();
    repeating("follow-watch", new AtomicBoolean(), () -> watch(metrics)).start();
    return this;
  }

  private Reader open() throws SQLException {
    Sql sql = senders.connect();
    try {
      slot.advance(sql, stored);
      // The driver would take an idle stream for a broken one.
      sql.connection().setNetworkTimeout(Runnable::run, 0);
      PGReplicationStream stream =
          sql.connection()
              .unwrap(PGConnection.class)
              .getReplicationAPI()
              .replicationStream()
              .logical()
              .withSlotName(Sql.quote(slot.name()))
              .withStartPosition(LogSequenceNumber.valueOf(delivered))
              .withSlotOption("proto_version", 1)
              .withSlotOption("publication_names", slot.name())
              .withSlotOption("messages", true)
              .withStatusInterval(STATUS_INTERVAL_MS, TimeUnit.MILLISECONDS)
              // The driver would confirm keepalives, and with them keys that still wait.
              .withAutomaticFlush(false)
              .start();
      var retired = new AtomicBoolean();
      return new Reader(
          sql, stream, repeating("follow-stream", retired, () -> read(stream)), retired);
    } catch (SQLException e) {
      sql.close();
      throw e;
    }
  }

  private void read(PGReplicationStream stream) throws SQLException {
    try {
      decoder
          .read(Objects.requireNonNull(stream.read(), "the stream has ended"))
          .ifPresent(this::deliver);
      heardAt = System.nanoTime();
    } catch (OutOfMemoryError _) {
      throw new Unreadable("a changed row is too large to read");
    } catch (SQLException e) {
      throw Causes.lasts(e) ? new Unreadable(Causes.message(e)) : e;
    }
  }

  private void watch(FollowMetrics metrics) throws SQLException, InterruptedException {
    // Read before the setting, so no commit up to it waits for a standby that the setting lacks.
    long lsn = stored;
    boolean hasStandbys;
    synchronized (markers) {
      hasStandbys = !markers.text("SHOW synchronous_standby_names").isEmpty();
      written = Sql.lsn(markers.text("SELECT pg_current_wal_insert_lsn()"));
      waiting.noteVisible(Snapshot.take(markers));
      metrics.retainedBytes.set((double) slot.retainedBytes(markers));
    }
    watchedAt = System.nanoTime();
    Duration pause = lsn - advanced > SEGMENT_BYTES ? ADVANCE_PAUSE_MIN : ADVANCE_PAUSE_MAX;
    if (!hasStandbys) {
      hasConfirmed = true;
      reader.stream.setFlushedLSN(LogSequenceNumber.valueOf(lsn));
      reader.stream.setAppliedLSN(LogSequenceNumber.valueOf(lsn));
    } else if (hasConfirmed || (lsn > advanced && watchedAt - advancedAt > pause.toNanos())) {
      reopen();
      hasConfirmed = false;
      advanced = lsn;
      // PostgreSQL reads the WAL again for this, so a slow advance is repeated later.
      advancedAt = System.nanoTime() + 4 * (System.nanoTime() - watchedAt);
    }
    Thread.sleep(500);
  }

  private void reopen() throws SQLException, InterruptedException {
    reader.retired.set(true);
    reader.sql.close();
    reader.thread.join();
    synchronized (markers) {
      senders.endLast(markers);
    }
    reader = open();
    reader.thread.start();
    // If the stream was closed meanwhile, this ends the new reader too.
    requireOpen();
  }

  private interface Step {
    void run() throws SQLException, InterruptedException;
  }

  private Thread repeating(String name, AtomicBoolean retired, Step step) {
    return Thread.ofPlatform()
        .name(name)
        .daemon()
        .unstarted(() -> {
          try {
            while (failure.get() == null) {
              step.run();
            }
          } catch (Throwable e) {
            if (!retired.get()) {
              end(e);
            }
          }
        });
  }

  private synchronized void deliver(long lsn) {
    delivered = lsn;
    notifyAll();
  }

  /**
   * Commits a marker. Once it {@linkplain #await arrives}, so has all that an earlier snapshot
   * sees, and that is on PostgreSQL's disk.
   */
  long mark() throws SQLException {
    synchronized (markers) {
      return Sql.lsn(
          markers.text(
              "SELECT pg_logical_emit_message(true, 'vecraft', ''::text), set_config('synchronous_commit', 'local', true)"));
    }
  }

  synchronized boolean await(long marker, Duration patience) throws SQLException {
    long end = System.nanoTime() + patience.toNanos();
    try {
      while (delivered < marker && failure.get() == null && end - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      end(e);
    }
    requireOpen();
    return delivered >= marker;
  }

  private void requireOpen() throws SQLException {
    Throwable cause = failure.get();
    if (cause != null) {
      throw cause instanceof SQLException known
          ? known
          : new SQLException(cause.getMessage(), cause);
    }
  }

  /** The time since the last message of the stream. */
  Duration silence() {
    return Duration.ofNanos(System.nanoTime() - heardAt);
  }

  /** The time since PostgreSQL has last answered the watching thread. */
  Duration unwatched() {
    return Duration.ofNanos(System.nanoTime() - watchedAt);
  }

  long resumeLsn() {
    return waiting.resumeLsn(delivered);
  }

  /** Whether any table of the server has been written after the position. */
  boolean isPast(long lsn) {
    return written > lsn;
  }

  /** Lets PostgreSQL remove the WAL before a position that is stored. */
  void confirm(long lsn) {
    stored = lsn;
  }

  private synchronized void end(Throwable cause) {
    failure.compareAndSet(null, cause);
    notifyAll();
    try {
      reader.sql.connection().abort(Runnable::run);
    } catch (SQLException e) {
      cause.addSuppressed(e);
    }
  }

  @Override
  public void close() {
    end(new SQLException("the stream is closed"));
  }
}
