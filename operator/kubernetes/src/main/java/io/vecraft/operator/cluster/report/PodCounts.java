package io.vecraft.operator.cluster.report;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.vecraft.crd.cluster.ClusterStatus;
import io.vecraft.crd.cluster.PodsStatus;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.cluster.report.ClusterReport.Observed;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Numbers of Pods as tables show them, such as {@code 2/3}. */
final class PodCounts {
  private PodCounts() {}

  /** Ready and desired Pods of each role. */
  static PodsStatus of(ClusterNames names, Observed observed) {
    return new PodsStatus(
        sets(names, List.of(Component.ETCD), observed),
        sets(names, observed.journals(), observed),
        sets(names, observed.storages(), observed),
        deployment(names, Component.QUERY, observed),
        deployment(names, Component.GATEWAY, observed),
        deployment(names, Component.CONTROL, observed));
  }

  /** The desired Pods of each role in a status; an empty text for a role without Pods. */
  static List<String> desired(ClusterStatus status) {
    PodsStatus pods = status.pods();
    return pods == null
        ? List.of()
        : List.of(
            desired(pods.etcd()),
            desired(pods.journal()),
            desired(pods.storage()),
            desired(pods.query()),
            desired(pods.gateway()),
            desired(pods.control()));
  }

  private static String desired(@Nullable String count) {
    return count == null ? "" : count.substring(count.indexOf('/') + 1);
  }

  private static @Nullable String sets(
      ClusterNames names, List<? extends PodGroup> groups, Observed observed) {
    List<StatefulSet> sets =
        groups.stream()
            .map(group -> observed.statefulSets().get(names.of(group)))
            .filter(Objects::nonNull)
            .toList();
    int ready =
        sets.stream().mapToInt(set -> number(set, StatefulSetStatus::getReadyReplicas)).sum();
    return sets.isEmpty() ? null : ready + "/" + wanted(sets);
  }

  private static @Nullable String deployment(
      ClusterNames names, Component component, Observed observed) {
    Deployment deployment = observed.deployments().get(names.of(component));
    return deployment == null
        ? null
        : Optional.ofNullable(deployment.getStatus())
                .map(DeploymentStatus::getReadyReplicas)
                .orElse(0)
            + "/"
            + deployment.getSpec().getReplicas();
  }

  /** Pods with the newest revision among those that are desired. */
  static String updated(Collection<StatefulSet> sets) {
    int updated =
        sets.stream().mapToInt(set -> number(set, StatefulSetStatus::getUpdatedReplicas)).sum();
    return updated + " of " + wanted(sets);
  }

  private static int wanted(Collection<StatefulSet> sets) {
    return sets.stream().mapToInt(set -> set.getSpec().getReplicas()).sum();
  }

  private interface Count {
    @Nullable Integer of(StatefulSetStatus status);
  }

  private static int number(StatefulSet set, Count number) {
    return Optional.ofNullable(set.getStatus()).map(number::of).orElse(0);
  }

  /** The tag of an image, or the start of its digest; the whole name where it has neither. */
  static String tag(String image) {
    int digest = image.indexOf("@sha256:");
    String name = digest < 0 ? image : image.substring(0, digest);
    int colon = name.indexOf(':', name.lastIndexOf('/') + 1);
    if (colon > 0) {
      return name.substring(colon + 1);
    }
    return digest < 0
        ? "latest"
        : image.substring(digest + 1, Math.min(image.length(), digest + 20));
  }
}
