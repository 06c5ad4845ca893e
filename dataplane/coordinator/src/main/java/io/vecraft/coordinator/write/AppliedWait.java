package io.vecraft.coordinator.write;

import com.google.common.collect.Sets;
import io.vecraft.common.Deadline;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.ShardId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The wait of {@link Ack#APPLIED}. An eventual read is at the smallest frontier of the shards that
 * it asks, so all of them must reach the last stamp of a write, also those that it did not change.
 * A tenant's reads ask one shard only.
 */
final class AppliedWait {
  private final ClusterAccess cluster;
  private final Set<ShardId> shards = new TreeSet<>(ShardIds.ORDER);
  private final Set<Integer> partitions = new TreeSet<>();

  /** With another {@code ack} it waits for no shard. */
  AppliedWait(ClusterAccess cluster, Ack ack, Stream<ShardId> written) {
    this.cluster = cluster;
    if (ack == Ack.APPLIED) {
      written.forEach(shards::add);
    }
    List.copyOf(shards).stream()
        .map(ShardId::collectionId)
        .distinct()
        .flatMap(id -> cluster.catalogs().current().collection(id).stream())
        .filter(collection -> !collection.getDefinition().getTenancy())
        .forEach(this::addAll);
  }

  private void addAll(CollectionState collection) {
    for (ShardPlacement placement : collection.getPlacementsList()) {
      shards.add(new ShardId(collection.getId(), placement.getShard()));
      partitions.add(placement.getPartition());
    }
  }

  /** The stamp of a barrier over the partitions that were written and those that are waited for. */
  long barrier(Set<Integer> written, Deadline deadline) {
    return cluster.barriers().sync(Sets.union(written, partitions), deadline).stamp();
  }

  /**
   * Waits for all serving replicas.
   *
   * @param stamp the last of the write
   * @param barrier one that was sent after the write
   */
  void await(long stamp, long barrier, Deadline deadline) {
    if (!shards.isEmpty()) {
      cluster.replicas().awaitCatalog(barrier, deadline);
    }
    shards.forEach(shard -> cluster.replicas().awaitAll(shard, stamp, deadline));
  }
}
