package io.vecraft.storage.replay;

import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.OperationEffect.Verdict;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TransactionOutcome;
import io.vecraft.storage.read.ShardId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.ToIntBiFunction;

/**
 * The rules of transactions. Pure: the same on every replica, in the gateway and in the sweeper.
 */
public final class Transactions {
  /** Stands for a collection that does not exist at the transaction's place. */
  private static final int NOWHERE = -1;

  private Transactions() {}

  /**
   * The shard of an operation in TRANSACTION, by the catalog as of its stamp; empty when its
   * collection does not exist there.
   */
  public static Optional<ShardId> shardOf(Operation operation, Catalog catalog) {
    return find(operation, catalog, ShardHash::shardOf);
  }

  /** The same for its root shard. */
  static Optional<ShardId> rootOf(Operation operation, Catalog catalog) {
    return find(operation, catalog, ShardHash::rootOf);
  }

  private static Optional<ShardId> find(
      Operation operation, Catalog catalog, ToIntBiFunction<CollectionState, String> shard) {
    return catalog
        .collection(operation.getCollectionId())
        .map(c -> new ShardId(c.getId(), shard.applyAsInt(c, OperationEffect.id(operation))));
  }

  /** The DATA partition of a shard. */
  public static Optional<Integer> partitionOf(ShardId shard, Catalog catalog) {
    return catalog
        .collection(shard.collectionId())
        .filter(c -> shard.shard() < c.getPlacementsCount())
        .map((CollectionState c) -> c.getPlacements(shard.shard()).getPartition());
  }

  /**
   * Whether the transaction's fate needs an outcome record: it depends on the state, and more than
   * one shard has to come to the same decision. Without conditions it always commits; within one
   * shard that shard decides. Children count as shards from the beginning of their split.
   */
  public static boolean needsOutcome(List<Operation> operations, Catalog catalog) {
    boolean conditional = false;
    Set<ShardId> shards = new HashSet<>();
    for (Operation operation : operations) {
      if (!OperationEffect.writesRecord(operation)) {
        continue;
      }
      conditional |= OperationEffect.isConditional(operation);
      shards.add(
          find(operation, catalog, ShardHash::youngestOf)
              .orElse(new ShardId(operation.getCollectionId(), NOWHERE)));
    }
    return conditional && shards.size() > 1;
  }

  /** The versions of records as of just below a transaction's stamp. */
  @FunctionalInterface
  public interface VersionsBefore {
    /** The version of a record; empty when there is none. */
    OptionalLong version(ShardId shard, String id);
  }

  /**
   * Decides a transaction: it commits if every precondition holds just below its stamp. An
   * operation with a precondition on a collection that does not exist there fails.
   *
   * @param catalog as of just below the transaction's stamp
   */
  public static TransactionOutcome decide(
      Record transaction, Catalog catalog, VersionsBefore before) {
    var failed = new ArrayList<Integer>();
    for (int i = 0; i < transaction.getOperationsCount(); i++) {
      Operation operation = transaction.getOperations(i);
      if (!OperationEffect.isConditional(operation)) {
        continue;
      }
      Optional<ShardId> shard = shardOf(operation, catalog);
      boolean holds =
          shard.isPresent()
              && catalog
                      .erasures()
                      .decide(
                          operation,
                          transaction.getStamp(),
                          before.version(shard.get(), OperationEffect.id(operation)))
                  == Verdict.HOLDS;
      if (!holds) {
        failed.add(i);
      }
    }
    return outcome(transaction, failed);
  }

  /** The outcome of a transaction in which the conditions at these positions do not hold. */
  static TransactionOutcome outcome(Record transaction, List<Integer> failed) {
    return TransactionOutcome.newBuilder()
        .setTransactionStamp(transaction.getStamp())
        .setCommitted(failed.isEmpty())
        .addAllFailedOperations(failed)
        .build();
  }
}
