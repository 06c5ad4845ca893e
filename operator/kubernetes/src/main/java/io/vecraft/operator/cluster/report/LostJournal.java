package io.vecraft.operator.cluster.report;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.partition.JournalPartition;
import io.vecraft.crd.partition.PartitionRole;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.status.PodTrouble;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Recognizes a cluster whose only journal node has got a new volume. That node has no peer to copy
 * from, and restores nothing, because etcd and the storage nodes still belong to the lost journal.
 * The remedy deletes volumes, so the operator leaves it to a person.
 */
public final class LostJournal {
  private LostJournal() {}

  /**
   * Decides for a cluster that has been unready for a while. The resources of partitions are
   * created once a journal works, so the claims of that journal are older than they are.
   *
   * @param claims reads those of the cluster
   */
  public static Optional<PodTrouble> of(
      ClusterSpec spec,
      ClusterNames names,
      Collection<JournalPartition> partitions,
      Supplier<List<PersistentVolumeClaim>> claims) {
    Optional<Instant> worked =
        partitions.stream().map(LostJournal::created).min(Comparator.naturalOrder());
    if (spec.journal().replicas() > 1
        || worked.isEmpty()
        || partitions.stream().anyMatch(LostJournal::hasLostNothing)) {
      return Optional.empty();
    }
    String journal = "data-" + names.pods(Component.JOURNAL, 1).getFirst();
    Map<String, Boolean> isNewer = new TreeMap<>();
    for (PersistentVolumeClaim claim : claims.get()) {
      isNewer.put(claim.getMetadata().getName(), created(claim).isAfter(worked.get()));
    }
    // If all claims are new, a restore is already in progress.
    return isNewer.getOrDefault(journal, false) && isNewer.containsValue(false)
        ? Optional.of(
            new PodTrouble(
                "JournalLost",
                "the claim %s of the only journal node was replaced, and no other node has its data. %s"
                    .formatted(journal, remedy(spec, String.join(", ", isNewer.keySet())))))
        : Optional.empty();
  }

  private static String remedy(ClusterSpec spec, String claims) {
    String removal =
        "delete the VecraftCluster%s and the claims %s, and apply it again"
            .formatted(spec.etcd().managed() == null ? ", its keys in etcd" : "", claims);
    return spec.archive() == null
        ? "The cluster has no archive. To start with an empty database, " + removal
        : "To restore the archive, " + removal + " with restore.ifArchived";
  }

  /** The System partition is always on that node, whereas others may have dedicated nodes. */
  private static boolean hasLostNothing(JournalPartition partition) {
    return partition.getSpec().role() == PartitionRole.SYSTEM
        && Optional.ofNullable(partition.getStatus())
            .flatMap(status -> status.condition(ClusterReport.READY))
            .filter(ConditionState::holds)
            .isPresent();
  }

  private static Instant created(HasMetadata object) {
    return Instant.parse(object.getMetadata().getCreationTimestamp());
  }
}
