package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Follows the table for as long as the connections hold and no definition changes.
 *
 * <p>The invariant: a record differs from its row in a round's snapshot only if its key waits, is
 * forgotten, lies ahead of the scan, or is listed as refused. So when no such key is left, the
 * collection equals that snapshot, and the moment is published.
 */
final class Rounds {
  private static final Duration MARKER_WAIT = Duration.ofSeconds(5);
  private static final String LOCK_NOT_AVAILABLE = "55P03";

  private final Follower follower;
  private final Position position;
  private final Sql sql;
  private final ChangeStream stream;
  private final WaitingKeys waiting;
  private final Rows rows;
  private final Records records;
  private final Refusals refusals;
  private final long estimate;
  private Optional<Scan> scan = Optional.empty();
  private boolean hasBacklog = true;
  private long marker;
  private long roundAt;
  private long retryAt = System.nanoTime();
  private long noteAt = System.nanoTime();

  Rounds(Follower follower, Sql sql, ChangeStream stream, Rows rows, Records records)
      throws SQLException {
    this.follower = follower;
    this.position = follower.position;
    this.sql = sql;
    this.stream = stream;
    this.waiting = stream.waiting;
    this.rows = rows;
    this.records = records;
    refusals = new Refusals(position.calls);
    estimate = rows.estimate();
    resumeScan();
  }

  private void resumeScan() {
    if (position.fields().get("cursor") instanceof ObjectNode cursor) {
      scan = Optional.of(new Scan(rows, records, refusals, cursor));
      hasBacklog = true;
    }
  }

  /** Returns when the follower stops, or the table or the collection is no longer the same. */
  void run() throws SQLException, InterruptedException {
    while (!follower.isStopping()) {
      position.age(Duration.ofSeconds(1));
      boolean forgotten = waiting.takeScan();
      if (forgotten || position.wantsScan()) {
        follower.note(
            "Scanning, because "
                + (forgotten
                    ? "the table was truncated, or too many rows have changed."
                    : "it was asked for."));
        position.beginScan(_ -> {});
        resumeScan();
      }
      // A late marker is awaited here, without the lock.
      if (!stream.await(marker, Duration.ofSeconds(1)) || !isDue()) {
        Thread.sleep(10);
        continue;
      }
      try {
        if (!round()) {
          return;
        }
      } catch (SQLException e) {
        if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
          throw e;
        }
        sql.execute("ROLLBACK");
        follower.report("waiting for a lock on " + rows.table.name);
      }
    }
  }

  private boolean isDue() {
    long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - roundAt);
    if (hasBacklog || !waiting.isEmpty()) {
      return hasBacklog || ms >= 100;
    }
    if (stream.isPast(Sql.lsn(position.text("resume_lsn")))) {
      return ms >= 1_000;
    }
    follower.metrics.currentAt(System.nanoTime());
    return ms >= (refusals.count() > 0 ? 5_000 : 60_000);
  }

  /** Returns false if a definition has changed. */
  private boolean round() throws SQLException, InterruptedException {
    roundAt = System.nanoTime();
    Set<Key> scanned = scan.isPresent() ? scan.get().page() : new HashSet<>();
    List<Key> retried = List.of();
    if (roundAt - retryAt >= 0) {
      retried = refusals.toRetry();
      retryAt = roundAt + TimeUnit.SECONDS.toNanos(5);
    }
    // Without the lock, the snapshot would see a table as empty that is truncated later.
    sql.execute(
        "BEGIN ISOLATION LEVEL REPEATABLE READ; LOCK TABLE "
            + rows.table.name
            + " IN ACCESS SHARE MODE");
    Snapshot snapshot = Snapshot.take(sql);
    if (isAltered()) {
      return false;
    }
    marker = stream.mark();
    if (!stream.await(marker, MARKER_WAIT)) {
      sql.execute("ROLLBACK");
      return true;
    }
    var keys = new LinkedHashSet<>(waiting.visible(snapshot, Rows.KEYS_MAX));
    keys.addAll(retried);
    keys.addAll(scanned);
    Map<Key, Row> found = rows.read(keys);
    sql.execute("COMMIT");

    Map<Key, Refusals.Refusal> refused = records.write(found);
    long listed = refusals.count();
    refusals.update(found.keySet(), refused);
    if (refusals.count() > listed) {
      refused.entrySet().stream()
          .findFirst()
          .ifPresent(first ->
              follower.note(
                  "warning: row %s is refused, %,d in all: %s"
                      .formatted(first.getKey(), refusals.count(), first.getValue().reason())));
    }
    waiting.compared(snapshot, found.keySet());
    scanned.removeAll(found.keySet());
    scan = scan.filter(running -> !running.hasEnded());
    hasBacklog = scan.isPresent() || !waiting.visible(snapshot, 1).isEmpty();
    boolean whole = !hasBacklog && !waiting.hasForgotten();
    if (!retried.isEmpty() && refusals.count() < listed) {
      retryAt = roundAt;
      hasBacklog = true;
    }
    return store(whole);
  }

  private boolean isAltered() throws SQLException {
    return !rows.table.fingerprint(sql, position.text("slot")).equals(position.text("fingerprint"));
  }

  /** Stores the position, and publishes it if the collection is {@code whole}. */
  private boolean store(boolean whole) throws SQLException {
    long resume = stream.resumeLsn();
    // The stream has gone on since the snapshot, and has no keys for DDL or for a new partition.
    if (whole && isAltered()) {
      return false;
    }
    long asOf =
        whole ? Math.max(position.confirm(), Math.max(position.version(), records.lastWrite())) : 0;
    if (!records.calls.describe().path("id").asText().equals(position.text("collection_id"))) {
      return false;
    }
    String before = position.text("state");
    position.update(next -> {
      next.remove(List.of("cursor", "progress", "problem"));
      next.put("resume_lsn", Sql.lsn(resume)).put("refused", refusals.count());
      next.put("state", scan.isPresent() ? "scanning" : "following");
      scan.ifPresent(running ->
          next.put("progress", running.progress(estimate)).set("cursor", running.cursor()));
      if (whole) {
        next.put("lsn", Sql.lsn(resume)).put("as_of", Long.toString(asOf));
      }
    });
    stream.confirm(resume);
    follower.metrics.refusedRows.set((double) refusals.count());
    if (whole) {
      follower.metrics.currentAt(roundAt);
    }
    boolean resumed = follower.metrics.noteProblem("");
    if (scan.isEmpty() && (resumed || before.equals("scanning"))) {
      follower.note("Following " + rows.table.name + " at " + Sql.lsn(resume) + ".");
    } else if (scan.isPresent() && roundAt - noteAt > TimeUnit.SECONDS.toNanos(5)) {
      noteAt = roundAt;
      follower.note("Scanning: " + position.text("progress") + ".");
    }
    return true;
  }
}
