package io.vecraft.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.vecraft.operator.apply.Applier;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.ClusterNames;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Ends the gateways in the journal's Pods, so that writes end while the journal can still archive
 * them. The Pods read their roles from a ConfigMap that exists only during a stop. Their template
 * stays, because a rollout back to it would need gateways.
 */
record CompactStop(KubernetesClient client, ClusterNames names) {

  /** Whether the template of a set has the role gateway. */
  static boolean hasGateways(StatefulSet set) {
    return set.getSpec().getTemplate().getMetadata().getLabels().containsKey(Labels.GATEWAY);
  }

  /** Restarts the Pods that may have a gateway, and returns whether none is left. */
  boolean endGateways(List<Pod> journal) {
    ConfigMap wanted =
        new ConfigMapBuilder()
            .withMetadata(names.metadata(names.stop()).build())
            .withData(Map.of("VECRAFT_ROLES", "journal,storage,control"))
            .build();
    Optional<ConfigMap> live = Optional.ofNullable(roles().get());
    HasMetadata applied = new Applier(client).apply(wanted, live).orElseGet(live::orElseThrow);
    List<Pod> earlier =
        journal.stream().filter(pod -> !created(pod).isAfter(created(applied))).toList();
    earlier.forEach(this::restart);
    return earlier.isEmpty();
  }

  /** Gives the Pods their gateways back. */
  void undo(List<Pod> journal) {
    Optional.ofNullable(roles().get())
        .filter(live -> live.hasOwnerReferenceFor(names.uid()))
        .ifPresent(live -> client.resource(live).delete());
    journal.forEach(this::restart);
  }

  private void restart(Pod pod) {
    if (!pod.isMarkedForDeletion()) {
      client.resource(pod).delete();
    }
  }

  private Resource<ConfigMap> roles() {
    return client.configMaps().inNamespace(names.namespace()).withName(names.stop());
  }

  private static Instant created(HasMetadata object) {
    return Instant.parse(object.getMetadata().getCreationTimestamp());
  }
}
