package io.vecraft.operator.cluster.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.crd.cluster.JournalSpec;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.partition.JournalPartition;
import io.vecraft.crd.partition.JournalPartitionSpec;
import io.vecraft.crd.partition.PartitionRole;
import io.vecraft.operator.apply.Applier;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.JournalPool;
import io.vecraft.operator.control.ControlledPartitions;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.engine.Gateways;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds missing partitions to the journal, and creates a resource for each open one. The gateways
 * are called only while partitions are missing, or there are data nodes.
 */
public final class PartitionsStep {
  /** Partitions of every cluster that are not for data: Transaction and System. */
  private static final int OTHERS = 2;

  /** The gateways add at most this many at a time. */
  private static final int STEP = 8;

  private static final Logger LOG = LoggerFactory.getLogger(PartitionsStep.class);

  private final KubernetesClient client;
  private final ClusterNames names;

  public PartitionsStep(KubernetesClient client, ClusterNames names) {
    this.client = client;
    this.names = names;
  }

  /**
   * Runs the step.
   *
   * @param storageNodes of all sets; the controller adds partitions for them
   * @param known from a cache, by name
   * @return what the step waits for; empty when no partition is missing
   */
  public Optional<String> run(
      VecraftCluster cluster,
      int storageNodes,
      JournalPools pools,
      Map<String, JournalPartition> known) {
    int wanted = cluster.getSpec().journal().dataPartitions();
    int expected =
        ControlledPartitions.atLeast(
            storageNodes,
            cluster.getSpec().journal().replicas(),
            cluster.getSpec().journal().dataNodeCount());
    // There may have been more data nodes, and a partition leaves them only by its resource.
    if (!pools.parts().contains(JournalPool.DATA)
        && known.size() >= Math.max(wanted, expected) + OTHERS) {
      return Optional.empty();
    }
    JsonNode journal;
    try {
      Optional<Gateway> gateway =
          Gateways.of(client, cluster, "kubernetes/" + names.namespace() + "/" + names.cluster());
      if (gateway.isEmpty()) {
        return Optional.of("no gateway reports the journal's partitions yet");
      }
      journal = gateway.get().journal();
      int next = Math.min(wanted, journal.path("data_partitions").asInt() + STEP);
      if (next > journal.path("data_partitions_wanted").asInt()) {
        gateway.get().grow(next);
      }
    } catch (GatewayException e) {
      LOG.debug("the gateways do not report partitions: {}", e.getMessage());
      return Optional.of("data partitions cannot be added yet: " + e.getMessage());
    }
    int open = journal.path("data_partitions").asInt();
    var applier = new Applier(client);
    for (JsonNode partition : journal.path("partitions")) {
      int number = partition.path("id").asInt();
      PartitionRole.of(partition.path("role").asText())
          .filter(role -> number <= open + OTHERS)
          .map(role -> resource(number, role))
          .ifPresent(desired ->
              applier.apply(
                  desired, Optional.ofNullable(known.get(desired.getMetadata().getName()))));
    }
    return open >= wanted
        ? Optional.empty()
        : Optional.of("%d of %d data partitions are open".formatted(open, wanted));
  }

  /**
   * Says so if the journal has more data partitions than the resource and the controller ask for.
   */
  public static Optional<String> kept(JournalSpec journal, int storageNodes, int resources) {
    int asked =
        Math.max(
            journal.dataPartitions(),
            ControlledPartitions.atLeast(
                storageNodes, journal.replicas(), journal.dataNodeCount()));
    return Optional.of(resources - OTHERS)
        .filter(open -> open > asked)
        .map("the journal keeps its %d data partitions"::formatted);
  }

  /** The fields that the operator owns; users own those of the placement. */
  private JournalPartition resource(int number, PartitionRole role) {
    var resource = new JournalPartition();
    resource.setMetadata(names.metadata(names.partition(number)).build());
    resource.setSpec(new JournalPartitionSpec(names.cluster(), number, role, null, null));
    return resource;
  }
}
