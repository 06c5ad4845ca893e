package io.vecraft.storage.node.replica;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.node.budget.BulkTurns;
import io.vecraft.storage.read.ShardId;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The replicas of a node by shard, and which of them serve. Safe for concurrent use. */
public final class ReplicaRegistry {
  private final String node;
  private final Supplier<Catalog> catalog;
  private final Map<ShardId, ShardReplica> replicas = new ConcurrentHashMap<>();
  private final BulkTurns bulkTurns = new BulkTurns();
  private volatile Catalog newest;
  private volatile long startGoal;
  private volatile Set<ShardId> heldBack = Set.of();

  /**
   * @param catalog the newest catalog whose new collections have been opened
   * @param first what counts as the newest catalog until {@link #announce}
   */
  public ReplicaRegistry(String node, Supplier<Catalog> catalog, Catalog first) {
    this.node = node;
    this.catalog = catalog;
    this.newest = first;
  }

  /** For the supervisor: takes over a newer catalog, before its collections are opened. */
  public void announce(Catalog newer) {
    newest = newer;
  }

  /** The newest catalog seen. */
  public Catalog newest() {
    return newest;
  }

  /** The newest catalog whose new collections have been opened. */
  public Catalog catalog() {
    return catalog.get();
  }

  public BulkTurns bulkTurns() {
    return bulkTurns;
  }

  public Optional<ShardReplica> find(ShardId shard) {
    return Optional.ofNullable(replicas.get(shard));
  }

  /** All replicas, including those that do not serve yet. A live view. */
  public Collection<ShardReplica> all() {
    return Collections.unmodifiableCollection(replicas.values());
  }

  /** The replica of a shard if it serves. */
  public Optional<ShardReplica> serving(ShardId shard) {
    return find(shard).filter(this::serves);
  }

  /** All replicas that serve. */
  public List<ShardReplica> serving() {
    return replicas.values().stream().filter(this::serves).toList();
  }

  /** By the map in SYSTEM, and caught up to the timestamp that the map names. */
  private boolean serves(ShardReplica replica) {
    Optional<ShardPlacement> placement = placement(catalog(), replica.shard());
    if (placement.isPresent() && ShardSplits.isRetired(placement.get())) {
      // For reads that were planned before. One that was still joining must not begin to serve.
      return replica.frontier() >= splitBegun(replica.shard());
    }
    return placement.isEmpty()
        || (ReplicaMap.serves(placement.get(), node)
            // One that nothing feeds has to be found, so that it can say why.
            && (replica.frontier() >= ReplicaMap.servesFrom(placement.get(), node)
                || replica.replay().isEmpty()));
  }

  /** When the split of a shard began; 0 if it has no children. */
  public long splitBegun(ShardId shard) {
    Optional<CollectionState> collection = catalog().collection(shard.collectionId());
    return collection.isEmpty() || shard.shard() >= collection.get().getPlacementsCount()
        ? 0
        : ShardSplits.begunStamp(collection.get(), collection.get().getPlacements(shard.shard()));
  }

  /** For the supervisor: readers find the replica from here on. */
  public void add(ShardReplica replica) {
    ShardReplica before = replicas.put(replica.shard(), replica);
    assert before == null || before == replica : replica.shard() + " has two replicas";
  }

  /** For the supervisor. */
  public void remove(ShardReplica replica) {
    replicas.remove(replica.shard(), replica);
  }

  /** No replica, present or to come, is current before it has reached the stamp. */
  public void catchUpTo(long stamp) {
    startGoal = stamp;
  }

  /** The replicas of these shards are not current, whatever they have reached. */
  public void holdBack(Set<ShardId> shards) {
    heldBack = Set.copyOf(shards);
  }

  boolean isHeldBack(ShardId shard) {
    return heldBack.contains(shard);
  }

  public long startGoal(ShardId shard) {
    // Read first: shards are held back before the goal falls.
    long goal = startGoal;
    return heldBack.contains(shard) ? Long.MAX_VALUE : goal;
  }

  /** Where a shard is placed; empty when its collection is not in the catalog. */
  public static Optional<ShardPlacement> placement(Catalog catalog, ShardId shard) {
    return catalog
        .collection(shard.collectionId())
        .filter(c -> shard.shard() < c.getPlacementsCount())
        .map(c -> c.getPlacements(shard.shard()));
  }

  /** Where all shards are placed, in the order of the catalog. */
  public static Map<ShardId, ShardPlacement> placements(Catalog catalog) {
    Map<ShardId, ShardPlacement> all = new LinkedHashMap<>();
    for (CollectionState collection : catalog.collections()) {
      collection
          .getPlacementsList()
          .forEach(one -> all.put(new ShardId(collection.getId(), one.getShard()), one));
    }
    return all;
  }
}
