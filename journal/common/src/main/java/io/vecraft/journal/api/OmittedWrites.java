package io.vecraft.journal.api;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.NeededShards;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardKey;
import io.vecraft.proto.journal.ShardPart;
import java.util.List;
import java.util.Set;

/** Takes the writes that a reader does not need out of the records of a DATA partition. */
public final class OmittedWrites {
  private final Set<ShardKey> shards;
  private final ListMultimap<ShardKey, ShardPart> parts;
  private final long collectionsFrom;

  private OmittedWrites(NeededShards needed) {
    this.shards = Set.copyOf(needed.getShardsList());
    this.parts = Multimaps.index(needed.getPartsList(), ShardPart::getRoot);
    this.collectionsFrom = needed.getCollectionsFrom();
  }

  /** The response as {@link NeededShards} describes it. */
  public static PullResponse omit(PullResponse response, NeededShards needed) {
    if (response.getRecordsCount() == 0) {
      return response;
    }
    var omitted = new OmittedWrites(needed);
    PullResponse.Builder answer = response.toBuilder().clearRecords();
    response.getRecordsList().forEach(record -> answer.addRecords(omitted.omit(record)));
    return answer.build();
  }

  /** Whether an operation only keeps the position of an omitted one. */
  public static boolean isPlaceholder(Operation operation) {
    return operation.hasDelete() && operation.getDelete().getIdBytes().isEmpty();
  }

  private Record omit(Record record) {
    long needed = record.getOperationsList().stream().filter(this::isNeeded).count();
    if (needed == record.getOperationsCount()) {
      return record;
    }
    if (needed == 0) {
      return Record.newBuilder()
          .setOffset(record.getOffset())
          .setStamp(record.getStamp())
          .setClosed(record.getClosed())
          .build();
    }
    Record.Builder kept = record.toBuilder().clearOperations();
    record.getOperationsList().forEach(o -> kept.addOperations(isNeeded(o) ? o : placeholder(o)));
    return kept.build();
  }

  private boolean isNeeded(Operation operation) {
    return !OperationEffect.writesRecord(operation)
        || operation.getCollectionId() >= collectionsFrom
        || isOfShards(operation);
  }

  private boolean isOfShards(Operation operation) {
    ShardKey shard = RecordFilters.shard(operation);
    if (shards.contains(shard)) {
      return true;
    }
    List<ShardPart> some = parts.get(shard);
    if (some.isEmpty()) {
      return false;
    }
    long hash = RecordHashes.of(some.getFirst().getTenancy(), OperationEffect.id(operation));
    return some.stream().anyMatch(part -> RecordHashes.contains(part.getHashes(), hash));
  }

  private static Operation placeholder(Operation operation) {
    return Operation.newBuilder()
        .setCollectionId(operation.getCollectionId())
        .setShard(operation.getShard())
        .setDelete(Delete.getDefaultInstance())
        .build();
  }
}
