package io.vecraft.operator.roll;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.operator.apply.AdmittedPods;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The state of a StatefulSet that matters for a rollout.
 *
 * @param name of it
 * @param replicas desired number of Pods
 * @param revision the newest revision; empty while Kubernetes has not processed the specification
 * @param image of the newest revision
 * @param trial how that image works in Pods without data
 * @param pods existing Pods, highest ordinal first
 * @param replaced a Pod whose lost data is being restored: the set can do without it, but without
 *     no other one, and other sets do not wait for it
 */
public record SetState(
    String name,
    int replicas,
    Optional<String> revision,
    String image,
    ImageTrial trial,
    List<PodState> pods,
    Optional<String> replaced) {
  public SetState {
    pods =
        pods.stream()
            .sorted(
                Comparator.comparingInt((PodState p) -> p.name().length())
                    .thenComparing(PodState::name)
                    .reversed())
            .toList();
  }

  /**
   * Reads the state of a set.
   *
   * @param trials returns how an image works in Pods without data
   * @param replaced a Pod whose lost data is being restored
   */
  public static SetState of(
      StatefulSet set,
      List<Pod> pods,
      Function<String, ImageTrial> trials,
      Instant now,
      Optional<String> replaced) {
    boolean seen =
        set.getStatus() != null
            && set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration());
    String image = AdmittedPods.image(set.getSpec().getTemplate());
    return new SetState(
        set.getMetadata().getName(),
        set.getSpec().getReplicas(),
        seen ? Optional.ofNullable(set.getStatus().getUpdateRevision()) : Optional.empty(),
        image,
        trials.apply(image),
        pods.stream().map(pod -> PodState.of(pod, now)).toList(),
        replaced);
  }

  List<PodState> old() {
    return revision
        .map(r -> pods.stream().filter(p -> !p.revision().equals(r)).toList())
        .orElse(List.of());
  }

  /** A Pod of the newest revision whose process does not run, or not yet. */
  Optional<PodState> failing() {
    return revision.flatMap(r ->
        pods.stream()
            .filter(p -> p.revision().equals(r) && !p.runs() && !isReplaced(p))
            .findFirst());
  }

  /** Whether a Pod would get an image that does not work well enough in Pods without data. */
  boolean isUntried(PodState pod, ImageTrial needed) {
    return !pod.image().equals(image) && trial.compareTo(needed) < 0;
  }

  private boolean isReplaced(PodState pod) {
    return replaced.filter(pod.name()::equals).isPresent();
  }

  /** A Pod that does not serve; the set itself where one is missing. */
  Optional<String> away() {
    Optional<String> pod =
        pods.stream().filter(p -> !p.ready() && !isReplaced(p)).map(PodState::name).findFirst();
    boolean replacedIsMissing = replaced.isPresent() && pods.stream().noneMatch(this::isReplaced);
    return pod.isPresent() || pods.size() + (replacedIsMissing ? 1 : 0) >= replicas
        ? pod.map(name -> "Pod " + name + " is not ready")
        : Optional.of(count());
  }

  /** A Pod that is being deleted; the set itself where one has not been recreated yet. */
  Optional<String> absent() {
    return pods.stream()
        .filter(p -> p.phase() == PodState.Phase.TERMINATING)
        .map(p -> "Pod " + p.name() + " is terminating")
        .findFirst()
        .or(() -> pods.size() < replicas ? Optional.of(count()) : Optional.empty());
  }

  private String count() {
    return "%s has %d of %d Pods".formatted(name, pods.size(), replicas);
  }
}
