package io.vecraft.operator.roll;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The next Pod to replace, as a pure function of observed state.
 *
 * <ol>
 *   <li>Nothing happens while Kubernetes has not processed the specification of a set.
 *   <li>Pods of an old revision that are not ready come first, without the gates below: a bad
 *       revision would otherwise block the good one. Their volumes stay.
 *       <ul>
 *         <li>The image of the newest revision must run in a Pod without data ({@code
 *             new_image_works}).
 *         <li>A Pod that may recover also stays while a Pod of the newest revision does not run
 *             ({@code new_pods_run}). One whose process cannot start will not recover.
 *         <li>It also stays while another Pod of its set is terminating or missing: it may still
 *             vote, and the other one may not return.
 *         <li>During a growth it stays unless its process or its etcd cannot start ({@code
 *             growth_is_done}): a new member votes before it is ready, and one of two voters is
 *             needed.
 *         <li>It stays while the database works, and says that it needs the Pod for that ({@code
 *             node_may_stop}): a process votes and serves before it is ready.
 *         <li>One that has just started stays behind every gate of the engine: it may already be
 *             part of the only majority, which no gateway can report yet.
 *       </ul>
 *   <li>A ready Pod of an old revision is replaced when every gate is open: {@code
 *       every_pod_is_ready} in all sets, {@code new_image_works} with a ready Pod without data, and
 *       the gates of the engine. Sets are updated in the given order. One that lacks a Pod whose
 *       lost data is being restored comes later, and the others do not wait for it.
 * </ol>
 *
 * So at most one ready Pod is unavailable at a time, and a bad image reaches no Pod with data.
 */
public final class RollPlan {
  /** The only gate of the engine that also holds a Pod which stays unready. */
  public static final String MAY_STOP = "node_may_stop";

  private static final String PODS = "every_pod_is_ready";
  private static final String IMAGE = "new_image_works";
  private static final String NEW = "new_pods_run";

  private RollPlan() {}

  /** A condition for replacing a ready Pod. */
  public interface Gate {
    /** Why it is closed for a Pod; empty when it is open. */
    Optional<Wait> closed(String pod);
  }

  /** The next action. */
  public sealed interface Decision {}

  /** All Pods have the newest revision. */
  public record Settled() implements Decision {}

  /**
   * A Pod is deleted, and recreated with the newest revision.
   *
   * @param pod its name
   * @param reason why now
   */
  public record Replace(String pod, String reason) implements Decision {}

  /**
   * Nothing can be replaced yet.
   *
   * @param gate that is closed
   * @param reason why
   */
  public record Wait(String gate, String reason) implements Decision {}

  /**
   * Decides.
   *
   * @param sets in the order in which they are updated
   * @param gates called only when a Pod whose process may work would be replaced
   * @param growing whether a growth of the journal or of etcd is unfinished
   */
  public static Decision of(List<SetState> sets, List<Gate> gates, boolean growing) {
    for (SetState set : sets) {
      if (set.revision().isEmpty()) {
        return new Wait("revision_is_known", set.name() + " is being updated");
      }
    }
    Optional<Wait> waiting = Optional.empty();
    for (SetState set : sets) {
      // A process that runs may be needed for a majority, also while no gateway can say so.
      List<PodState> unready =
          set.old().stream()
              .filter(p -> !p.ready())
              .sorted(Comparator.comparing(PodState::runs))
              .toList();
      for (PodState pod : unready) {
        Optional<Wait> wait = unready(pod, set, sets).or(() -> mayWork(pod, gates, growing));
        if (wait.isEmpty()) {
          return new Replace(pod.name(), "it is not ready with the previous settings");
        }
        waiting = waiting.or(() -> wait);
      }
    }
    if (waiting.isPresent()) {
      return waiting.get();
    }
    for (SetState set : sets) {
      if (!set.old().isEmpty() && set.replaced().isEmpty()) {
        // A Pod that must stay may be waiting for the replacement of another one.
        return set.old().stream()
            .map(pod -> underGates(pod, set, sets, gates))
            .reduce(
                (first, next) -> first instanceof Wait && next instanceof Replace ? next : first)
            .orElseThrow();
      }
    }
    for (SetState set : sets) {
      if (!set.old().isEmpty()) {
        return new Wait(
            PODS, "Pod " + set.replaced().orElseThrow() + " has lost its data and is replaced");
      }
    }
    return new Settled();
  }

  /** Waits until a Pod without data is ready with an image. */
  public static Wait untried(String image) {
    return new Wait(IMAGE, "no query processor or gateway is ready with image " + image);
  }

  private static Optional<Wait> mayWork(PodState pod, List<Gate> gates, boolean growing) {
    if (pod.phase() == PodState.Phase.BLOCKED || pod.phase() == PodState.Phase.CRASHING) {
      return Optional.empty();
    }
    return growing && pod.phase() != PodState.Phase.SIDECAR_CRASHING
        ? Optional.of(new Wait("growth_is_done", "Pod " + pod.name() + " may be joining"))
        : gates.stream()
            .flatMap(gate -> gate.closed(pod.name()).stream())
            .filter(wait -> pod.phase() == PodState.Phase.OPENING || wait.gate().equals(MAY_STOP))
            .findFirst();
  }

  /** Why a Pod that is not ready stays. */
  private static Optional<Wait> unready(PodState pod, SetState set, List<SetState> sets) {
    if (pod.phase() == PodState.Phase.TERMINATING) {
      return Optional.of(new Wait(PODS, "Pod " + pod.name() + " is terminating"));
    }
    if (set.isUntried(pod, ImageTrial.RUNS)) {
      return Optional.of(
          new Wait(IMAGE, "no query processor or gateway runs with image " + set.image()));
    }
    if (pod.phase() == PodState.Phase.BLOCKED) {
      return Optional.empty();
    }
    return sets.stream()
        .flatMap(s -> s.failing().stream())
        .findFirst()
        .map(failing ->
            new Wait(NEW, "Pod " + failing.name() + " does not run with the new settings"))
        .or(() -> set.absent().map(reason -> new Wait(PODS, reason)));
  }

  private static Decision underGates(
      PodState next, SetState set, List<SetState> sets, List<Gate> gates) {
    if (set.isUntried(next, ImageTrial.READY)) {
      return untried(set.image());
    }
    Optional<String> away = sets.stream().flatMap(s -> s.away().stream()).findFirst();
    if (away.isPresent()) {
      return new Wait(PODS, away.get());
    }
    for (Gate gate : gates) {
      Optional<Wait> closed = gate.closed(next.name());
      if (closed.isPresent()) {
        return closed.get();
      }
    }
    return new Replace(next.name(), "it has the previous settings and can restart safely");
  }
}
