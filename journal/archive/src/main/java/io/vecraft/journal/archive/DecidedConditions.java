package io.vecraft.journal.archive;

import static io.vecraft.journal.api.OperationEffect.isConditional;
import static io.vecraft.journal.api.OperationEffect.writesRecord;

import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.OperationEffect.Verdict;
import io.vecraft.journal.archive.RecordStamps.Key;
import io.vecraft.journal.archive.RecordStamps.Part;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/**
 * Decides the conditional operations of a {@link LogToCondense} as storage nodes do: by the version
 * that the record has at their place in the log. An operation whose condition holds can be written
 * again without it; one whose condition fails has no effect.
 *
 * <p>Some stay undecided: those after a transaction or a partial update of the same record, until
 * it is written without a condition; those whose log has lost its beginning; and those of requests
 * that may be repeated, whose outcome has to be found again.
 *
 * <p>A delete whose version was read from the record proves that the write with that timestamp took
 * effect. If no other write follows it, the record is gone after the delete.
 *
 * <p>Not thread-safe.
 */
final class DecidedConditions {
  private final LogToCondense log;
  private final NeededMoments moments;
  private final Erasures erasures;

  DecidedConditions(LogToCondense log, NeededMoments moments, Erasures erasures) {
    this.erasures = erasures;
    this.log = log;
    this.moments = moments;
  }

  /**
   * Decides all that can be decided, and marks it in the {@link PlannedObject}s.
   *
   * @param recordsMax records of the database that are in memory at a time
   * @throws io.vecraft.common.error.VecraftException at a record that is not {@linkplain
   *     KnownRecords known}
   */
  void decide(int recordsMax) {
    Deque<Part> parts = new ArrayDeque<>(List.of(Part.ALL));
    for (boolean isFirst = true; !parts.isEmpty(); isFirst = false) {
      var versions = new RecordStamps(recordsMax, parts.pop());
      pass(versions, isFirst ? KnownRecords::require : (partition, record) -> {});
      versions.rest().forEach(parts::push);
    }
  }

  private void pass(RecordStamps versions, BiConsumer<Integer, Record> check) {
    log.forward(
        entry -> {
          Record record = entry.record();
          check.accept(entry.partition(), record);
          for (int o = 0; o < record.getOperationsCount(); o++) {
            visit(
                record,
                record.getOperations(o),
                log.object(entry.object()),
                entry.position() + o,
                versions);
          }
        },
        transaction -> {
          check.accept(Partitions.TRANSACTION, transaction);
          forget(transaction, versions);
        });
  }

  private static void forget(Record transaction, RecordStamps versions) {
    for (Operation operation : transaction.getOperationsList()) {
      if (writesRecord(operation) && !operation.hasEmbed() && versions.takes(Key.of(operation))) {
        versions.put(Key.of(operation), unknownAfter(transaction), 0);
      }
    }
  }

  private void visit(
      Record record,
      Operation operation,
      PlannedObject object,
      int position,
      RecordStamps versions) {
    if (!log.has(operation) || !log.hasWholeHistory(operation)) {
      return;
    }
    Key key = Key.of(operation);
    if (!versions.takes(key)) {
      return;
    }
    if (erasures.carriesOver(operation, record.getStamp())) {
      decide(object.replaced(), record, position);
      return;
    }
    long version = versions.stamp(key);
    boolean conditional = isConditional(operation);
    if (conditional && version < 0) {
      if (!operation.getDelete().getVersionRead()
          || operation.getDelete().getPrecondition().getIfVersion() != -version) {
        // These two make no version: the last write stays the only one that can be read.
        if (!operation.hasDelete() && !operation.hasEmbed()) {
          versions.put(key, unknownAfter(record), 0);
        }
        return;
      }
      version = -version;
    }
    OptionalLong before =
        version == RecordStamps.NONE ? OptionalLong.empty() : OptionalLong.of(version);
    if (conditional && OperationEffect.decide(operation, before) != Verdict.HOLDS) {
      decide(object.replaced(), record, position);
      return;
    }
    switch (OperationEffect.of(operation).change()) {
      case REPLACES -> versions.put(key, record.getStamp(), 0);
      case DELETES -> versions.remove(key);
      case ATTACHES -> {}
      default -> versions.put(key, unknownAfter(record), 0);
    }
    if (conditional && OperationEffect.replacesRecord(operation)) {
      decide(object.holding(), record, position);
    }
  }

  /** Stands for a version that is not known: the negative timestamp of the record's last write. */
  private static long unknownAfter(Record lastWrite) {
    return -lastWrite.getStamp();
  }

  private void decide(BitSet decisions, Record record, int position) {
    if (!moments.hasRequests(record.getStamp())) {
      decisions.set(position);
    }
  }
}
