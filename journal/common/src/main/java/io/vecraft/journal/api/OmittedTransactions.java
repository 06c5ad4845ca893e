package io.vecraft.journal.api;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.protobuf.ByteString;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.NeededHashes;
import io.vecraft.proto.journal.NeededTransactions;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.Upsert;
import java.util.List;

/** Takes the writes that a reader does not need out of the records of TRANSACTION. */
public final class OmittedTransactions {
  private static final Operation PLACEHOLDER =
      Operation.newBuilder().setDelete(Delete.getDefaultInstance()).build();

  private final ListMultimap<Long, NeededHashes> ranges;
  private final long collectionsFrom;

  public OmittedTransactions(NeededTransactions needed) {
    this.ranges = Multimaps.index(needed.getRangesList(), NeededHashes::getCollectionId);
    this.collectionsFrom = needed.getCollectionsFrom();
  }

  /** The record as {@link NeededTransactions} describes it. */
  Record omit(Record record) {
    boolean conditional =
        record.getOperationsList().stream().anyMatch(OperationEffect::isConditional);
    return OmittedWrites.omit(
        record,
        this::isNeeded,
        conditional ? OmittedTransactions::withoutContents : _ -> PLACEHOLDER);
  }

  /** Whether the reader gets the operation whole. */
  public boolean isNeeded(Operation operation) {
    if (!OperationEffect.writesRecord(operation)
        || operation.getCollectionId() >= collectionsFrom) {
      return true;
    }
    List<NeededHashes> some = ranges.get(operation.getCollectionId());
    if (some.isEmpty()) {
      return false;
    }
    long hash = RecordHashes.of(some.getFirst().getTenancy(), OperationEffect.id(operation));
    return some.stream().anyMatch(range -> RecordHashes.contains(range.getHashes(), hash));
  }

  private static Operation withoutContents(Operation write) {
    var kept = Operation.newBuilder().setCollectionId(write.getCollectionId());
    ByteString id = OperationEffect.idBytes(write);
    return switch (OperationEffect.of(write)) {
      case UPSERT ->
          kept.setUpsert(
                  Upsert.newBuilder()
                      .setIdBytes(id)
                      .setPrecondition(write.getUpsert().getPrecondition()))
              .build();
      case PATCH ->
          kept.setPatch(
                  Patch.newBuilder()
                      .setIdBytes(id)
                      .setPrecondition(write.getPatch().getPrecondition()))
              .build();
      case DELETE -> kept.setDelete(write.getDelete()).build();
      case EMBED -> kept.setEmbed(write.getEmbed().toBuilder().clearValue()).build();
      case NONE -> write;
    };
  }
}
