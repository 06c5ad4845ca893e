package io.vecraft.operator.cluster.controller;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.ControlHost;
import java.util.Optional;

/**
 * Where the controller of a cluster runs, as a pure function of desired and observed state. When it
 * moves, the old one stops after the new one has started: both may run for a while, and one is
 * elected.
 *
 * @param hosted whether the operator hosts it
 * @param reported whether its state is reported in the status
 */
record ControlPlace(boolean hosted, boolean reported) {

  /**
   * Decides.
   *
   * @param running whether the operator hosts it already
   * @param deployment of the controller, if it exists
   */
  static ControlPlace of(ClusterSpec spec, boolean running, Optional<Deployment> deployment) {
    boolean wanted = spec.control().host() == ControlHost.OPERATOR;
    if (spec.paused()) {
      // The controller stays where it runs.
      boolean hosted = deployment.isEmpty() && (wanted || running);
      return new ControlPlace(hosted, hosted);
    }
    return wanted
        ? new ControlPlace(true, true)
        : new ControlPlace(running && deployment.filter(ControlPlace::runs).isEmpty(), false);
  }

  /** Whether a Deployment has a ready Pod, which takes part in the election. */
  private static boolean runs(Deployment deployment) {
    return Optional.ofNullable(deployment.getStatus())
        .map(s -> s.getReadyReplicas())
        .filter(ready -> ready > 0)
        .isPresent();
  }
}
