package io.vecraft.operator.cluster.rollout;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.vecraft.operator.apply.AdmittedPods;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.Component;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Records the requested image in the templates of Pods, so that rollouts recognize it after
 * admission has rewritten it. A changed template restarts its Pods, so one of an earlier release
 * gets the annotation only with its next image. etcd needs none, because its image is not tried.
 */
public final class RecordedImages {
  private RecordedImages() {}

  /**
   * The set as it is applied.
   *
   * @param pods reads the Pods of the cluster, since a set that is recreated adopts its Pods
   */
  public static StatefulSet in(
      StatefulSet desired, Optional<StatefulSet> live, Supplier<List<Pod>> pods) {
    String component = desired.getMetadata().getLabels().get(Labels.COMPONENT);
    if (Component.ETCD.text().equals(component)) {
      return desired;
    }
    PodTemplateSpec template = desired.getSpec().getTemplate();
    boolean earlier =
        live.map(set -> staysWithout(template, set.getSpec().getTemplate()))
            .orElseGet(() ->
                pods.get().stream()
                    .map(Pod::getMetadata)
                    .filter(pod -> Objects.equals(component, pod.getLabels().get(Labels.COMPONENT)))
                    .anyMatch(pod -> AdmittedPods.recordedImage(pod).isEmpty()));
    return earlier
        ? desired
        : new StatefulSetBuilder(desired).editSpec().withTemplate(in(template)).endSpec().build();
  }

  /** The Deployment as it is applied. */
  public static Deployment in(Deployment desired, Optional<Deployment> live) {
    PodTemplateSpec template = desired.getSpec().getTemplate();
    return live.filter(one -> staysWithout(template, one.getSpec().getTemplate())).isPresent()
        ? desired
        : new DeploymentBuilder(desired).editSpec().withTemplate(in(template)).endSpec().build();
  }

  private static PodTemplateSpec in(PodTemplateSpec desired) {
    return new PodTemplateSpecBuilder(desired)
        .editMetadata()
        .addToAnnotations(Labels.IMAGE, image(desired))
        .endMetadata()
        .build();
  }

  private static boolean staysWithout(PodTemplateSpec desired, PodTemplateSpec live) {
    return AdmittedPods.recordedImage(live.getMetadata()).isEmpty()
        && AdmittedPods.image(live).equals(image(desired));
  }

  private static String image(PodTemplateSpec desired) {
    return desired.getSpec().getContainers().getFirst().getImage();
  }
}
