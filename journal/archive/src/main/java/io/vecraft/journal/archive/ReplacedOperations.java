package io.vecraft.journal.archive;

import static io.vecraft.journal.api.OperationEffect.isConditional;
import static io.vecraft.journal.api.OperationEffect.writesRecord;

import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.archive.RecordStamps.Key;
import io.vecraft.journal.archive.RecordStamps.Part;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Finds the operations of a {@link LogToCondense} that no needed moment shows: those on records
 * that a later operation replaces or deletes whatever was there, those of collections that were
 * dropped, those without an effect, and deletions of records that have nothing before them.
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

  private final int recordsMax;

  /**
   * Prepares a search of the log.
   *
   * @param log whose {@linkplain DecidedConditions conditions are decided}
   * @param recordsMax records of the database that are in memory at a time
   */
  ReplacedOperations(
      LogToCondense log, NeededMoments moments, Map<Long, CollectionLife> lives, int recordsMax) {

    this.log = log;
    this.moments = moments;
    this.lives = lives;
    this.recordsMax = recordsMax;
  }

  /** Marks the operations that can go in the {@link PlannedObject}s. */
  void find() {
    Deque<Part> parts = new ArrayDeque<>(List.of(Part.ALL));
    while (!parts.isEmpty()) {
      var later = new RecordStamps(recordsMax, parts.pop());
      pass(later);
      later.rest().forEach(parts::push);
    }
  }

  private void pass(RecordStamps later) {
    log.backward(
        entry -> {
          Record record = entry.record();
          if (!log.object(entry.object()).isCondensed()) {
            keepWhatItNeeds(record, later);
            return;
          }
          for (int o = record.getOperationsCount() - 1; o >= 0; o--) {
            visit(record, record.getOperations(o), entry.object(), entry.position() + o, later);
          }
        },
        transaction -> keepWhatItNeeds(transaction, later));
    for (long deletion : later.deletions()) {
      log.object((int) (deletion >>> Integer.SIZE) - 1).replaced().set((int) deletion);
    }
  }

  /** For a record that stays as it is. */
  private static void keepWhatItNeeds(Record staying, RecordStamps later) {
    for (Operation operation : staying.getOperationsList()) {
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
    PlannedObject planned = log.object(object);
    if (!log.has(operation) || life == null || planned.replaced().get(position)) {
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
      planned.replaced().set(position);
    } else if (!OperationEffect.replacesRecord(operation)
        || (isConditional(operation) && !planned.holding().get(position))) {
      later.remove(key);
    } else {
      boolean deletes = OperationEffect.of(operation).change() == OperationEffect.Change.DELETES;
      boolean canGo = deletes && !whole && log.hasWholeHistory(operation);
      later.put(key, stamp, canGo ? (object + 1L) << Integer.SIZE | position : 0);
    }
  }
}
