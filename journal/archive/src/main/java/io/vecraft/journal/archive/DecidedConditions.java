package io.vecraft.journal.archive;

import static io.vecraft.journal.api.OperationEffect.isConditional;
import static io.vecraft.journal.api.OperationEffect.writesRecord;

import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.OperationEffect.Verdict;
import io.vecraft.journal.archive.RecordStamps.Key;
import io.vecraft.journal.archive.RecordStamps.Part;
import io.vecraft.journal.archive.format.LogObject;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/**
 * Decides the conditional operations of a DATA partition as storage nodes do: by the version that
 * the record has at their place in the log. An operation whose condition holds can be written again
 * without it; one whose condition fails has no effect.
 *
 * <p>Some stay undecided: those after a transaction or a partial update of the same record, until
 * it is written without a condition; those on shards that were in another partition; and those of
 * requests that may be repeated, whose outcome has to be found again.
 *
 * <p>A delete whose version was read from the record proves that the write with that timestamp took
 * effect. If no other write follows it, the record is gone after the delete.
 *
 * <p>Not thread-safe.
 */
final class DecidedConditions {
  private final LogToCondense log;
  private final NeededMoments moments;
  private final Catalog catalog;
  private final List<BitSet> holding = new ArrayList<>();
  private final List<BitSet> failing = new ArrayList<>();

  /**
   * Without decisions.
   *
   * @param catalog the newest
   */
  DecidedConditions(LogToCondense log, NeededMoments moments, Catalog catalog) {
    this.log = log;
    this.moments = moments;
    this.catalog = catalog;
    log.objects()
        .forEach(object -> {
          holding.add(new BitSet());
          failing.add(new BitSet());
        });
  }

  /**
   * Decides all that can be decided.
   *
   * @param recordsMax records of the database that are in memory at a time
   * @throws io.vecraft.common.error.VecraftException at a record that is not {@linkplain
   *     KnownRecords known}
   */
  DecidedConditions decide(int recordsMax) {
    Deque<Part> parts = new ArrayDeque<>(List.of(Part.ALL));
    for (boolean isFirst = true; !parts.isEmpty(); isFirst = false) {
      var versions = new RecordStamps(recordsMax, parts.pop());
      pass(versions, isFirst ? KnownRecords::require : (partition, record) -> {});
      versions.rest().forEach(parts::push);
    }
    return this;
  }

  /**
   * Whether the condition of an operation holds.
   *
   * @param object its number
   * @param position of the operation, counted through all records of the object
   */
  boolean holds(int object, int position) {
    return holding.get(object).get(position);
  }

  /** For each object the positions of the operations whose conditions hold. */
  List<BitSet> holding() {
    return holding;
  }

  /** Whether an operation has no effect. */
  boolean fails(int object, int position) {
    return failing.get(object).get(position);
  }

  /** Whether all that was ever written to the operation's record is in this partition. */
  boolean hasWholeHistory(Operation operation) {
    return log.data().firstOffset() == 1
        && catalog
            .collection(operation.getCollectionId())
            .map(c -> ShardHash.placementOf(c, OperationEffect.id(operation)))
            .filter(shard -> shard.getEarlierCount() == 0 && shard.getMovingTo() == 0)
            .isPresent();
  }

  private void pass(RecordStamps versions, BiConsumer<Integer, Record> check) {
    var transaction = new ForwardReader(log.transactions(), log.transactionObjects());
    long next = 1;
    for (int i = 0; i < log.objects().size(); i++) {
      LogObject object = log.data().object(log.objects().get(i));
      int position = 0;
      for (Record record : object.records()) {
        if (record.getOffset() >= next) {
          transaction.below(
              record.getStamp(),
              t -> {
                check.accept(Partitions.TRANSACTION, t);
                forget(t, versions);
              });
          check.accept(object.header().getPartition(), record);
          for (int o = 0; o < record.getOperationsCount(); o++) {
            visit(record, record.getOperations(o), i, position + o, versions);
          }
          next = record.getOffset() + 1;
        }
        position += record.getOperationsCount();
      }
    }
  }

  private static void forget(Record transaction, RecordStamps versions) {
    for (Operation operation : transaction.getOperationsList()) {
      if (writesRecord(operation) && versions.takes(Key.of(operation))) {
        versions.put(Key.of(operation), unknownAfter(transaction), 0);
      }
    }
  }

  private void visit(
      Record record, Operation operation, int object, int position, RecordStamps versions) {
    if (!writesRecord(operation) || !hasWholeHistory(operation)) {
      return;
    }
    Key key = Key.of(operation);
    if (!versions.takes(key)) {
      return;
    }
    long version = versions.stamp(key);
    boolean conditional = isConditional(operation);
    if (conditional && version < 0) {
      if (!operation.getDelete().getVersionRead()
          || operation.getDelete().getPrecondition().getIfVersion() != -version) {
        // An undecided delete makes no version: the last write stays the only one that can be read.
        if (!operation.hasDelete()) {
          versions.put(key, unknownAfter(record), 0);
        }
        return;
      }
      version = -version;
    }
    OptionalLong before =
        version == RecordStamps.NONE ? OptionalLong.empty() : OptionalLong.of(version);
    if (conditional && OperationEffect.decide(operation, before) != Verdict.HOLDS) {
      decide(failing, record, object, position);
      return;
    }
    switch (OperationEffect.of(operation).change()) {
      case REPLACES -> versions.put(key, record.getStamp(), 0);
      case DELETES -> versions.remove(key);
      default -> versions.put(key, unknownAfter(record), 0);
    }
    if (conditional && OperationEffect.replacesRecord(operation)) {
      decide(holding, record, object, position);
    }
  }

  /** Stands for a version that is not known: the negative timestamp of the record's last write. */
  private static long unknownAfter(Record lastWrite) {
    return -lastWrite.getStamp();
  }

  private void decide(List<BitSet> decisions, Record record, int object, int position) {
    if (!moments.hasRequests(record.getStamp())) {
      decisions.get(object).set(position);
    }
  }
}
