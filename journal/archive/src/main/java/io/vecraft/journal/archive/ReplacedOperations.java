package io.vecraft.journal.archive;

import static io.vecraft.journal.api.OperationEffect.isConditional;
import static io.vecraft.journal.api.OperationEffect.writesRecord;

import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.archive.RecordStamps.Key;
import io.vecraft.journal.archive.RecordStamps.Part;
import io.vecraft.journal.archive.format.LogObject;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Finds the operations of a DATA partition that no needed moment shows: those on records that a
 * later operation of the partition replaces or deletes whatever was there, those of collections
 * that were dropped, those without an effect, and deletions of records that have nothing before
 * them.
 *
 * <p>The log is read backwards, so that the next write of each record is known:
 *
 * <ol>
 *   <li>An operation can go if the next write replaces the record unconditionally and no moment
 *       between the two can be read. Operations on one record do not depend on others, except in
 *       transactions.
 *   <li>A partial update that stays needs what is before it. So does a conditional operation,
 *       unless its condition {@linkplain DecidedConditions is decided}, and a transaction with
 *       conditions.
 * </ol>
 *
 * <p>Not thread-safe.
 */
final class ReplacedOperations {
  private final LogToCondense log;
  private final NeededMoments moments;
  private final Map<Long, CollectionLife> lives;
  private final DecidedConditions conditions;
  private final int recordsMax;
  private final List<BitSet> replaced = new ArrayList<>();

  /**
   * Prepares a search of the log.
   *
   * @param conditions of the same objects
   * @param recordsMax records of the database that are in memory at a time
   */
  ReplacedOperations(
      LogToCondense log,
      NeededMoments moments,
      Map<Long, CollectionLife> lives,
      DecidedConditions conditions,
      int recordsMax) {
    this.log = log;
    this.moments = moments;
    this.lives = lives;
    this.conditions = conditions;
    this.recordsMax = recordsMax;
    log.objects().forEach(object -> replaced.add(new BitSet()));
  }

  /**
   * Searches.
   *
   * @return for each object the operations that can go, counted through all its records
   */
  List<BitSet> find() {
    Deque<Part> parts = new ArrayDeque<>(List.of(Part.ALL));
    while (!parts.isEmpty()) {
      var later = new RecordStamps(recordsMax, parts.pop());
      pass(later);
      later.rest().forEach(parts::push);
    }
    return replaced;
  }

  private void pass(RecordStamps later) {
    var transaction =
        new BackwardReader(
            log.transactions(), log.transactionObjects(), log.objects().getLast().lastStamp());
    for (int i = log.objects().size() - 1; i >= 0; i--) {
      LogObject object = log.data().object(log.objects().get(i));
      long first = i == 0 ? 1 : log.objects().get(i - 1).last() + 1;
      int position = object.records().stream().mapToInt(Record::getOperationsCount).sum();
      for (Record record : object.records().reversed()) {
        position -= record.getOperationsCount();
        if (record.getOffset() < first) {
          break;
        }
        transaction.above(record.getStamp(), t -> keepWhatItNeeds(t, later));
        for (int o = record.getOperationsCount() - 1; o >= 0; o--) {
          visit(record, record.getOperations(o), i, position + o, later);
        }
      }
    }
    transaction.above(0, t -> keepWhatItNeeds(t, later));
    for (long deletion : later.deletions()) {
      replaced.get((int) (deletion >>> Integer.SIZE) - 1).set((int) deletion);
    }
  }

  private static void keepWhatItNeeds(Record transaction, RecordStamps later) {
    for (Operation operation : transaction.getOperationsList()) {
      if (writesRecord(operation)) {
        Key key = Key.of(operation);
        if (isConditional(operation)) {
          later.remove(key);
        } else {
          later.clearDeletion(key);
        }
      }
    }
  }

  private void visit(
      Record record, Operation operation, int object, int position, RecordStamps later) {
    CollectionLife life = lives.get(operation.getCollectionId());
    if (!writesRecord(operation) || life == null) {
      return;
    }
    if (conditions.fails(object, position)) {
      replaced.get(object).set(position);
      return;
    }
    Key key = Key.of(operation);
    if (!later.takes(key)) {
      return;
    }
    long stamp = record.getStamp();
    boolean whole = moments.hasRequests(stamp);
    long next = later.stamp(key);
    if (next == RecordStamps.NONE && life.dropped() <= moments.from()) {
      next = life.dropped();
    }
    if (next != RecordStamps.NONE && !whole && !moments.isRead(life, stamp, next)) {
      replaced.get(object).set(position);
    } else if (!OperationEffect.replacesRecord(operation)
        || (isConditional(operation) && !conditions.holds(object, position))) {
      later.remove(key);
    } else {
      boolean deletes = OperationEffect.of(operation).change() == OperationEffect.Change.DELETES;
      boolean canGo = deletes && !whole && conditions.hasWholeHistory(operation);
      later.put(key, stamp, canGo ? (object + 1L) << Integer.SIZE | position : 0);
    }
  }
}
