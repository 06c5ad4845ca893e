package io.vecraft.coordinator.append;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.proto.journal.Operation;
import io.vecraft.storage.read.OperationOutcome;
import io.vecraft.storage.read.OperationOutcome.Kind;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.VersionView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Learns from the replicas what became of the operations of a record of the log. */
public final class OutcomeReader {
  private final ClusterAccess cluster;

  public OutcomeReader(ClusterAccess cluster) {
    this.cluster = cluster;
  }

  /**
   * Outcomes by position in the list. The journal must have been closed at the stamp by a barrier.
   *
   * @param operations of the record
   * @param barrierStamp stamp of that barrier
   */
  public Map<Integer, Kind> read(
      List<Operation> operations, long stamp, long barrierStamp, Deadline deadline) {
    return cluster.acrossSplits(
        () -> ofShards(ShardIds.served(cluster, operations), stamp, barrierStamp, deadline));
  }

  private Map<Integer, Kind> ofShards(
      List<Operation> operations, long stamp, long barrierStamp, Deadline deadline) {
    var shards = new TreeSet<ShardId>(ShardIds.ORDER);
    operations.stream()
        .filter(OperationEffect::writesRecord)
        .map(ShardIds::of)
        .forEach(shards::add);
    var kinds = new HashMap<Integer, Kind>();
    for (ShardId shard : shards) {
      if (cluster.replicas().of(shard).isEmpty()) {
        cluster.replicas().awaitCatalog(barrierStamp, deadline);
      }
      kinds.putAll(
          cluster.replicas().read(shard, stamp, deadline, reader -> of(reader, operations, stamp)));
    }
    return kinds;
  }

  /**
   * Outcomes of one shard's operations from a replica that has passed the stamp.
   *
   * @param operations as {@link ShardIds#served} returns them
   */
  public static Map<Integer, Kind> of(ShardReader reader, List<Operation> operations, long stamp) {
    var kinds = new HashMap<Integer, Kind>();
    Optional<List<OperationOutcome>> kept = reader.outcomes(stamp);
    // By id: after a move, a retry groups its writes otherwise than the record has them.
    var byId = new HashMap<String, Kind>();
    kept.ifPresent(all -> all.forEach(outcome -> byId.put(outcome.id(), outcome.kind())));
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      if (OperationEffect.writesRecord(operation)
          && ShardIds.of(operation).equals(reader.shard())) {
        Kind kind =
            kept.isPresent()
                ? byId.get(OperationEffect.id(operation))
                : fromHistory(reader, operation, stamp);
        if (kind != null) {
          kinds.put(i, kind);
        }
      }
    }
    return kinds;
  }

  /** The outcome no longer kept, from the versions of the record. */
  private static Kind fromHistory(ShardReader reader, Operation operation, long stamp) {
    List<VersionView> versions = reader.history(OperationEffect.id(operation), stamp + 1, 2);
    boolean wrote = !versions.isEmpty() && versions.getFirst().version() == stamp;
    Optional<VersionView> before = versions.stream().filter(v -> v.version() < stamp).findFirst();
    boolean existed = before.isPresent() && !before.get().kind().equals("delete");
    if (wrote) {
      return operation.hasDelete() ? Kind.DELETED : existed ? Kind.UPDATED : Kind.CREATED;
    }
    boolean absenceDecided =
        operation.hasPatch()
            || operation.getUpsert().getPrecondition().hasIfPresent()
            || !OperationEffect.isConditional(operation);
    return !existed && absenceDecided ? Kind.NOT_FOUND : Kind.CONFLICT;
  }
}
