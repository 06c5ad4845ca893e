package io.vecraft.journal.api;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.NeededShards;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardKey;
import io.vecraft.proto.journal.ShardPart;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Takes the writes that a reader does not need out of the response to its pull. */
public final class OmittedWrites {
  private final Set<ShardKey> shards;
  private final ListMultimap<ShardKey, ShardPart> parts;
  private final long collectionsFrom;

  private OmittedWrites(NeededShards needed) {
    this.shards = Set.copyOf(needed.getShardsList());
    this.parts = Multimaps.index(needed.getPartsList(), ShardPart::getRoot);
    this.collectionsFrom = needed.getCollectionsFrom();
  }

  /** The response without what its request does not need. */
  public static PullResponse omit(PullResponse response, PullRequest request) {
    if (response.getRecordsCount() == 0) {
      return response;
    }
    if (request.hasNeededTransactions()) {
      return map(response, new OmittedTransactions(request.getNeededTransactions())::omit);
    }
    return request.hasNeeded() ? omit(response, request.getNeeded()) : response;
  }

  /** The response as {@link NeededShards} describes it. */
  static PullResponse omit(PullResponse response, NeededShards needed) {
    var omitted = new OmittedWrites(needed);
    return map(response, record -> omit(record, omitted::isNeeded, OmittedWrites::placeholder));
  }

  private static PullResponse map(PullResponse response, UnaryOperator<Record> change) {
    PullResponse.Builder answer = response.toBuilder().clearRecords();
    response.getRecordsList().forEach(record -> answer.addRecords(change.apply(record)));
    return answer.build();
  }

  /** Whether an operation only keeps the position of an omitted one. */
  public static boolean isPlaceholder(Operation operation) {
    return operation.hasDelete() && operation.getDelete().getIdBytes().isEmpty();
  }

  static Record omit(
      Record record, Predicate<Operation> isNeeded, UnaryOperator<Operation> placeholder) {
    long needed = record.getOperationsList().stream().filter(isNeeded).count();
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
    record
        .getOperationsList()
        .forEach(o -> kept.addOperations(isNeeded.test(o) ? o : placeholder.apply(o)));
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
