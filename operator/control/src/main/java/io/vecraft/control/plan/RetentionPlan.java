package io.vecraft.control.plan;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardHome;
import io.vecraft.proto.journal.ShardPlacement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * From where on each partition of the journal is needed, and by whom. Pure.
 *
 * <p>Each of these needs a partition, the first offset wins:
 *
 * <ul>
 *   <li>a storage node, from the offset that it reports; one that does not answer needs all of all
 *       partitions, as long as the map of replicas names it or it is registered
 *   <li>a shard that moves to another partition: the whole of the one that it leaves, from which
 *       the deduplication entries are read
 *   <li>a shard that has not been placed: any storage node may be about to open it
 * </ul>
 *
 * <p>Invariant: an offset that was not needed once is never needed again, so a plan may be carried
 * out late. SYSTEM is in no plan.
 */
public final class RetentionPlan {
  /** Nothing of a partition is needed. */
  public static final long NOTHING = Long.MAX_VALUE;

  private static final long ALL = 1;

  private RetentionPlan() {}

  /**
   * What is needed of a partition.
   *
   * @param from records from this offset on; {@link #NOTHING} if none are
   * @param by what needs them, for people; empty if nothing does
   */
  public record Need(int partition, long from, String by) {}

  /**
   * What a storage node reports.
   *
   * @param needed first offsets, by partition; it needs nothing of those that are missing
   */
  public record Report(Map<Integer, Long> needed) {
    public Report {
      needed = Map.copyOf(needed);
    }
  }

  /**
   * Plans for all partitions but SYSTEM.
   *
   * @param registered names of the storage nodes that are registered
   * @param reports of the storage nodes that have answered, by name, as of this catalog or a later
   *     one
   */
  public static List<Need> of(
      Catalog catalog, Collection<String> registered, Map<String, Report> reports) {
    Set<String> nodes = new TreeSet<>(registered);
    nodes.addAll(reports.keySet());
    for (CollectionState collection : catalog.collections()) {
      for (ShardPlacement shard : collection.getPlacementsList()) {
        shard.getReplicasList().forEach(replica -> nodes.add(replica.getNode()));
      }
    }
    var needs = new ArrayList<Need>();
    Set<Integer> partitions = new TreeSet<>(catalog.partitions().all());
    partitions.remove(Partitions.SYSTEM);
    for (int partition : partitions) {
      var candidates = new ArrayList<Need>();
      for (String node : nodes) {
        candidates.add(ofNode(partition, node, Optional.ofNullable(reports.get(node))));
      }
      ofShards(partition, catalog).ifPresent(candidates::add);
      needs.add(
          candidates.stream()
              .min(Comparator.comparingLong(Need::from))
              .filter(need -> need.from() < NOTHING)
              .orElse(new Need(partition, NOTHING, "")));
    }
    return List.copyOf(needs);
  }

  private static Need ofNode(int partition, String node, Optional<Report> report) {
    return report.isEmpty()
        ? new Need(partition, ALL, "storage node " + node + ", which does not answer")
        : new Need(
            partition,
            report.get().needed().getOrDefault(partition, NOTHING),
            "storage node " + node);
  }

  private static Optional<Need> ofShards(int partition, Catalog catalog) {
    for (CollectionState collection : catalog.collections()) {
      for (ShardPlacement shard : ShardSplits.stored(collection)) {
        String name = "shard " + shard.getShard() + " of " + collection.getDefinition().getName();
        if (shard.getReplicasCount() == 0 && read(shard).contains(partition)) {
          return Optional.of(new Need(partition, ALL, name + ", which is not placed yet"));
        }
        if (ShardHomes.isMoving(shard) && left(shard) == partition) {
          return Optional.of(new Need(partition, ALL, name + ", which leaves the partition"));
        }
      }
    }
    return Optional.empty();
  }

  /** The partitions that a new replica of a shard reads. */
  private static Set<Integer> read(ShardPlacement shard) {
    Set<Integer> read = new HashSet<>(Set.of(Partitions.TRANSACTION));
    ShardHomes.partitions(shard).forEach(read::add);
    return read;
  }

  /** The partition that a moving shard comes from. */
  private static int left(ShardPlacement shard) {
    List<ShardHome> homes = ShardHomes.all(shard);
    boolean isThere = shard.getPartition() == shard.getMovingTo();
    return homes.get(homes.size() - (isThere ? 2 : 1)).getPartition();
  }
}
