package io.vecraft.operator.partition;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.crd.cluster.DataNodesSpec;
import io.vecraft.crd.cluster.JournalSpec;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.ConditionStatus;
import io.vecraft.crd.partition.JournalPartition;
import io.vecraft.crd.partition.JournalPartitionSpec;
import io.vecraft.crd.partition.JournalPartitionStatus;
import io.vecraft.crd.partition.PartitionRole;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.status.Conditions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The status of a partition, as a pure function of the gateways' response. */
final class PartitionReport {
  static final String READY = "Ready";
  static final String PLACED = "Placed";

  /** The shared pool of journal nodes. */
  private static final String SHARED = "shared";

  /**
   * Placement of a partition.
   *
   * @param pool of journal nodes
   * @param replicas 0 for as many as the cluster has journal nodes
   */
  record Placement(String pool, int replicas) {
    /** The default placement. */
    static final Placement DEFAULT = new Placement(SHARED, 0);

    /**
     * As the resource says; a data partition that says nothing is on the data nodes, if there are
     * any.
     */
    static Placement of(JournalPartition resource, JournalSpec journal) {
      JournalPartitionSpec spec = resource.getSpec();
      if (journal.dataNodes() != null
          && spec.role() == PartitionRole.DATA
          && spec.wantedReplicas() == 0) {
        return new Placement(Gateway.DATA_POOL, DataNodesSpec.PARTITION_REPLICAS);
      }
      return new Placement(
          spec.ownStorage().isPresent() ? Gateway.poolOf(spec.partition()) : SHARED,
          spec.wantedReplicas());
    }

    @Override
    public String toString() {
      return (replicas == 0 ? "all nodes" : replicas + " nodes") + " of pool " + pool;
    }
  }

  /** The placement that the engine has recorded; empty if it does not report one. */
  static Optional<Placement> recorded(JournalPartition resource, JsonNode partitions) {
    for (JsonNode partition : partitions) {
      if (partition.path("id").asInt(-1) == resource.getSpec().partition()
          && partition.has("pool")) {
        return Optional.of(
            new Placement(
                partition.path("pool").asText(), partition.path("replicas_wanted").asInt()));
      }
    }
    return Optional.empty();
  }

  private PartitionReport() {}

  /** The gateways did not respond: the last reported state stays. */
  static JournalPartitionStatus unreachable(JournalPartition resource, String why, Clock clock) {
    Optional<JournalPartitionStatus> before = Optional.ofNullable(resource.getStatus());
    Conditions conditions = conditions(resource, clock);
    conditions.add(READY, ConditionStatus.UNKNOWN, "Unreachable", why);
    conditions.add(PLACED, ConditionStatus.UNKNOWN, "Unreachable", why);
    return new JournalPartitionStatus(
        resource.getMetadata().getGeneration(),
        conditions.judged(),
        before.map(JournalPartitionStatus::leader).orElse(null),
        before.map(JournalPartitionStatus::replicas).orElse(List.of()));
  }

  /**
   * From a response of the gateways.
   *
   * @param partitions of the journal
   * @param refused why the gateways refused the placement; empty when they accepted it
   */
  static JournalPartitionStatus of(
      JournalPartition resource,
      JournalSpec journal,
      JsonNode partitions,
      Optional<String> refused,
      Clock clock) {
    int number = resource.getSpec().partition();
    Conditions conditions = conditions(resource, clock);
    for (JsonNode partition : partitions) {
      if (partition.path("id").asInt(-1) == number) {
        String leader = partition.path("leader").asText();
        state(partition, leader, conditions);
        List<String> replicas = new ArrayList<>();
        partition.path("replicas").forEach(r -> replicas.add(r.asText()));
        place(
            Placement.of(resource, journal),
            recorded(resource, partitions),
            partition.path("moving").asBoolean(),
            refused,
            String.join(", ", replicas.stream().sorted().toList()),
            conditions);
        return new JournalPartitionStatus(
            resource.getMetadata().getGeneration(),
            conditions.judged(),
            leader.isEmpty() ? null : leader,
            replicas.stream().sorted().toList());
      }
    }
    conditions.add(READY, false, "Missing", "the cluster has no partition " + number);
    conditions.add(PLACED, false, "Missing", "the cluster has no partition " + number);
    return new JournalPartitionStatus(
        resource.getMetadata().getGeneration(), conditions.judged(), null, List.of());
  }

  private static void place(
      Placement wanted,
      Optional<Placement> recorded,
      boolean moving,
      Optional<String> refused,
      String nodes,
      Conditions conditions) {
    if (refused.isPresent()) {
      conditions.add(PLACED, false, "Refused", refused.get());
    } else if (recorded.isEmpty() && !wanted.equals(Placement.DEFAULT)) {
      conditions.add(
          PLACED, false, "Unsupported", "the image of the cluster is too old to place partitions");
    } else if (moving || !recorded.orElse(Placement.DEFAULT).equals(wanted)) {
      conditions.add(
          PLACED,
          false,
          "Moving",
          "the partition moves to %s and is now on %s".formatted(wanted, nodes));
    } else {
      conditions.add(PLACED, true, "InPlace", "the partition is on " + nodes);
    }
  }

  private static void state(JsonNode partition, String leader, Conditions conditions) {
    if (leader.isEmpty()) {
      conditions.add(READY, false, "NoLeader", "the partition has no leader and accepts no writes");
    } else if (!partition.path("damage").isEmpty()) {
      conditions.add(
          READY,
          false,
          "Damaged",
          "the partition is damaged: " + partition.path("damage").path(0).asText());
    } else {
      conditions.add(READY, true, "Ready", "the partition has a leader and accepts writes");
    }
  }

  private static Conditions conditions(JournalPartition resource, Clock clock) {
    List<ConditionState> before =
        Optional.ofNullable(resource.getStatus())
            .map(JournalPartitionStatus::conditions)
            .orElse(List.of());
    return new Conditions(before, resource.getMetadata().getGeneration(), clock);
  }
}
