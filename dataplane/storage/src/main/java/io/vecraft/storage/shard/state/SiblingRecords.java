package io.vecraft.storage.shard.state;

import io.vecraft.journal.catalog.Erasures;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TransactionOutcome;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.format.ShardShape;
import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/**
 * Records of other shards that a child follows while it replays the time before its split.
 *
 * <p>A transaction with conditions within one shard has no outcome in the log, because that shard
 * decides it. A child that has only a part of such a transaction needs the versions of the other
 * records to come to the same decision. They are kept without vectors, and in no checkpoint.
 *
 * <p>For the thread that applies.
 */
public final class SiblingRecords implements AutoCloseable {
  private final RoaringBitmap hashes;
  private final long until;
  private final ShardState state;

  /**
   * @param hashes of the records
   * @param until the timestamp at which the split began
   */
  public SiblingRecords(ShardId child, RoaringBitmap hashes, long until) {
    this.hashes = hashes;
    this.until = until;
    this.state = ShardState.create(child, ShardShape.of(CollectionDefinition.getDefaultInstance()));
  }

  /** Later transactions do not need them. */
  public long until() {
    return until;
  }

  /** Whether a write at a timestamp is still to be applied here. */
  public boolean needs(long hash, long stamp) {
    return stamp > state.appliedStamp() && hashes.contains((int) hash);
  }

  void decideBy(Erasures pending) {
    state.decideBy(pending);
  }

  /** As {@link ShardState#apply}. */
  public void apply(Record record, List<Integer> operations) {
    state.apply(withoutVectors(record, operations), operations, new int[0]);
  }

  /** As {@link ShardState#failing}. */
  public List<Integer> failing(Record record, List<Integer> operations) {
    return state.failing(record, operations);
  }

  /** As {@link ShardState#applyDecided}. */
  public void applyDecided(Record record, List<Integer> operations, TransactionOutcome outcome) {
    state.applyDecided(withoutVectors(record, operations), operations, outcome);
  }

  /** The metadata stays, because its size decides whether a patch takes effect. */
  private static Record withoutVectors(Record record, List<Integer> operations) {
    Record.Builder copy = record.toBuilder();
    for (int position : operations) {
      Operation.Builder operation = copy.getOperationsBuilder(position);
      if (operation.hasUpsert()) {
        operation.getUpsertBuilder().clearVector().clearNamedVectors();
      } else if (operation.hasPatch()) {
        operation.getPatchBuilder().clearVectors();
      }
    }
    return copy.build();
  }

  @Override
  public void close() {
    state.close();
  }
}
