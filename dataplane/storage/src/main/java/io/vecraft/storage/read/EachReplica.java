package io.vecraft.storage.read;

import io.vecraft.common.error.VecraftException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads from all replicas of a node, of which any may end meanwhile. */
public final class EachReplica {
  private EachReplica() {}

  /**
   * One result for each replica, except those of this process that have ended since they were
   * listed.
   *
   * @throws VecraftException the first failure of any other replica
   */
  public static <T> List<T> read(
      Supplier<List<ShardReader>> replicas, Function<ShardReader, T> read) {
    List<T> results = new ArrayList<>();
    for (ShardReader replica : replicas.get()) {
      try {
        results.add(read.apply(replica));
      } catch (VecraftException e) {
        // A node in another process lists none while it does not answer.
        if (replica.isRemote() || replicas.get().contains(replica)) {
          throw e;
        }
      }
    }
    return results;
  }
}
