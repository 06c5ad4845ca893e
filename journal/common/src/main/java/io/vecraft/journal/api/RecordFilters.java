package io.vecraft.journal.api;

import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardFilter;
import io.vecraft.proto.journal.ShardKey;
import io.vecraft.proto.journal.TraceRequest;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Which records a request asks for. */
public final class RecordFilters {
  private RecordFilters() {}

  /** Passes records with an operation on one of the shards, or on no shard in particular. */
  public static Predicate<Record> ofShards(ShardFilter filter) {
    if (filter.getShardsCount() == 0) {
      return record -> true;
    }
    Set<ShardKey> shards = new HashSet<>(filter.getShardsList());
    Set<Long> collections = new HashSet<>();
    shards.forEach(s -> collections.add(s.getCollectionId()));
    return record ->
        record.getOperationsList().stream().anyMatch(o -> concerns(o, shards, collections));
  }

  private static boolean concerns(
      Operation operation, Set<ShardKey> shards, Set<Long> collections) {
    return switch (operation.getKindCase()) {
      case OPEN_SHARD, SEAL_SHARD, REMEMBER_REQUESTS -> shards.contains(shard(operation));
      case FENCE_COLLECTION -> collections.contains(operation.getCollectionId());
      default -> !OperationEffect.writesRecord(operation) || shards.contains(shard(operation));
    };
  }

  static ShardKey shard(Operation operation) {
    return ShardKey.newBuilder()
        .setCollectionId(operation.getCollectionId())
        .setShard(operation.getShard())
        .build();
  }

  /** Passes records that match every condition of a trace. */
  public static Predicate<Record> ofTrace(TraceRequest request) {
    return record ->
        (request.getRequestId().isEmpty() || isOf(record, request.getRequestId()))
            && (request.getPrincipal().isEmpty()
                || record.getPrincipal().equals(request.getPrincipal()))
            && record.getStamp() >= request.getFromStamp()
            && (request.getToStamp() == 0 || record.getStamp() <= request.getToStamp())
            && (request.getRecordId().isEmpty() || touches(record, request));
  }

  private static boolean isOf(Record record, String requestId) {
    return record.getRequestId().equals(requestId)
        || (record.getOperationsCount() > 0
            && record.getOperations(0).getAuditBatch().getRequestIdsList().contains(requestId));
  }

  private static boolean touches(Record record, TraceRequest request) {
    return record.getOperationsList().stream()
        .anyMatch(o ->
            o.getCollectionId() == request.getCollectionId()
                && OperationEffect.id(o).equals(request.getRecordId()));
  }
}
