package io.vecraft.journal.archive;

import static io.vecraft.journal.api.OperationEffect.writesRecord;

import io.vecraft.journal.api.OperationEffect;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * What the DATA records of a cluster write to some of its collections. The shards of the others
 * stay as good as empty, so that a reader of one collection needs the memory and the time for that
 * one alone.
 *
 * @param collections accepts the ids of those that are read
 */
record RecordsOfCollections(LongPredicate collections) {
  static final RecordsOfCollections ALL = new RecordsOfCollections(id -> true);

  /**
   * One collection, and those that a transaction without a recorded outcome writes to: a reader
   * decides it, by its conditions on all their records.
   */
  static RecordsOfCollections of(long collection, ArchivedPartition transactions) {
    var read = new HashSet<Long>(Set.of(collection));
    Map<Long, Set<Long>> undecided = new HashMap<>();
    transactions.scan(
        0,
        record -> {
          if (record.getOperationsCount() == 1 && record.getOperations(0).hasTransactionOutcome()) {
            undecided.remove(record.getOperations(0).getTransactionOutcome().getTransactionStamp());
          } else if (record.getOperationsCount() > 1
              && record.getOperationsList().stream().anyMatch(OperationEffect::isConditional)) {
            undecided.put(
                record.getStamp(),
                record.getOperationsList().stream()
                    .map(Operation::getCollectionId)
                    .collect(Collectors.toSet()));
          }
          return true;
        });
    undecided.values().forEach(read::addAll);
    return new RecordsOfCollections(read::contains);
  }

  /** The record without writes to other collections; it keeps its offset and its stamp. */
  Record of(Record record) {
    if (record.getOperationsList().stream().allMatch(this::isRead)) {
      return record;
    }
    return record.toBuilder()
        .clearOperations()
        .addAllOperations(record.getOperationsList().stream().filter(this::isRead).toList())
        .build();
  }

  private boolean isRead(Operation operation) {
    return !writesRecord(operation) || collections.test(operation.getCollectionId());
  }
}
