package io.vecraft.operator.apply;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import java.util.Map;
import java.util.Optional;

/**
 * Leaves the size of a Deployment to an autoscaler. The operator keeps applying the field until
 * another client has written it, because Kubernetes resets a field without a manager to 1.
 */
public final class Autoscaled {
  private Autoscaled() {}

  /** The Deployment to apply. */
  public static Deployment of(Deployment desired, Optional<? extends HasMetadata> live) {
    boolean scaled =
        live.stream()
            .flatMap(object -> object.getMetadata().getManagedFields().stream())
            .anyMatch(entry -> !Labels.OPERATOR.equals(entry.getManager()) && hasReplicas(entry));
    return scaled
        ? new DeploymentBuilder(desired).editSpec().withReplicas(null).endSpec().build()
        : desired;
  }

  private static boolean hasReplicas(ManagedFieldsEntry entry) {
    return entry.getFieldsV1() != null
        && entry.getFieldsV1().getAdditionalProperties().get("f:spec") instanceof Map<?, ?> spec
        && spec.containsKey("f:replicas");
  }
}
