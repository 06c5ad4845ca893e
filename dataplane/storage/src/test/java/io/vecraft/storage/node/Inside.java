package io.vecraft.storage.node;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.storage.node.replica.Lease;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.shard.state.ShardState;
import java.nio.file.Path;

/** Looks into replicas, and breaks them. */
final class Inside {
  private Inside() {}

  /** The state without a lease, for a test that neither compacts nor ends it while it looks. */
  static ShardState state(ShardReader replica) {
    return ((ShardReplica) replica).measure(state -> state).orElseThrow();
  }

  /** Reports a damaged block, as a read would. */
  static void damage(ShardReplica replica, String what) {
    try (Lease lease = replica.lease().orElseThrow()) {
      replica.report(lease.damaged(new DamagedBlockException(Path.of("rows"), 0, what)));
    }
  }
}
