package io.vecraft.operator.cluster.storage;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.vecraft.operator.apply.ForeignObjects;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.engine.GatewayException;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Removes the nodes of a pool that no resource requests. They are drained like those of any other
 * set ({@link StorageStep}), and the StatefulSet shrinks. When it is empty, its drain orders are
 * cancelled, and the other objects and the StatefulSet are deleted. Kubernetes deletes the volume
 * of a storage node with it.
 */
final class PoolRemoval {
  private final KubernetesClient client;
  private final ClusterNames names;
  private final PodGroup pool;
  private final StorageStep step;

  PoolRemoval(KubernetesClient client, ClusterNames names, PodGroup pool, StorageStep step) {
    this.client = client;
    this.names = names;
    this.pool = pool;
    this.step = step;
  }

  /**
   * Runs the next step.
   *
   * @param set of the pool, from a cache
   * @return what the removal waits for
   */
  String run(StatefulSet set) {
    StoragePlan plan = step.run(Optional.of(set), true);
    int pods =
        Optional.ofNullable(set.getStatus())
            .flatMap(s -> Optional.ofNullable(s.getReplicas()))
            .orElse(0);
    if (set.getSpec().getReplicas() == 0 && pods == 0) {
      return remove(set, plan);
    }
    boolean same =
        set.getSpec().getReplicas() == plan.replicas()
            && StorageStep.draining(set).equals(plan.draining());
    if (!same) {
      client
          .resource(set)
          .patch(
              PatchContext.of(PatchType.JSON_MERGE),
              "{\"metadata\":{\"annotations\":{\"%s\":\"%s\"}},\"spec\":{\"replicas\":%d}}"
                  .formatted(
                      Labels.LEAVING,
                      String.join(",", new TreeSet<>(plan.draining())),
                      plan.replicas()));
    }
    return plan.waiting().orElse(names.of(pool) + " is being drained and removed");
  }

  private String remove(StatefulSet set, StoragePlan plan) {
    try {
      step.forget(plan.draining());
    } catch (GatewayException e) {
      return "%s is empty and is removed when the gateways respond: %s"
          .formatted(names.of(pool), e.getMessage());
    }
    ForeignObjects.deleteOwn(client, set);
    if (set.getMetadata().getDeletionTimestamp() == null) {
      client.resource(set).delete();
    }
    return names.of(pool) + " is empty and is being removed";
  }
}
