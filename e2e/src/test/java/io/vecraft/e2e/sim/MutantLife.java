package io.vecraft.e2e.sim;

import io.vecraft.storage.node.life.Place;
import io.vecraft.storage.node.life.ReplicaAction;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.node.life.ReplicaLife;
import io.vecraft.storage.node.life.ReplicaState;
import java.util.EnumSet;
import java.util.Set;

/** The product's {@link ReplicaLife}, with one of its rules broken if a {@link Mistake} says so. */
final class MutantLife {
  private MutantLife() {}

  static ReplicaLife.Step on(Mistake mistake, ReplicaLife life, ReplicaEvent event, long now) {
    if (mistake == Mistake.JOBS_NOT_AWAITED && event instanceof ReplicaEvent.Ended) {
      return new ReplicaLife.Step(life, Set.of());
    }
    ReplicaLife.Step right = life.on(event, now);
    ReplicaLife next = right.life();
    return switch (mistake) {
      case LATE_FETCH_ACCEPTED -> {
        Set<ReplicaAction> actions = EnumSet.of(ReplicaAction.ACCEPT);
        actions.addAll(right.actions());
        yield event instanceof ReplicaEvent.Fetched ? new ReplicaLife.Step(next, actions) : right;
      }
      case FAILED_FETCH_NOT_REPEATED ->
          event instanceof ReplicaEvent.NotFetched failed
                  && failed.problem().isEmpty()
                  && next.state() instanceof ReplicaState.Lost lost
              ? instead(right, new ReplicaState.Lost(lost.source(), lost.refusal(), Long.MAX_VALUE))
              : right;
      case ONLY_A_REPLAY_DROPS ->
          event instanceof ReplicaEvent.Tick tick && tick.place() == Place.DROPPED
              ? life.on(new ReplicaEvent.Tick(Place.HERE, tick.isPinned()), now)
              : right;
      case SERVES_BEFORE_CAUGHT_UP ->
          next.state() instanceof ReplicaState.CatchingUp
              ? instead(right, new ReplicaState.Serving(Long.MAX_VALUE))
              : right;
      case JOBS_NOT_AWAITED ->
          event instanceof ReplicaEvent.Asked ? new ReplicaLife.Step(life, right.actions()) : right;
      default -> right;
    };
  }

  private static ReplicaLife.Step instead(ReplicaLife.Step step, ReplicaState state) {
    ReplicaLife life = step.life();
    return new ReplicaLife.Step(
        new ReplicaLife(state, life.epoch(), life.jobs(), life.archiveAt()), step.actions());
  }

  static boolean answers(Mistake mistake, ReplicaLife life) {
    return life.refusal().isEmpty()
        || (mistake == Mistake.FRONTIER_WITHOUT_FEED
            && life.state() instanceof ReplicaState.Leaving);
  }
}
