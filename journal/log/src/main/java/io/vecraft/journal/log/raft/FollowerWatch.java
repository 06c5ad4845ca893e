package io.vecraft.journal.log.raft;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Threads;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches that a leader sends entries to every member of its partition.
 *
 * <p>Ratis 3.3.0 may stop sending to a member that is being added: after an exception the sender is
 * restarted for members of the configuration only, which the new one is not yet; without a member
 * that lags the change is then completed. The new member counts from there on and receives nothing
 * while the same replica leads. A leader that finds such a member transfers the leadership; the
 * next leader sends to all.
 */
final class FollowerWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerWatch.class);

  private final Supplier<Collection<RaftLog>> logs;
  private final BackgroundLoop loop;

  /** Of the loop: the result of the last look, which may have come amid a change. */
  private final Map<RaftLog, Set<String>> before = new HashMap<>();

  FollowerWatch(Supplier<Collection<RaftLog>> logs, Duration every) {
    this.logs = logs;
    this.loop =
        new BackgroundLoop(
                "journal-followers", every, () -> this.logs.get().forEach(this::tryToLook))
            .start();
  }

  /** A replica that ends meanwhile must not prevent a look at the others. */
  private void tryToLook(RaftLog log) {
    try {
      look(log);
    } catch (RuntimeException e) {
      LOG.info("{}: the followers are unknown", log, e);
    }
  }

  private void look(RaftLog log) {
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
