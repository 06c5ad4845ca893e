package io.vecraft.operator.cluster;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.vecraft.crd.cluster.ClusterStatus;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.report.DatabaseReport;
import io.vecraft.operator.cluster.report.Finding;
import io.vecraft.operator.engine.OpsPorts;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports how far the restore of a new cluster is. The gateways do not answer before the journal
 * does, so it asks the Pods why they are not ready.
 */
final class RestoreStep {
  private RestoreStep() {}

  static void run(ClusterPass pass) {
    boolean wasReady =
        Optional.ofNullable(pass.resource.getStatus()).map(ClusterStatus::version).isPresent();
    if (pass.resource.getSpec().restore() != null && !wasReady) {
      of(pass.allPods()).ifPresent(pass.findings::add);
    }
  }

  static Optional<Finding> of(List<Pod> pods) {
    List<Pod> waiting =
        pods.stream()
            .filter(pod -> hasData(pod) && !Readiness.isPodReady(pod))
            .sorted(Comparator.comparing(pod -> pod.getMetadata().getName()))
            .toList();
    Map<String, Map<String, String>> problems = OpsPorts.problems(waiting);
    return first(problems, "restore_failure", "Failed")
        .or(() -> first(problems, "restore", "Restoring"));
  }

  private static boolean hasData(Pod pod) {
    String component = pod.getMetadata().getLabels().getOrDefault(Labels.COMPONENT, "");
    return component.equals(Component.JOURNAL.text())
        || component.startsWith(Component.STORAGE.text());
  }

  private static Optional<Finding> first(
      Map<String, Map<String, String>> problems, String check, String reason) {
    return problems.entrySet().stream()
        .flatMap(pod ->
            Stream.ofNullable(pod.getValue().get(check))
                .map(text -> "Pod %s: %s".formatted(pod.getKey(), text)))
        .findFirst()
        .map(message -> new Finding(DatabaseReport.RESTORED, false, reason, message));
  }
}
