package io.vecraft.operator.roll;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.vecraft.operator.apply.AdmittedPods;
import io.vecraft.operator.etcd.MemberPod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of a Pod that matters for a rollout.
 *
 * @param name of the Pod
 * @param revision of the StatefulSet that it was created from; empty for other Pods
 * @param image that the operator has requested for it
 * @param phase how far it is
 */
public record PodState(String name, String revision, String image, Phase phase) {
  private static final String REVISION = "controller-revision-hash";

  /** A process that ends right after its start runs shorter than this. */
  private static final Duration STABLE = Duration.ofSeconds(5);

  /** After the start of a whole cluster, its gateways usually report within this time. */
  private static final Duration OPENING = Duration.ofMinutes(2);

  /** Kubernetes reports a missing Secret as it reports a slow start, so only time tells. */
  private static final Duration CREATION = Duration.ofMinutes(2);

  /** How far a Pod is. */
  public enum Phase {
    /** It serves. */
    READY,
    /** Its process runs, but is not ready. */
    RUNNING,
    /** Its process runs, and has had too little time to become ready. */
    OPENING,
    /** Its process runs, but the member of etcd beside it ends again and again. */
    SIDECAR_CRASHING,
    /** Its process has not run long enough to know whether it will. */
    STARTING,
    /** Its process ends again and again. */
    CRASHING,
    /** Its process cannot start: no node fits, or the image or the configuration is wrong. */
    BLOCKED,
    /** It is being deleted. */
    TERMINATING
  }

  /** Reads the state of a Pod. */
  public static PodState of(Pod pod, Instant now) {
    return new PodState(
        pod.getMetadata().getName(),
        Optional.ofNullable(pod.getMetadata().getLabels())
            .orElse(Map.of())
            .getOrDefault(REVISION, ""),
        AdmittedPods.image(pod),
        phase(pod, now));
  }

  /** Whether it serves. */
  public boolean ready() {
    return phase == Phase.READY;
  }

  /** Whether its process has started and keeps running. */
  public boolean runs() {
    return phase == Phase.READY || phase == Phase.RUNNING || phase == Phase.OPENING;
  }

  private static Phase phase(Pod pod, Instant now) {
    if (pod.getMetadata().getDeletionTimestamp() != null) {
      return Phase.TERMINATING;
    }
    Optional<PodStatus> status = Optional.ofNullable(pod.getStatus());
    if (holds(status, "Ready", "True")) {
      return Phase.READY;
    }
    if (holds(status, "PodScheduled", "False")) {
      return Phase.BLOCKED;
    }
    Optional<ContainerState> state = AdmittedPods.status(pod).map(ContainerStatus::getState);
    Optional<String> started =
        state.map(ContainerState::getRunning).map(ContainerStateRunning::getStartedAt);
    if (started.isPresent()) {
      if (MemberPod.hasBrokenSidecar(pod)) {
        return Phase.SIDECAR_CRASHING;
      }
      Instant since = Instant.parse(started.get());
      if (since.plus(STABLE).isAfter(now)) {
        return Phase.STARTING;
      }
      return since.plus(OPENING).isAfter(now) ? Phase.OPENING : Phase.RUNNING;
    }
    if (state.map(ContainerState::getTerminated).isPresent()) {
      return Phase.CRASHING;
    }
    // The process waits for the init containers, of which etcd's is one.
    return Stream.concat(
            state.stream(),
            status.stream()
                .flatMap(one -> one.getInitContainerStatuses().stream())
                .flatMap(one -> Stream.ofNullable(one.getState())))
        .map(PodState::ofWaiting)
        .filter(phase -> phase != Phase.STARTING)
        .findFirst()
        .orElseGet(() -> isNeverCreated(pod, now) ? Phase.BLOCKED : Phase.STARTING);
  }

  private static boolean isNeverCreated(Pod pod, Instant now) {
    return Optional.ofNullable(pod.getMetadata().getCreationTimestamp())
            .filter(created -> Instant.parse(created).plus(CREATION).isBefore(now))
            .isPresent()
        && Stream.ofNullable(pod.getStatus())
            .flatMap(one -> Stream.of(one.getInitContainerStatuses(), one.getContainerStatuses()))
            .flatMap(List::stream)
            .flatMap(one -> Stream.of(one.getState(), one.getLastState()))
            .allMatch(
                one -> one == null || (one.getRunning() == null && one.getTerminated() == null));
  }

  private static Phase ofWaiting(ContainerState state) {
    return switch (Optional.ofNullable(state.getWaiting()).map(w -> w.getReason()).orElse("")) {
      case "", "ContainerCreating", "PodInitializing" -> Phase.STARTING;
      case "CrashLoopBackOff" -> Phase.CRASHING;
      default -> Phase.BLOCKED;
    };
  }

  private static boolean holds(Optional<PodStatus> status, String type, String value) {
    return status.map(PodStatus::getConditions).orElse(List.of()).stream()
        .anyMatch(c -> c.getType().equals(type) && c.getStatus().equals(value));
  }
}
