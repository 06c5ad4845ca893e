package io.vecraft.coordinator.write;

import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Batch;
import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.coordinator.request.FilterPatch;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.api.FeatureLevels;
import java.util.List;

/**
 * Writes of records. Every call ends in one of: an answer, an error that leaves nothing behind
 * ({@link io.vecraft.common.error.ErrorCode#certainlyNotApplied()}), or {@code outcome_unknown},
 * which a retry with the same request id resolves.
 *
 * <p>Calls block up to the deadline. Safe for concurrent use. Errors are {@link VecraftException}s;
 * their fields are paths such as {@code vectors[3].vector}.
 */
public interface WritePath {

  /**
   * Writes records. A malformed item refuses the whole request; a conflict is that item's outcome.
   * The collection {@code default} is made when it does not exist.
   */
  WriteAnswer upsert(
      WriteContext context, String collection, List<WriteItem.Upsert> items, Ack ack);

  /** Patches one record; outcomes updated, conflict or not found. */
  WriteAnswer patch(WriteContext context, String collection, WriteItem item, Ack ack);

  /** Deletes records by id. */
  WriteAnswer delete(
      WriteContext context, String collection, List<WriteItem.Delete> items, Ack ack);

  /** Deletes what matches at one stamp, each skipped if changed since. */
  FilterAnswer deleteByFilter(WriteContext context, String collection, Filter filter, Ack ack);

  /** Patches what matches at one stamp, each skipped if changed since. */
  FilterAnswer patchByFilter(WriteContext context, String collection, FilterPatch patch, Ack ack);

  /**
   * Applies operations in order. A malformed one refuses all; a failure after the first write is
   * {@code outcome_unknown}. No collection is made.
   */
  BatchAnswer batch(WriteContext context, String collection, Batch batch);

  /**
   * All or nothing, visible at one instant. A failed condition is {@code conflict} with the
   * operation as its field, and nothing is applied.
   */
  WriteAnswer transaction(WriteContext context, List<TransactionOperation> operations, Ack ack);

  /** Whether all processes of the cluster know a feature; if so, its level is raised. */
  default boolean takes(WriteContext context, FeatureLevels.Need need) {
    return false;
  }
}
