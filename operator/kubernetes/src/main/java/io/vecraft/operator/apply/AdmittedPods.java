package io.vecraft.operator.apply;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads Pods and their templates as the API server has stored them. Admission may have rewritten
 * their images, and may have added containers in any place.
 */
public final class AdmittedPods {
  private AdmittedPods() {}

  /** The operator's container, which has the name of its role; the first one in any other Pod. */
  public static Optional<Container> container(Pod pod) {
    return container(pod.getMetadata(), pod.getSpec());
  }

  private static Optional<Container> container(
      @Nullable ObjectMeta metadata, @Nullable PodSpec spec) {
    List<Container> all = spec == null ? List.of() : spec.getContainers();
    // The label of a dedicated set begins with that of its role.
    Optional<String> role =
        Optional.ofNullable(metadata)
            .map(ObjectMeta::getLabels)
            .map(labels -> labels.get(Labels.COMPONENT))
            .map(component -> component.replaceFirst("-.*", ""));
    return all.stream()
        .filter(one -> role.filter(name -> name.equals(one.getName())).isPresent())
        .findFirst()
        .or(() -> all.stream().findFirst());
  }

  private static Optional<Container> container(StatefulSet set) {
    return Optional.ofNullable(set.getSpec().getTemplate())
        .flatMap(template -> container(template.getMetadata(), template.getSpec()));
  }

  /** The arguments of that container in the template of a set. */
  public static List<String> arguments(StatefulSet set) {
    return container(set).map(Container::getArgs).orElse(List.of());
  }

  /** The same in a Pod. */
  public static List<String> arguments(Pod pod) {
    return container(pod).map(Container::getArgs).orElse(List.of());
  }

  /** Its requests and limits. */
  public static Optional<ResourceRequirements> resources(StatefulSet set) {
    return container(set).map(Container::getResources);
  }

  /** The status of that container. */
  public static Optional<ContainerStatus> status(Pod pod) {
    return container(pod)
        .flatMap(own ->
            Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getContainerStatuses().stream())
                .filter(one -> one.getName().equals(own.getName()))
                .findFirst());
  }

  /** The image that the operator has requested; an empty text if there is no container. */
  public static String image(Pod pod) {
    return image(pod.getMetadata(), pod.getSpec());
  }

  /** The same for a template. */
  public static String image(PodTemplateSpec template) {
    return image(template.getMetadata(), template.getSpec());
  }

  private static String image(@Nullable ObjectMeta metadata, @Nullable PodSpec spec) {
    return recordedImage(metadata)
        .or(() -> container(metadata, spec).map(Container::getImage))
        .orElse("");
  }

  /** The annotation with the requested image, which etcd and earlier releases do not have. */
  public static Optional<String> recordedImage(@Nullable ObjectMeta metadata) {
    return Optional.ofNullable(metadata)
        .map(ObjectMeta::getAnnotations)
        .map(all -> all.get(Labels.IMAGE));
  }
}
