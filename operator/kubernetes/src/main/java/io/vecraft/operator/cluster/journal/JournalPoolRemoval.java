package io.vecraft.operator.cluster.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.apply.ForeignObjects;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.JournalPool;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.engine.Gateways;
import java.util.Optional;

/**
 * Removes unused dedicated journal nodes of a partition, once the gateways report that the
 * partition is in another pool, is not moving, and has no replica on them. Kubernetes deletes each
 * volume with its node; then the other objects and the StatefulSet are deleted.
 */
public final class JournalPoolRemoval {
  private final KubernetesClient client;
  private final VecraftCluster cluster;
  private final ClusterNames names;

  public JournalPoolRemoval(KubernetesClient client, VecraftCluster cluster, ClusterNames names) {
    this.client = client;
    this.cluster = cluster;
    this.names = names;
  }

  /**
   * Runs the next step.
   *
   * @param set of the pool, from a cache
   * @return what the removal waits for
   */
  public String run(JournalPool pool, StatefulSet set) {
    String name = names.of(pool);
    if (set.getSpec().getReplicas() == 0) {
      int pods =
          Optional.ofNullable(set.getStatus())
              .flatMap(status -> Optional.ofNullable(status.getReplicas()))
              .orElse(0);
      if (pods == 0) {
        remove(set, name);
      }
      return name + " is empty and is being removed";
    }
    try {
      Optional<Gateway> gateway =
          Gateways.of(client, cluster, "kubernetes/" + names.namespace() + "/" + names.cluster());
      if (gateway.isEmpty()) {
        return name + " is removed when the gateways report that it is empty";
      }
      if (mayHaveReplicas(gateway.get().partitions(), pool, name)) {
        return "partition %d is moving from %s".formatted(pool.partition().orElseThrow(), name);
      }
    } catch (GatewayException e) {
      return "%s is removed when the gateways report that it is empty: %s"
          .formatted(name, e.getMessage());
    }
    client
        .resource(set)
        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"replicas\":0}}");
    return name + " is empty and is being removed";
  }

  /**
   * Whether the pool may have a replica of the partition; true if that is unknown.
   *
   * @param partitions as reported by the gateways
   * @param set name of the StatefulSet
   */
  static boolean mayHaveReplicas(JsonNode partitions, JournalPool pool, String set) {
    for (JsonNode partition : partitions) {
      if (partition.path("id").asInt() == pool.partition().orElseThrow()) {
        boolean there =
            partition.path("moving").asBoolean(true)
                || partition.path("pool").asText(pool.name()).equals(pool.name());
        for (JsonNode replica : partition.path("replicas")) {
          there |= replica.asText().startsWith(set + "-");
        }
        return there;
      }
    }
    return true;
  }

  private void remove(StatefulSet set, String name) {
    ForeignObjects.deleteOwn(client, set);
    if (set.getMetadata().getDeletionTimestamp() == null) {
      client.resource(set).delete();
    }
  }
}
