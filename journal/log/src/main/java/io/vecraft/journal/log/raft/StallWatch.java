package io.vecraft.journal.log.raft;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the replicas that Ratis 3.3.0 has left waiting for good, and lets them continue. */
final class StallWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);

  private final BackgroundLoop loop;

  /** Of the loop: the result of the last look, which may have come amid a change. */
  private final Map<RaftLog, Set<String>> before = new HashMap<>();

  StallWatch(Supplier<Collection<RaftLog>> logs, Duration every) {
    this.loop =
        new BackgroundLoop("journal-stalls", every, () -> logs.get().forEach(this::look)).start();
  }

  /** A replica that ends meanwhile must not prevent a look at the others. */
  private void look(RaftLog log) {
    try {
      attendAllFollowers(log);
      log.machine().installAbandonedCopy();
      if (RatisInternals.leaveFailedElection(log.division())) {
        LOG.warn("{}: the election has failed, and is repeated", log);
      }
    } catch (IOException | RuntimeException e) {
      LOG.info("{}: the state of the replica is unknown", log, e);
    }
  }

  /**
   * Ratis may stop sending to a member that is being added: after an exception the sender is
   * restarted for members of the configuration only, which the new one is not yet; without a member
   * that lags the change is then completed. The new member counts from there on and receives
   * nothing while the same replica leads. The next leader sends to all.
   */
  private void attendAllFollowers(RaftLog log) {
    Set<String> now = log.unattended();
    Set<String> last = before.put(log, now);
    if (!now.isEmpty() && now.equals(last)) {
      LOG.warn("{}: nothing is sent to {}; the leadership is transferred", log, now);
      Threads.whenDone(
          log.transferLeadership(Optional.empty()),
          (done, error) -> {
            if (error != null) {
              LOG.info("{}: the leadership is not transferred yet: {}", log, error.toString());
            }
          });
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
