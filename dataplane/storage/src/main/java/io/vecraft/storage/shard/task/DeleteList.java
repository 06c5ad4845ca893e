package io.vecraft.storage.shard.task;

import io.vecraft.common.Deadline;
import io.vecraft.proto.storage.DeleteStamps;
import io.vecraft.proto.storage.DeletesTask;
import io.vecraft.storage.shard.format.RowKind;
import io.vecraft.storage.shard.read.TenantRows;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.VersionTable;
import java.util.Optional;

/** Finds when records of a shard were deleted. After a delete it skips the rest of its slice. */
final class DeleteList {
  private static final int ROWS_PER_CHECK = 1 << 16;

  private DeleteList() {}

  static DeleteStamps of(
      ShardState state,
      Optional<TenantRows> tenant,
      DeletesTask task,
      long asOf,
      Deadline deadline) {
    VersionTable rows = state.rows();
    var found = DeleteStamps.newBuilder();
    int first = rows.firstAbove(task.getAfter());
    for (int row = rows.firstAbove(asOf) - 1; row >= first; row--) {
      if (row % ROWS_PER_CHECK == 0) {
        deadline.check("listing the deletes of a shard");
      }
      if (rows.kind(row) == RowKind.DELETED
          && (tenant.isEmpty() || tenant.get().versions().contains(rows.previous(row)))) {
        long stamp = rows.begin(row);
        found.addStamps(stamp);
        row = rows.firstAbove(stamp - (stamp - task.getAfter()) % task.getSlice() - 1);
      }
    }
    return found.build();
  }
}
