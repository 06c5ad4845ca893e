package io.vecraft.journal.log.server;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.journal.log.Position;
import io.vecraft.journal.log.ReplicatedLog;
import java.util.concurrent.CompletableFuture;

/**
 * The barrier of a partition. It closes the partition at no stamp that is ahead of the clock: that
 * would push records above it. Whoever asks has stored the stamp, so that this node's member of the
 * clock group has most often adopted it already, and no round is needed to know. Safe for
 * concurrent use.
 */
public final class BarrierGate {
  private final ReplicatedLog log;
  private final StampClock clock;
  private final boolean inMemory;

  /**
   * The barrier of a log.
   *
   * @param inMemory whether every node that can lead it follows the rules of {@link
   *     io.vecraft.journal.log.MemoryCloses}
   */
  public BarrierGate(ReplicatedLog log, StampClock clock, boolean inMemory) {
    this.log = log;
    this.clock = clock;
    this.inMemory = inMemory;
  }

  /**
   * An end of the log that is closed at least at a stamp.
   *
   * @param stamp 0 closes nothing, and the end has all that was committed before the call. One that
   *     no clock can have given fails with {@code stamp_in_future}
   */
  public CompletableFuture<Position> close(long stamp) {
    if (stamp < 0 || stamp > clock.heard()) {
      return clock.ask().thenCompose(now -> adopt(stamp, now)).thenCompose(_ -> closeStored(stamp));
    }
    // One member may have heard of a stamp that the next leader's round does not find.
    return inMemory && !isClosed(stamp)
        ? clock.store(stamp).thenCompose(_ -> closeStored(stamp))
        : closeStored(stamp);
  }

  /** The same for a stamp that a majority of the clock group has adopted. */
  public CompletableFuture<Position> closeStored(long stamp) {
    if (isClosed(stamp)) {
      return CompletableFuture.completedFuture(log.committed().position());
    }
    return inMemory ? log.closeInMemory(stamp) : log.barrier(stamp);
  }

  private boolean isClosed(long stamp) {
    return stamp > 0 && stamp <= log.committed().position().closed();
  }

  private CompletableFuture<Void> adopt(long stamp, long now) {
    if (!Admission.plausible(stamp, now)) {
      return CompletableFuture.failedFuture(
          new VecraftException(
              ErrorCode.STAMP_IN_FUTURE,
              "close_at_least " + Long.toUnsignedString(stamp) + " is above the clock",
              "close_at_least"));
    }
    return clock.store(stamp);
  }
}
