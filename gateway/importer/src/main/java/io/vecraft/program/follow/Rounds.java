package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Follows the table for as long as the connections hold and no definition changes.
 *
 * <p>The invariant: a record differs from its row in a round's snapshot only if its key waits, is
 * forgotten, lies ahead of the scan, was erased, or is listed. So when only refused keys are left,
 * the collection equals that snapshot, and the moment is published.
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
  private final RecordWrites writes;
  private final ErasureNotices erasures;
  private final Optional<TenantIndex> tenants;
  private final long estimate;
  private Optional<Scan> scan = Optional.empty();
  private boolean hasBacklog = true;
  private long marker;
  private long roundAt;
  private long markedAt;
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
    refusals = new Refusals(position.calls, follower::note);
    writes = new RecordWrites(records, refusals, rows.textFields());
    erasures = new ErasureNotices(position);
    tenants = Optional.of(new TenantIndex(position.calls)).filter(_ -> rows.table.needsTenantIndex);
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
      if (!stream.await(marker, Duration.ofSeconds(1))) {
        follower.noteLateMarker(Duration.ofNanos(System.nanoTime() - markedAt), stream.silence());
        continue;
      }
      if (!isDue()) {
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
        follower.report("waiting for a lock on " + rows.table.name);
      }
    }
  }

  private boolean isDue() {
    long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - roundAt);
    if (hasBacklog || !waiting.isEmpty() || erasures.arePending() || refusals.hasRetries()) {
      return hasBacklog || ms >= 100;
    }
    if (follower.metrics.hasProblem() || stream.isPast(Sql.lsn(position.text("resume_lsn")))) {
      return ms >= 1_000;
    }
    follower.metrics.currentAt(System.nanoTime());
    return ms >= 60_000;
  }

  /** Returns false if a definition has changed. */
  private boolean round() throws SQLException, InterruptedException {
    roundAt = System.nanoTime();
    if (erasures.arePending()) {
      follower.requireNotErased();
    }
    Set<Key> further = erasures.page();
    List<Key> retried = List.of();
    // A scan or a retry could bring back a record whose notice has not been read.
    if (!erasures.arePending()) {
      further = scan.isPresent() ? scan.get().page() : new HashSet<>();
      retried = refusals.toRetry();
    }
    List<Key> asked = Stream.concat(retried.stream(), further.stream()).toList();
    Optional<Seen> read = sql.inSnapshot(() -> read(asked));
    if (read.isEmpty()) {
      return !isAltered();
    }
    Seen seen = read.get();
    write(seen);
    waiting.compared(seen.snapshot, seen.rows.keySet());
    further.removeAll(seen.rows.keySet());
    scan = scan.filter(running -> !running.hasEnded());
    hasBacklog = scan.isPresent() || !waiting.visible(seen.snapshot, 1).isEmpty();
    return store();
  }

  /** The rows of a round, and those of their keys that the stream has named. */
  private record Seen(Snapshot snapshot, Set<Key> changed, Map<Key, Row> rows) {}

  /** Empty if the table was altered, or the marker is late. */
  private Optional<Seen> read(List<Key> further) throws SQLException {
    // Without this lock, the snapshot would see a table as empty that is truncated later.
    // LOCK TABLE would need a grant of the whole table.
    sql.execute("SELECT FROM " + rows.table.name + " LIMIT 0");
    Snapshot snapshot = Snapshot.take(sql);
    if (isAltered()) {
      return Optional.empty();
    }
    markedAt = System.nanoTime();
    marker = stream.mark();
    if (!stream.await(marker, MARKER_WAIT)) {
      return Optional.empty();
    }
    var changed = new LinkedHashSet<>(waiting.visible(snapshot, Rows.KEYS_MAX));
    var keys = new LinkedHashSet<>(changed);
    keys.addAll(further);
    return Optional.of(new Seen(snapshot, changed, rows.read(keys)));
  }

  private void write(Seen seen) {
    Consumer<Map<Key, Row>> write =
        some -> writes.write(some, seen.changed, erasures.covered(), scan.isPresent());
    var found = new LinkedHashMap<>(seen.rows);
    tenants.ifPresent(index -> index.update(found, write));
    found.keySet().removeIf(key -> records.hasTenants && key.tenant() == null);
    write.accept(found);
  }

  private boolean isAltered() throws SQLException {
    return !rows.table.fingerprint(sql, position.text("slot")).equals(position.text("fingerprint"));
  }

  /** Stores the position, and publishes it if the collection equals the snapshot. */
  private boolean store() throws SQLException {
    long now = position.confirm();
    boolean isScanned = scan.isEmpty() && !position.wantsScan() && !erasures.arePending();
    boolean whole = isScanned && !hasBacklog && !waiting.hasForgotten() && refusals.waiting() == 0;
    String problem = refusals.waiting() > 0 ? writes.pauses.problem() : "";
    long resume = stream.resumeLsn();
    // The stream has gone on since the snapshot, and has no keys for DDL or for a new partition.
    if (whole && isAltered()) {
      return false;
    }
    long asOf = Math.max(now, Math.max(position.version(), writes.lastWrite()));
    if (!records.isUnchanged()) {
      return false;
    }
    String before = position.text("state");
    position.update(next -> {
      next.remove(List.of("cursor", "progress", "problem", "waiting"));
      if (!problem.isEmpty()) {
        next.put("problem", problem).put("waiting", refusals.waiting());
      }
      if (isScanned) {
        next.remove(ErasureNotices.TENANTS);
      }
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
    boolean resumed = follower.noteRound(problem);
    if (scan.isEmpty() && problem.isEmpty() && (resumed || before.equals("scanning"))) {
      follower.note("Following " + rows.table.name + " at " + Sql.lsn(resume) + ".");
    } else if (scan.isPresent() && roundAt - noteAt > TimeUnit.SECONDS.toNanos(5)) {
      noteAt = roundAt;
      follower.note("Scanning: " + position.text("progress") + ".");
    }
    return true;
  }
}
