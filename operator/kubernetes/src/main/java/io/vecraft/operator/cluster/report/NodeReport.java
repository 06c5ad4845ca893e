package io.vecraft.operator.cluster.report;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.operator.cluster.journal.ArchiveState;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.storage.StorageGrowth;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.GatewayException;
import java.util.Optional;

/**
 * What the journal and storage nodes of a cluster report through its gateways.
 *
 * @param disks empty if they do not report them, as in earlier releases
 * @param archive empty if there is none
 * @param growth how full the storage nodes are
 * @param database its id and origin
 * @param shards that no replica serves
 */
public record NodeReport(
    Optional<DiskSpace> disks,
    Optional<ArchiveState> archive,
    StorageGrowth growth,
    Optional<DatabaseReport> database,
    UnservedShards shards) {
  public static final NodeReport NONE =
      new NodeReport(
          Optional.empty(),
          Optional.empty(),
          StorageGrowth.UNKNOWN,
          Optional.empty(),
          UnservedShards.NONE);

  /**
   * Asks the gateways.
   *
   * @param last the report before this one
   */
  public static NodeReport of(Gateway gateway, ClusterNames names, NodeReport last)
      throws GatewayException {
    JsonNode cluster = gateway.cluster();
    return new NodeReport(
        DiskSpace.of(cluster, names),
        ArchiveState.of(cluster),
        StorageGrowth.of(cluster),
        DatabaseReport.of(cluster),
        shards(gateway, last.shards()));
  }

  /** A list that fails must not hide the state of disks and of the archive. */
  private static UnservedShards shards(Gateway gateway, UnservedShards last) {
    try {
      return last.next(gateway.list());
    } catch (GatewayException _) {
      return last;
    }
  }
}
