package io.vecraft.operator.apply;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.crd.partition.JournalPartition;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Objects with names that a cluster needs belong to something else, and are left alone. */
public final class ForeignObjects extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ForeignObjects(String message) {
    super(message);
  }

  /**
   * Every release has given its objects these labels. The owner counts too, in case they were
   * edited.
   */
  private static boolean isOurs(HasMetadata desired, HasMetadata live) {
    Map<String, String> labels = live.getMetadata().getLabels();
    return Stream.of(Labels.MANAGED_BY, Labels.INSTANCE)
            .allMatch(label ->
                Objects.equals(labels.get(label), desired.getMetadata().getLabels().get(label)))
        || desired.getMetadata().getOwnerReferences().stream()
            .anyMatch(owner -> live.hasOwnerReferenceFor(owner.getUid()));
  }

  /**
   * Throws if a foreign object has the name. It asks, since caches have only the operator's
   * objects.
   */
  public static void requireNone(KubernetesClient client, HasMetadata desired) {
    // A repository may declare a partition before the operator does, and its cluster cannot change.
    HasMetadata live = desired instanceof JournalPartition ? null : client.resource(desired).get();
    if (live != null && !isOurs(desired, live)) {
      throw new ForeignObjects(
          "%s %s exists, and is not of this cluster: remove it, or give the cluster another name"
              .formatted(desired.getKind(), desired.getMetadata().getName()));
    }
  }

  /**
   * Deletes the Service and the NetworkPolicy of a set that is removed, if they are of its cluster.
   */
  public static void deleteOwn(KubernetesClient client, HasMetadata set) {
    String namespace = set.getMetadata().getNamespace();
    String name = set.getMetadata().getName();
    Stream.<HasMetadata>of(
            client.services().inNamespace(namespace).withName(name).get(),
            client.network().v1().networkPolicies().inNamespace(namespace).withName(name).get())
        .filter(live -> live != null && isOurs(set, live))
        .forEach(live -> client.resource(live).delete());
  }
}
