package io.vecraft.operator.roll;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.vecraft.operator.apply.AdmittedPods;
import java.util.List;
import java.util.Optional;

/** How an image works in Pods without data, which get it before Pods with data. */
public enum ImageTrial {
  /** In none of them does the image run. */
  FAILED,
  /** Its process runs, but is not ready, perhaps because Pods with data are not. */
  RUNS,
  /** A Pod is ready with it. */
  READY;

  /**
   * The result so far.
   *
   * @param pods without data
   * @param deployments of these Pods. A Deployment that is rolled out counts, too: Pods of an
   *     earlier release do not record their image, which admission may have rewritten.
   */
  public static ImageTrial of(String image, List<PodState> pods, List<Deployment> deployments) {
    if (pods.stream().anyMatch(p -> p.ready() && p.image().equals(image))
        || deployments.stream().anyMatch(d -> image(d).equals(image) && isRolledOut(d))) {
      return READY;
    }
    return pods.stream().anyMatch(p -> p.runs() && p.image().equals(image)) ? RUNS : FAILED;
  }

  private static String image(Deployment deployment) {
    return AdmittedPods.image(deployment.getSpec().getTemplate());
  }

  private static boolean isRolledOut(Deployment deployment) {
    Optional<DeploymentStatus> status = Optional.ofNullable(deployment.getStatus());
    int wanted = deployment.getSpec().getReplicas();
    return wanted > 0
        && status
            .filter(s -> deployment.getMetadata().getGeneration().equals(s.getObservedGeneration()))
            .filter(s -> Integer.valueOf(wanted).equals(s.getReplicas()))
            .filter(s -> Integer.valueOf(wanted).equals(s.getUpdatedReplicas()))
            .filter(s -> Integer.valueOf(wanted).equals(s.getReadyReplicas()))
            .isPresent();
  }
}
