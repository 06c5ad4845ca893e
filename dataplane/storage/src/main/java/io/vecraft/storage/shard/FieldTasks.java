package io.vecraft.storage.shard;

import io.vecraft.common.Deadline;
import io.vecraft.proto.storage.FacetCounts;
import io.vecraft.proto.storage.FacetTask;
import io.vecraft.proto.storage.FieldValues;
import io.vecraft.proto.storage.OrderTask;
import io.vecraft.proto.storage.SortedIds;
import io.vecraft.proto.storage.ValuesTask;

/** The tasks of a query that read fields of the metadata. */
final class FieldTasks {
  FieldTasks(ShardState state, long asOf, Deadline deadline) {}

  FacetCounts facet(FacetTask task) {
    throw new UnsupportedOperationException("facet");
  }

  SortedIds order(OrderTask task) {
    throw new UnsupportedOperationException("order");
  }

  FieldValues values(ValuesTask task) {
    throw new UnsupportedOperationException("values");
  }
}
