package io.vecraft.operator.cluster.rollout;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.engine.CaughtUp;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.engine.Health;
import io.vecraft.operator.roll.PodState.Phase;
import io.vecraft.operator.roll.RollPlan;
import io.vecraft.operator.roll.RollPlan.Gate;
import io.vecraft.operator.roll.RollPlan.Wait;
import io.vecraft.operator.roll.SetState;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The gates of a rollout that the database closes. */
final class EngineGates {
  private static final String LEADER = "every_partition_has_a_leader";

  private EngineGates() {}

  /** Closed for all Pods. */
  static Gate closed(String why) {
    return _ -> Optional.of(new Wait(LEADER, why));
  }

  /**
   * Asks once, for all Pods.
   *
   * @param nodes the storage nodes of each pool, for a release without a report of health
   * @param usual the replicas of a shard, likewise
   */
  static Gate ask(Gateway gateway, Map<String, Integer> nodes, int usual) throws GatewayException {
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
    return pod ->
        Stream.of(pod, ClusterNames.storageNodeIn(pod))
            .flatMap(node -> CaughtUp.problem(node, partitions, collections, nodes, usual).stream())
            .findFirst()
            .map(why -> new Wait("storage_has_caught_up", why));
  }

  /**
   * Asks the nodes of the journal where the gateways see no leader or do not report, because the
   * journal may work before any of its Pods is ready.
   *
   * @param working the Pods whose journal nodes say that they work
   */
  static Gate withJournal(Gate gateways, SetState journal, Supplier<Set<String>> working) {
    return pod ->
        gateways
            .closed(pod)
            .map(wait ->
                wait.gate().equals(LEADER) && isNeeded(pod, journal, working)
                    ? needed(
                        pod,
                        "the journal has no majority: only %s work, and %s"
                            .formatted(
                                String.join(", ", new TreeSet<>(working.get())), wait.reason()))
                    : wait);
  }

  /** A Pod with a crashing etcd may go, because new Pods cannot start until most etcds run. */
  private static boolean isNeeded(String pod, SetState journal, Supplier<Set<String>> working) {
    return journal.replicas() > 2
        && journal.pods().stream()
            .anyMatch(one -> one.name().equals(pod) && one.phase() != Phase.SIDECAR_CRASHING)
        && working.get().contains(pod)
        && 2 * (working.get().size() - 1) <= journal.replicas();
  }

  private static Wait needed(String pod, String why) {
    return new Wait(RollPlan.MAY_STOP, "without Pod " + pod + ", " + why);
  }

  /** A gateway that is cut off reports the working nodes as down, and so as free to stop. */
  private static Gate of(Health health) {
    return health
        .withoutLeader()
        .map(problem -> closed(problem.message()))
        .orElse(pod -> health.obstacle(pod).map(why -> needed(pod, why)));
  }
}
