package io.vecraft.coordinator.append;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Operation;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.StorageNodeView;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Refuses what would make a storage node run out of memory, maps or disk, before it is journaled:
 * every replica has to apply what the journal has, also after a restart, so the journal is too
 * late. Reads, deletes and retries of what the journal has are never refused here, except that a
 * patch by filter stops between its chunks.
 *
 * <p>The figures are those that the nodes report; a node that reports none takes everything. Safe
 * for concurrent use.
 */
public final class CapacityLimit {
  private static final Set<Resource> DATA = Set.of(Resource.MEMORY, Resource.HEAP);
  private static final Set<Resource> DISK = Set.of(Resource.DISK);
  private static final Set<Resource> SHARDS =
      Set.of(Resource.MEMORY, Resource.HEAP, Resource.MEMORY_MAPS);

  /** Data takes a map for each file of a checkpoint. From 95% on, a start would not open it all. */
  private static final int MAPS_PERCENT_FOR_DATA = 90;

  private final ClusterAccess cluster;

  public CapacityLimit(ClusterAccess cluster) {
    this.cluster = cluster;
  }

  /**
   * Refuses operations that add data to a node that has no room for it.
   *
   * @throws VecraftException {@code back_pressure}
   */
  public void check(WriteContext context, List<Operation> operations) {
    for (StorageNodeView node : cluster.replicas().nodes()) {
      Optional<ResourceUse> exhausted =
          exhausted(node, DATA).or(() -> outOfMaps(node)).or(() -> exhausted(node, DISK));
      if (exhausted.isPresent()) {
        Set<ShardId> shards =
            operations.stream()
                .filter(operation -> !operation.hasDelete())
                .map(ShardIds::of)
                .collect(Collectors.toSet());
        if (shards.stream().anyMatch(shard -> stopsWrites(node, exhausted.get(), shard))
            && !VersionLimit.isRetry(cluster, context)) {
          throw new VecraftException(
              ErrorCode.BACK_PRESSURE,
              "%s; reads and deletes are still served: %s"
                  .formatted(figures(node, exhausted.get()), remedy(exhausted.get().resource())));
        }
      }
    }
  }

  /** A full disk ends no process, so writes continue while one replica can store checkpoints. */
  private boolean stopsWrites(StorageNodeView node, ResourceUse use, ShardId shard) {
    return node.reader(shard).isPresent()
        && (use.resource() != Resource.DISK
            || cluster.replicas().nodes().stream()
                .filter(other -> other.reader(shard).isPresent())
                .allMatch(other -> exhausted(other, DISK).isPresent()));
  }

  /**
   * Refuses a new collection when a node that may get a replica of its shards has no room for it.
   *
   * @throws VecraftException {@code limit_exceeded}
   */
  public void check(WriteContext context, CollectionDefinition definition) {
    String pool = NodePool.of(definition);
    for (StorageNodeView node : cluster.replicas().nodes()) {
      Optional<ResourceUse> exhausted = exhausted(node, SHARDS);
      if (node.pool().equals(pool)
          && exhausted.isPresent()
          && !VersionLimit.isRetry(cluster, context)) {
        throw new VecraftException(
            ErrorCode.LIMIT_EXCEEDED,
            "collection %s is not created: %s; %s"
                .formatted(
                    definition.getName(),
                    figures(node, exhausted.get()),
                    remedy(exhausted.get().resource())));
      }
    }
  }

  private static Optional<ResourceUse> exhausted(StorageNodeView node, Set<Resource> resources) {
    return node.resources().stream()
        .filter(use -> resources.contains(use.resource()) && use.exhausted())
        .findFirst();
  }

  /** The limit that a node reports for its maps is the lower one, for new shards. */
  private static Optional<ResourceUse> outOfMaps(StorageNodeView node) {
    return node.resources().stream()
        .filter(use -> use.resource() == Resource.MEMORY_MAPS)
        .filter(use -> use.used() >= mapsForData(use))
        .findFirst();
  }

  private static long mapsForData(ResourceUse maps) {
    return maps.capacity() * MAPS_PERCENT_FOR_DATA / 100;
  }

  private static String figures(StorageNodeView node, ResourceUse use) {
    return switch (use.resource()) {
      case MEMORY ->
          "%s of %s memory are in use where storage node %s runs, and it takes new data below %s only"
              .formatted(bytes(use.used()), bytes(use.capacity()), node.name(), bytes(use.limit()));
      case HEAP ->
          "storage node %s uses %s of %s Java heap and takes new data below %s only"
              .formatted(node.name(), bytes(use.used()), bytes(use.capacity()), bytes(use.limit()));
      case MEMORY_MAPS ->
          "storage node %s uses %d of %d memory maps and takes new shards below %d only, new data below %d"
              .formatted(node.name(), use.used(), use.capacity(), use.limit(), mapsForData(use));
      case DISK ->
          "storage node %s uses %s of %s disk and takes new data below %s only"
              .formatted(node.name(), bytes(use.used()), bytes(use.capacity()), bytes(use.limit()));
    };
  }

  private static String remedy(Resource resource) {
    return switch (resource) {
      case MEMORY -> "delete data, or give the node more memory";
      case HEAP -> "delete data, or give the node a larger heap (VECRAFT_HEAP)";
      case MEMORY_MAPS ->
          "drop collections, use fewer shards, add a storage node, or raise vm.max_map_count on its machine";
      case DISK -> "give the node a larger disk, add a storage node, or drop a collection";
    };
  }

  private static String bytes(long bytes) {
    return bytes >= 1L << 30
        ? String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1L << 30))
        : String.format(Locale.ROOT, "%d MiB", bytes >> 20);
  }
}
