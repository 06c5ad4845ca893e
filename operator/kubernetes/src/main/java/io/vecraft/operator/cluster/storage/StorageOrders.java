package io.vecraft.operator.cluster.storage;

import io.vecraft.operator.engine.GatewayException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Sends the drain orders of a {@link StoragePlan} to the gateways. An order is recorded even if its
 * outcome is unknown: only recorded orders can be cancelled later.
 */
final class StorageOrders {
  private final Nodes nodes;
  private final String set;

  /** The storage nodes of a cluster, through its gateways. */
  interface Nodes {
    /** Remaining replicas of each draining node. */
    Map<String, Long> leaving() throws GatewayException;

    /** Drains a node; false when the cluster does not know it. */
    boolean leave(String node) throws GatewayException;

    /** Cancels the drain of a node. */
    void stay(String node) throws GatewayException;
  }

  /** A drain order that has failed. */
  private record Failure(String node, GatewayException cause) {}

  /**
   * For one set of storage nodes.
   *
   * @param set name of the StatefulSet
   */
  StorageOrders(Nodes nodes, String set) {
    this.nodes = nodes;
    this.set = set;
  }

  /**
   * Sends the orders.
   *
   * @param wanted desired number of nodes
   * @param there existing nodes
   * @param draining nodes that the operator drains
   */
  StoragePlan give(int wanted, int there, Set<String> draining) {
    Set<String> meant = draining;
    try {
      var leaving = new TreeMap<>(nodes.leaving());
      StoragePlan plan = StoragePlan.of(wanted, there, draining, leaving, set);
      meant = union(draining, plan.draining());
      for (String node : plan.stay()) {
        nodes.stay(node);
      }
      List<Failure> failures = leave(plan.leave(), leaving);
      return with(StoragePlan.of(wanted, there, draining, leaving, set), failures);
    } catch (GatewayException e) {
      return StoragePlan.unchanged(there, meant, "nodes cannot be drained: " + e.getMessage());
    }
  }

  /**
   * Drains nodes. A refusal does not affect the others; without a response, the others are skipped.
   *
   * @param leaving receives unknown nodes, which have no replicas
   * @return failed orders
   */
  private List<Failure> leave(List<String> leave, Map<String, Long> leaving) {
    var failures = new ArrayList<Failure>();
    for (String node : leave) {
      try {
        if (!nodes.leave(node)) {
          leaving.put(node, 0L);
        }
      } catch (GatewayException e) {
        failures.add(new Failure(node, e));
        if (e.isTransient()) {
          break;
        }
      }
    }
    return failures;
  }

  /** Adds failed orders to what the plan waits for. */
  private static StoragePlan with(StoragePlan plan, List<Failure> failures) {
    if (failures.isEmpty()) {
      return plan;
    }
    var waiting = new ArrayList<String>();
    plan.waiting().ifPresent(waiting::add);
    failures.forEach(f -> waiting.add(f.node() + " cannot be drained: " + f.cause().getMessage()));
    return new StoragePlan(
        plan.replicas(),
        plan.leave(),
        plan.stay(),
        plan.draining(),
        Optional.of(String.join("; ", waiting)),
        failures.stream().anyMatch(f -> !f.cause().isTransient()));
  }

  private static Set<String> union(Set<String> a, Set<String> b) {
    var all = new TreeSet<>(a);
    all.addAll(b);
    return all;
  }
}
