package io.vecraft.edge.text;

import io.vecraft.coordinator.admin.FillTarget;
import io.vecraft.proto.journal.StandbyProgress;
import java.time.Duration;
import java.util.function.LongSupplier;

/** The progress of one fill. One thread changes it; any may read or end it. */
final class FillReport {
  /** A count that has merely fallen is stored at most so often. */
  private static final long COUNT_EVERY_NANOS = Duration.ofMillis(500).toNanos();

  private final FillProgresses progresses;
  private final LongSupplier nanos;
  private volatile StandbyProgress progress = StandbyProgress.getDefaultInstance();

  // Guarded by this.
  private long storedAt;
  private boolean ended;

  FillReport(FillProgresses progresses, LongSupplier nanos) {
    this.progresses = progresses;
    this.nanos = nanos;
  }

  StandbyProgress progress() {
    return progress;
  }

  /** A request that prepares the standby again removes the progress, and so asks for an attempt. */
  boolean wasRemoved(FillTarget target) {
    return progresses.of(target).isEmpty();
  }

  void counted(FillTarget target, long missing) {
    store(target, progress.toBuilder().setMissing(missing).build());
  }

  void attached(FillTarget target, int records, String error) {
    boolean isNews = progress.getBlocked() || !error.equals(progress.getError());
    progress =
        StandbyProgress.newBuilder()
            .setMissing(Math.max(0, progress.getMissing() - records))
            .setError(error)
            .build();
    if (isNews || isCountDue()) {
      store(target, progress);
    }
  }

  void error(FillTarget target, String error, boolean blocked) {
    store(target, progress.toBuilder().setError(error).setBlocked(blocked).build());
  }

  private synchronized boolean isCountDue() {
    return nanos.getAsLong() - storedAt >= COUNT_EVERY_NANOS;
  }

  private synchronized void store(FillTarget target, StandbyProgress next) {
    progress = next;
    storedAt = nanos.getAsLong();
    if (!ended) {
      progresses.put(target, next);
    }
  }

  /** Nothing is stored after this has returned. */
  synchronized void end() {
    ended = true;
  }
}
