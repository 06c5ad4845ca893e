package io.vecraft.coordinator.write;

import io.vecraft.coordinator.append.BacklogLimit;
import io.vecraft.coordinator.append.CapacityLimit;
import io.vecraft.coordinator.append.VersionLimit;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.proto.journal.Operation;
import java.util.List;
import java.util.function.IntFunction;

/** What a write is checked against before it is journaled. */
record WriteLimits(VersionLimit versions, CapacityLimit capacity, BacklogLimit backlog) {

  /**
   * Delays or refuses operations on different records.
   *
   * @param field of an operation in the request by its position, for the message
   */
  void check(WriteContext context, List<Operation> operations, IntFunction<String> field) {
    backlog.await(context, operations);
    capacity.check(context, operations);
    versions.check(context, operations, field);
  }
}
