package io.vecraft.program.follow;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes the position again while PostgreSQL answers, also during a long round. A position that
 * stays the same is of a follower that is dead or cut off, and may have missed a failover.
 */
final class Heartbeat implements AutoCloseable {
  /** For so long a client may rely on a position. */
  static final int VALID_S = 4;

  /** After so long without a sign, the follower or PostgreSQL counts as failed. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private static final Duration INTERVAL = Duration.ofSeconds(VALID_S / 2);
  private static final Duration STATEMENT_MAX = Duration.ofSeconds(30);

  private volatile boolean closed;

  Heartbeat(Follower follower, Sql sql, ChangeStream stream) {
    Thread.ofPlatform()
        .name("follow-heartbeat")
        .daemon()
        .start(() -> {
          while (!closed) {
            try {
              if (stream.unwatched().compareTo(SILENCE_MAX) > 0
                  || sql.busy().compareTo(STATEMENT_MAX) > 0) {
                follower.reportLoss("PostgreSQL does not answer");
              } else if (stream.unwatched().compareTo(INTERVAL) < 0 && follower.amend(_ -> {})) {
                follower.metrics.noteHeartbeat();
              }
            } catch (CancellationException _) {
              return;
            }
            LockSupport.parkNanos(INTERVAL.toNanos());
          }
        });
  }

  @Override
  public void close() {
    closed = true;
  }
}
