package io.vecraft.operator.cluster;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.report.ClusterReport.Step;
import io.vecraft.operator.cluster.rollout.RollStep;
import io.vecraft.operator.cluster.secrets.AuthorityRotation;
import io.vecraft.operator.cluster.secrets.SecretsStep;
import java.util.Optional;

/** Maintains the Secrets of a cluster, and finds out which authorities etcd must trust. */
final class TrustStep {
  private TrustStep() {}

  /**
   * The trusted authorities.
   *
   * @param mark identifies them in the template of etcd's Pods, which restart when it changes
   * @param replacing whether a rotation is in progress
   */
  record Trust(Optional<String> mark, boolean replacing) {}

  /** If the step fails, etcd keeps its mark, so that it does not restart. */
  static Trust run(ClusterPass pass) {
    var step =
        new SecretsStep(
            pass.client,
            pass.secrets,
            pass.names,
            pass.owned(Secret.class),
            mark -> etcdHasRead(mark, pass.etcd()),
            (reason, text) -> pass.done(reason, "Secrets", text));
    return pass.attempt(Step.SECRETS, () -> of(step.run()))
        .orElseGet(() -> new Trust(mark(pass.etcd()), false));
  }

  private static Trust of(Secret authority) {
    return new Trust(
        AuthorityRotation.mark(authority),
        AuthorityRotation.phase(authority) != AuthorityRotation.Phase.STEADY);
  }

  /** Whether all Pods of a managed etcd have this mark. */
  private static boolean etcdHasRead(Optional<String> mark, Optional<StatefulSet> etcd) {
    return etcd.map(set -> RollStep.settled(set) && mark(etcd).equals(mark)).orElse(true);
  }

  /** The mark in the current template of etcd's Pods. */
  private static Optional<String> mark(Optional<StatefulSet> etcd) {
    return etcd.map(set -> set.getSpec().getTemplate().getMetadata().getAnnotations())
        .map(all -> all.get(Labels.TRUST));
  }
}
