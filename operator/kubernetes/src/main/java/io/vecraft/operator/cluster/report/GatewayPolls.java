package io.vecraft.operator.cluster.report;

import io.vecraft.operator.engine.GatewayException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the gateways of all clusters report. It is read in the background, because a pass must not
 * wait for gateways that hang, and each pass gets the last known state. Safe for concurrent use.
 */
public final class GatewayPolls<T> {
  /** How often the gateways of a cluster are asked, and how often it needs a pass for that. */
  public static final Duration EVERY = Duration.ofSeconds(30);

  private static final Duration FORGOTTEN = EVERY.multipliedBy(20);
  private static final Logger LOG = LoggerFactory.getLogger(GatewayPolls.class);

  private final Clock clock;
  private final Executor executor;

  /** By uid of the cluster; guarded by this. */
  private final Map<String, Poll<T>> polls = new HashMap<>();

  /** Reads from the gateways of a cluster; empty if they do not report it. */
  public interface Question<T> {
    Optional<T> ask() throws GatewayException;
  }

  private record Poll<T>(Instant asked, boolean inProgress, Optional<T> last) {}

  /**
   * Without clusters.
   *
   * @param executor runs the blocking calls
   */
  public GatewayPolls(Clock clock, Executor executor) {
    this.clock = clock;
    this.executor = executor;
  }

  /**
   * The last known state; empty while none is known.
   *
   * @param cluster its uid
   * @param question asked in the background when the last call is old enough
   * @param changed called when the answer differs from the last one
   */
  public synchronized Optional<T> of(String cluster, Question<T> question, Runnable changed) {
    Instant now = clock.instant();
    polls.values().removeIf(p -> !p.inProgress() && p.asked().plus(FORGOTTEN).isBefore(now));
    Poll<T> poll = polls.getOrDefault(cluster, new Poll<>(Instant.MIN, false, Optional.empty()));
    // A pass may come a little early.
    if (!poll.inProgress() && !poll.asked().isAfter(now.minus(EVERY.dividedBy(2)))) {
      polls.put(cluster, new Poll<>(now, true, poll.last()));
      executor.execute(() -> ask(cluster, question, changed));
    }
    return poll.last();
  }

  private void ask(String cluster, Question<T> question, Runnable changed) {
    Optional<T> before = last(cluster);
    Optional<T> now = before;
    try {
      now = question.ask();
    } catch (GatewayException | RuntimeException e) {
      // Other conditions report gateways that do not respond.
      LOG.debug("the state of cluster {} is unknown", cluster, e);
    } finally {
      done(cluster, now);
    }
    if (!now.equals(before)) {
      changed.run();
    }
  }

  /** The last known state of a cluster, without a further call. */
  public synchronized Optional<T> last(String cluster) {
    return Optional.ofNullable(polls.get(cluster)).flatMap(Poll::last);
  }

  private synchronized void done(String cluster, Optional<T> now) {
    polls.put(cluster, new Poll<>(clock.instant(), false, now));
  }
}
