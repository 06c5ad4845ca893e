package io.vecraft.operator.status;

import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.ConditionStatus;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The conditions of one pass, merged with those of the previous one: a condition keeps the time of
 * its last transition while its status stays. Conditions keep the order of {@link #add}. For one
 * thread.
 */
public final class Conditions {
  private final List<ConditionState> before;
  private final long generation;
  private final Clock clock;
  private final List<ConditionState> now = new ArrayList<>();

  /**
   * Starts without conditions.
   *
   * @param before conditions of the previous pass
   * @param generation of the specification that the pass processes
   */
  public Conditions(List<ConditionState> before, long generation, Clock clock) {
    this.before = List.copyOf(before);
    this.generation = generation;
    this.clock = clock;
  }

  /** Adds a condition. */
  public void add(String type, ConditionStatus status, String reason, String message) {
    String since =
        before.stream()
            .filter(c -> c.type().equals(type) && c.status() == status)
            .map(ConditionState::lastTransitionTime)
            .findFirst()
            .orElseGet(() -> Instant.now(clock).truncatedTo(ChronoUnit.SECONDS).toString());
    now.add(new ConditionState(type, status, reason, message, generation, since));
  }

  /** Adds a condition that is true or false. */
  public void add(String type, boolean holds, String reason, String message) {
    add(type, holds ? ConditionStatus.TRUE : ConditionStatus.FALSE, reason, message);
  }

  /** The conditions in the order of {@link #add}. */
  public List<ConditionState> list() {
    return List.copyOf(now);
  }

  /** The same, followed by their {@link Verdict}. */
  public List<ConditionState> judged() {
    if (now.stream()
        .noneMatch(c -> c.type().equals(Verdict.STALLED) || c.type().equals(Verdict.RECONCILING))) {
      Verdict.stalling(before, now)
          .ifPresentOrElse(
              cause -> add(Verdict.STALLED, true, cause.reason(), cause.message()),
              () ->
                  Verdict.pending(now)
                      .ifPresent(cause ->
                          add(Verdict.RECONCILING, true, cause.reason(), cause.message())));
    }
    return list();
  }
}
