package io.vecraft.coordinator.erasure;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.storage.read.StorageNodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The storage nodes as a place of erasure. They take their duty from the catalog. */
record ErasedShards(ClusterAccess cluster, ErasureLog log) implements ErasurePlace {

  private static final long NODE_MILLIS = 20_000;

  @Override
  public String name() {
    return SHARDS;
  }

  @Override
  public List<ErasureFinding> inspect(Erasures erasures) {
    // A node keeps its files when its replicas are rebuilt elsewhere during its absence.
    Set<String> absent = log.storageNodes();
    for (CollectionState collection : cluster.catalogs().refresh().collections()) {
      collection
          .getPlacementsList()
          .forEach(
              shard -> shard.getReplicasList().forEach(replica -> absent.add(replica.getNode())));
    }
    List<? extends StorageNodeView> nodes = cluster.replicas().nodes();
    if (nodes.isEmpty() && absent.isEmpty()) {
      throw new VecraftException(ErrorCode.UNAVAILABLE, "no storage node is known");
    }
    var findings = new ArrayList<ErasureFinding>();
    for (StorageNodeView node : nodes) {
      try {
        findings.addAll(node.inspect(erasures.all(), Deadline.afterMillis(NODE_MILLIS)));
        absent.remove(node.name());
      } catch (VecraftException e) {
        if (e.code() == ErrorCode.UNAVAILABLE) {
          absent.add(node.name());
        } else {
          absent.remove(node.name());
          erasures
              .all()
              .forEach(one ->
                  findings.add(ErasurePlace.waiting(one, SHARDS, node.name() + ": " + e.reason())));
        }
      }
    }
    for (String node : absent) {
      String detail =
          "%1$s does not answer: start it, or destroy its disk and run vecraft node drain %1$s --force"
              .formatted(node);
      erasures.all().forEach(one -> findings.add(ErasurePlace.blocked(one, SHARDS, detail)));
    }
    return findings;
  }
}
