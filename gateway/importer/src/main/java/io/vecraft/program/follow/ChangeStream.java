package io.vecraft.program.follow;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/**
 * Reads the slot into {@link WaitingKeys} on a thread of its own, so that PostgreSQL hears from us
 * while Vecraft is away. A second thread watches an ordinary connection, and ends the stream when
 * that fails: a shutdown of PostgreSQL would wait for the reader.
 */
final class ChangeStream implements AutoCloseable {
  /** A message did not fit into the heap. It would come again, so the slot must be replaced. */
  static final class TooLarge extends SQLException {
    private static final long serialVersionUID = 1L;

    TooLarge() {
      super("a changed row is too large to read; a new slot and a scan skip it");
    }
  }

  final WaitingKeys waiting = new WaitingKeys();
  private final Sql replication;
  private final Sql markers;
  private final PGReplicationStream stream;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile long delivered;
  private volatile long written;

  ChangeStream(Sql replication, Sql markers, Table table, Slot slot, FollowMetrics metrics)
      throws SQLException {
    this.replication = replication;
    this.markers = markers;
    var decoder = new KeyDecoder(markers, table, waiting);
    stream =
        replication
            .connection()
            .unwrap(PGConnection.class)
            .getReplicationAPI()
            .replicationStream()
            .logical()
            .withSlotName(Sql.quote(slot.name()))
            .withSlotOption("proto_version", 1)
            .withSlotOption("publication_names", slot.name())
            .withSlotOption("messages", true)
            .withStatusInterval(2, TimeUnit.SECONDS)
            // The driver would confirm keepalives, and with them keys that still wait.
            .withAutomaticFlush(false)
            .start();
    repeat(
        "follow-stream",
        () ->
            decoder
                .read(Objects.requireNonNull(stream.read(), "the stream has ended"))
                .ifPresent(this::deliver));
    repeat(
        "follow-watch",
        () -> {
          synchronized (markers) {
            written = Sql.lsn(markers.text("SELECT pg_current_wal_insert_lsn()"));
            waiting.noteVisible(Snapshot.take(markers));
            metrics.retainedBytes.set((double) slot.retainedBytes(markers));
          }
          Thread.sleep(500);
        });
  }

  private interface Step {
    void run() throws SQLException, InterruptedException;
  }

  private void repeat(String name, Step step) {
    Thread.ofPlatform()
        .name(name)
        .daemon()
        .start(() -> {
          try {
            while (failure.get() == null) {
              step.run();
            }
          } catch (Throwable e) {
            end(e);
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
      return Sql.lsn(markers.text("SELECT pg_logical_emit_message(true, 'vecraft', ''::text)"));
    }
  }

  synchronized boolean await(long marker, Duration patience)
      throws SQLException, InterruptedException {
    long end = System.nanoTime() + patience.toNanos();
    while (delivered < marker && failure.get() == null && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    requireOpen();
    return delivered >= marker;
  }

  void requireOpen() throws SQLException {
    Throwable cause = failure.get();
    if (cause != null) {
      throw cause instanceof OutOfMemoryError
          ? new TooLarge()
          : new SQLException(cause.getMessage(), cause);
    }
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
    stream.setFlushedLSN(LogSequenceNumber.valueOf(lsn));
    stream.setAppliedLSN(LogSequenceNumber.valueOf(lsn));
  }

  private synchronized void end(Throwable cause) {
    failure.compareAndSet(null, cause);
    notifyAll();
    try {
      replication.connection().abort(Runnable::run);
    } catch (SQLException e) {
      cause.addSuppressed(e);
    }
  }

  @Override
  public void close() {
    end(new SQLException("the stream is closed"));
  }
}
