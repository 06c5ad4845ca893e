package io.vecraft.operator.cluster;

import io.vecraft.crd.cluster.ClusterStatus;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.cluster.journal.JournalArchive;
import io.vecraft.operator.cluster.pods.Zones;
import io.vecraft.operator.cluster.report.ClusterReport;
import io.vecraft.operator.cluster.report.ClusterReport.Step;
import io.vecraft.operator.cluster.report.Finding;
import io.vecraft.operator.cluster.report.Spread;
import java.util.List;
import java.util.Optional;

/** Finds what will stop a cluster sooner or later, and changes nothing. */
final class Checks {
  private Checks() {}

  /** Adds the conditions to the findings of a pass. */
  static void run(ClusterPass pass, Zones zones) {
    pass.run(Step.SECRETS, () -> missingSecret(pass).ifPresent(pass.findings::add));
    pass.run(Step.ZONES, () -> spread(pass, zones).ifPresent(pass.findings::add));
  }

  /** The Secrets of a restore are needed only until the cluster has been ready once. */
  private static Optional<Finding> missingSecret(ClusterPass pass) {
    VecraftCluster resource = pass.resource;
    JournalArchive archive = JournalArchive.of(resource.getSpec());
    boolean exists = resource.getStatus() != null && resource.getStatus().version() != null;
    return (exists ? archive.withoutRestore() : archive)
        .missingSecret(name ->
            pass.client.secrets().inNamespace(pass.names.namespace()).withName(name).get() != null)
        .map(message -> new Finding(ClusterReport.ARCHIVE, false, "SecretMissing", message));
  }

  private static Optional<Finding> spread(ClusterPass pass, Zones zones) {
    return Spread.of(
        pass.sets.values(),
        pass::allPods,
        zones.ofNodes(pass.client),
        Optional.ofNullable(pass.resource.getStatus())
            .map(ClusterStatus::conditions)
            .orElse(List.of()));
  }
}
