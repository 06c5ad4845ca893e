package io.vecraft.operator.cluster.rollout;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.engine.CaughtUp;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.engine.Health;
import io.vecraft.operator.roll.PodState;
import io.vecraft.operator.roll.PodState.Phase;
import io.vecraft.operator.roll.RollPlan;
import io.vecraft.operator.roll.RollPlan.Gate;
import io.vecraft.operator.roll.RollPlan.Wait;
import io.vecraft.operator.roll.SetState;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The gates of a rollout that the database closes. */
final class EngineGates {
  private static final String LEADER = "every_partition_has_a_leader";

  private final Optional<SetState> journal;
  private final Supplier<Map<String, Boolean>> works;

  /**
   * The nodes of the journal are asked unless a report of health says which Pods may stop, because
   * the readiness of a Pod does not show whether its node votes.
   *
   * @param journal the set of the journal, if it exists
   * @param works for each Pod that answers, whether its journal node works
   */
  EngineGates(Optional<SetState> journal, Supplier<Map<String, Boolean>> works) {
    this.journal = journal;
    this.works = works;
  }

  /** Closed for all Pods. */
  Gate closed(String why) {
    return pod ->
        forMajority(pod)
            .map(wait -> new Wait(wait.gate(), wait.reason() + ", and " + why))
            .or(() -> Optional.of(new Wait(LEADER, why)));
  }

  /**
   * Asks once, for all Pods.
   *
   * @param nodes the storage nodes of each pool, for a release without a report of health
   * @param usual the replicas of a shard, likewise
   */
  Gate ask(Gateway gateway, Map<String, Integer> nodes, int usual) throws GatewayException {
    Optional<Health> health = gateway.health();
    if (health.isPresent()) {
      return of(health.get());
    }
    JsonNode partitions = gateway.partitions();
    Optional<String> leaderless = CaughtUp.withoutLeader(partitions);
    if (leaderless.isPresent()) {
      return closed(leaderless.get());
    }
    JsonNode collections = gateway.list();
    Gate caughtUp =
        pod ->
            Stream.of(pod, ClusterNames.storageNodeIn(pod))
                .flatMap(
                    node -> CaughtUp.problem(node, partitions, collections, nodes, usual).stream())
                .findFirst()
                .map(why -> new Wait("storage_has_caught_up", why));
    return pod -> forMajority(pod).or(() -> caughtUp.closed(pod));
  }

  private Optional<Wait> forMajority(String pod) {
    return journal
        .filter(set -> set.replicas() > 2)
        .filter(
            set -> set.pods().stream().anyMatch(one -> one.name().equals(pod) && mayVote(one, set)))
        .flatMap(set -> {
          int others =
              Maps.filterEntries(works.get(), one -> one.getValue() && !one.getKey().equals(pod))
                  .size();
          return 2 * others > set.replicas()
              ? Optional.empty()
              : Optional.of(
                  needed(
                      pod,
                      "the journal has no majority: %d of its %d nodes would work"
                          .formatted(others, set.replicas())));
        });
  }

  private boolean mayVote(PodState pod, SetState set) {
    // A new process votes before it has caught up and says that it works.
    if (pod.phase() == Phase.OPENING) {
      return true;
    }
    // New Pods cannot start until most members of etcd run, so that repair comes first.
    if (pod.phase() == Phase.SIDECAR_CRASHING
        && 2 * set.pods().stream().filter(PodState::runs).count() <= set.replicas()) {
      return false;
    }
    // A silent node may be the one that gives another its majority.
    return works.get().getOrDefault(pod.name(), works.get().containsValue(true));
  }

  private static Wait needed(String pod, String why) {
    return new Wait(RollPlan.MAY_STOP, "without Pod " + pod + ", " + why);
  }

  /** A gateway that is cut off reports the working nodes as down, and so as free to stop. */
  private Gate of(Health health) {
    return health
        .withoutLeader()
        .map(problem -> closed(problem.message()))
        .orElse(pod -> health.obstacle(pod).map(why -> needed(pod, why)));
  }
}
