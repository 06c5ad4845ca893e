package io.vecraft.program.follow;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys that the stream has named and no round has compared yet, in the order of their commits.
 * A commit can be streamed before it is visible, so a key waits for a snapshot that sees it. Beyond
 * a bound all keys are forgotten, and a scan takes their place. Safe for concurrent use.
 */
final class WaitingKeys {
  private static final long BYTES_MAX = 128L << 20;
  private static final long NONE = Long.MAX_VALUE;

  /** A transaction, and the position of its commit. */
  record Commit(int transaction, long lsn) {}

  private record Change(Commit commit, Key key) {
    long bytes() {
      return 120 + 2L * key.id().length() + (key.tenant() == null ? 0 : 40 + key.tenant().length());
    }
  }

  private final long bytesMax;
  private final Deque<Change> changes = new ArrayDeque<>();
  private long bytes;

  /** The transactions with forgotten keys that are not known to be visible. */
  private final Set<Integer> unseen = new HashSet<>();

  private long firstForgotten = NONE;
  private long lastForgotten = NONE;

  WaitingKeys() {
    this(BYTES_MAX);
  }

  WaitingKeys(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  synchronized void add(Commit commit, Key key) {
    if (commit.lsn == lastForgotten) {
      return;
    }
    var change = new Change(commit, key);
    changes.add(change);
    bytes += change.bytes();
    if (bytes > bytesMax) {
      while (!changes.isEmpty()) {
        forget(changes.remove().commit);
      }
      bytes = 0;
    }
  }

  /** Leaves the changes of a transaction to a scan. */
  synchronized void forget(Commit commit) {
    unseen.add(commit.transaction);
    firstForgotten = Math.min(firstForgotten, commit.lsn);
    lastForgotten = commit.lsn;
  }

  synchronized void noteVisible(Snapshot snapshot) {
    unseen.removeIf(snapshot::sees);
  }

  /** Whether a scan must begin now. The caller stores that with the next position. */
  synchronized boolean takeScan() {
    boolean due = firstForgotten != NONE && unseen.isEmpty();
    if (due) {
      firstForgotten = NONE;
    }
    return due;
  }

  synchronized List<Key> visible(Snapshot snapshot, int limit) {
    return changes.stream()
        .filter(change -> snapshot.sees(change.commit.transaction))
        .map(Change::key)
        .distinct()
        .limit(limit)
        .toList();
  }

  /** Notes that the records of these keys equal their rows in the snapshot. */
  synchronized void compared(Snapshot snapshot, Set<Key> keys) {
    changes.removeIf(
        change -> snapshot.sees(change.commit.transaction) && keys.contains(change.key));
    bytes = changes.stream().mapToLong(Change::bytes).sum();
  }

  synchronized boolean hasForgotten() {
    return firstForgotten != NONE;
  }

  synchronized boolean isEmpty() {
    return changes.isEmpty() && !hasForgotten();
  }

  /** Where a new stream must begin, if this one has delivered all before {@code delivered}. */
  synchronized long resumeLsn(long delivered) {
    return Math.min(
        Math.min(delivered, firstForgotten),
        changes.isEmpty() ? NONE : changes.element().commit.lsn);
  }
}
