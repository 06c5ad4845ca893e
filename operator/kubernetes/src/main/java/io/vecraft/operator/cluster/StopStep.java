package io.vecraft.operator.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.report.ClusterReport;
import io.vecraft.operator.cluster.report.Finding;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Stops a cluster and starts it again. Each workload notes its size, since that may have come from
 * growth or an autoscaler. They stop in this order:
 *
 * <ol>
 *   <li>Gateways, query processors and the controller, so that nothing is written or repaired.
 *   <li>Storage nodes.
 *   <li>Journal nodes, after the time of two uploads to the archive.
 *   <li>etcd.
 * </ol>
 */
record StopStep(KubernetesClient client, ClusterSpec spec, Supplier<List<Pod>> pods, Clock clock) {
  private static final String SIZE = "vecraft.io/stopped-replicas";
  private static final String SINCE = "vecraft.io/stopped-at";
  private static final List<String> LAST =
      List.of(Component.STORAGE.text(), Component.JOURNAL.text(), Component.ETCD.text());

  /** Returns the condition Ready; empty if the cluster is to run, and has its sizes. */
  Optional<Finding> run(List<HasMetadata> workloads) {
    List<HasMetadata> stopped =
        workloads.stream()
            .filter(one -> one.getMetadata().getAnnotations().containsKey(SIZE))
            .toList();
    if (!spec.stops()) {
      stopped.forEach(this::start);
      return stopped.stream()
          .findAny()
          .map(_ -> ready(false, "Starting", "the cluster gets its Pods back"));
    }
    List<HasMetadata> running =
        workloads.stream().filter(one -> !stopped.contains(one) || size(one) > 0).toList();
    Optional<HasMetadata> first =
        Stream.concat(
                running.stream(),
                pods.get().stream()
                    .filter(
                        pod -> !Set.of("Failed", "Succeeded").contains(pod.getStatus().getPhase())))
            .min(Comparator.comparingInt(StopStep::turn));
    if (first.isEmpty()) {
      return Optional.of(ready(true, "Stopped", "the cluster has no Pods, and keeps its volumes"));
    }
    int turn = turn(first.get());
    if (turn != LAST.indexOf(Component.JOURNAL.text()) || hasUploaded(stopped)) {
      running.stream().filter(one -> turn(one) == turn).forEach(this::stop);
    }
    return Optional.of(
        ready(false, "Stopping", first.get().getMetadata().getName() + " stops next"));
  }

  private boolean hasUploaded(List<HasMetadata> stopped) {
    long seconds = spec.archive() == null ? 0 : 2L * spec.archive().intervalSeconds();
    return stopped.stream()
        .noneMatch(one ->
            Instant.parse(one.getMetadata().getAnnotations().get(SINCE))
                .plusSeconds(seconds)
                .isAfter(clock.instant()));
  }

  /** The label of a dedicated set begins with that of its role. */
  private static int turn(HasMetadata one) {
    return LAST.indexOf(
        one.getMetadata().getLabels().getOrDefault(Labels.COMPONENT, "").replaceFirst("-.*", ""));
  }

  private static int size(HasMetadata one) {
    return one instanceof StatefulSet set
        ? set.getSpec().getReplicas()
        : ((Deployment) one).getSpec().getReplicas();
  }

  private void stop(HasMetadata one) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    patch
        .withObject("/metadata/annotations")
        .put(
            SIZE,
            one.getMetadata().getAnnotations().getOrDefault(SIZE, Integer.toString(size(one))))
        .put(SINCE, clock.instant().toString());
    patch.withObject("/spec").put("replicas", 0);
    if (one instanceof StatefulSet) {
      // Dedicated sets would delete their volumes as they shrink.
      patch.withObject("/spec/persistentVolumeClaimRetentionPolicy").put("whenScaled", "Retain");
    }
    send(one, patch);
  }

  private void start(HasMetadata one) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    patch.withObject("/metadata/annotations").putNull(SIZE).putNull(SINCE);
    patch
        .withObject("/spec")
        .put("replicas", Integer.parseInt(one.getMetadata().getAnnotations().get(SIZE)));
    send(one, patch);
  }

  private void send(HasMetadata one, ObjectNode patch) {
    client
        .resource(one)
        .patch(
            new PatchContext.Builder()
                .withPatchType(PatchType.JSON_MERGE)
                .withFieldManager(Labels.OPERATOR)
                .build(),
            patch.toString());
  }

  private static Finding ready(boolean holds, String reason, String message) {
    return new Finding(ClusterReport.READY, holds, reason, message);
  }
}
