package io.vecraft.operator.cluster.report;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.operator.cluster.journal.ArchiveState;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.storage.StorageGrowth;
import java.util.Optional;

/**
 * What the journal and storage nodes of a cluster report through its gateways.
 *
 * @param disks empty if they do not report them, as in earlier releases
 * @param archive empty if there is none
 * @param growth how full the storage nodes are
 * @param database its id and origin
 */
public record NodeReport(
    Optional<DiskSpace> disks,
    Optional<ArchiveState> archive,
    StorageGrowth growth,
    Optional<DatabaseReport> database) {
  public static final NodeReport NONE =
      new NodeReport(Optional.empty(), Optional.empty(), StorageGrowth.UNKNOWN, Optional.empty());

  /** From the response to {@code GET /v1/cluster}. */
  public static NodeReport of(JsonNode cluster, ClusterNames names) {
    return new NodeReport(
        DiskSpace.of(cluster, names),
        ArchiveState.of(cluster),
        StorageGrowth.of(cluster),
        DatabaseReport.of(cluster));
  }
}
