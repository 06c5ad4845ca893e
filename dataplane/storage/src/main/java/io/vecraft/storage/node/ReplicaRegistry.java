package io.vecraft.storage.node;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.ShardId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The replicas of a node by shard, which of them serve, and which shards may get one. Safe for
 * concurrent use.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A shard has at most one replica here.
 *   <li>Between the end of a replica and the removal of its files, the shard gets no other.
 *   <li>A shard of a dropped collection gets no replica, even while the catalog still has the
 *       collection because a replay is ahead of it.
 * </ul>
 */
final class ReplicaRegistry {
  private final String node;
  private final Supplier<Catalog> catalog;

  /** Changed without a lock; an entry is added under {@code opening} once the node has started. */
  private final Map<ShardId, ShardReplica> replicas = new ConcurrentHashMap<>();

  /** Shards whose replica has ended and whose files still exist. Changed without a lock. */
  private final Set<ShardId> leaving = ConcurrentHashMap.newKeySet();

  /** Collections whose drop has been replayed and that the newest catalog still has. No lock. */
  private final Set<Long> dropped = ConcurrentHashMap.newKeySet();

  /** Held from the check that a shard has no replica until its replica is registered. */
  private final Object opening = new Object();

  /** The newest catalog seen, before its collections are opened. Written by the follower alone. */
  private volatile Catalog newest;

  /** What replicas have to reach after the start of the node. Guarded by {@code opening}. */
  private long startGoal;

  /** Set once, when the node begins to close. */
  private volatile boolean closing;

  /**
   * @param catalog the newest catalog whose new collections have been opened
   * @param first what counts as the newest catalog until {@link #announce}
   */
  ReplicaRegistry(String node, Supplier<Catalog> catalog, Catalog first) {
    this.node = node;
    this.catalog = catalog;
    this.newest = first;
  }

  /** Takes over a newer catalog, before its collections are opened. */
  void announce(Catalog newer) {
    newest = newer;
    dropped.removeIf(id -> newer.collection(id).isEmpty());
  }

  /** The newest catalog seen. */
  Catalog newest() {
    return newest;
  }

  /** The newest catalog whose new collections have been opened. */
  Catalog catalog() {
    return catalog.get();
  }

  Optional<ShardReplica> find(ShardId shard) {
    return Optional.ofNullable(replicas.get(shard));
  }

  /** All replicas, including those that do not serve yet. A live view. */
  Collection<ShardReplica> all() {
    return Collections.unmodifiableCollection(replicas.values());
  }

  /** The replica of a shard if it serves. */
  Optional<ShardReplica> serving(ShardId shard) {
    return find(shard).filter(this::serves);
  }

  /** All replicas that serve. */
  List<ShardReplica> serving() {
    return replicas.values().stream().filter(this::serves).toList();
  }

  /** By the map in SYSTEM, and caught up to the timestamp that the map names. */
  private boolean serves(ShardReplica replica) {
    Optional<ShardPlacement> placement = ReplicaMoves.placement(catalog(), replica.shard());
    if (placement.isPresent() && ShardSplits.isRetired(placement.get())) {
      // For reads that were planned before. One that was still joining must not begin to serve.
      return replica.frontier() >= splitBegun(replica.shard());
    }
    return placement.isEmpty()
        || (ReplicaMap.serves(placement.get(), node)
            && replica.frontier() >= ReplicaMap.servesFrom(placement.get(), node));
  }

  /** When the split of a shard began; 0 if it has no children. */
  long splitBegun(ShardId shard) {
    Optional<CollectionState> collection = catalog().collection(shard.collectionId());
    return collection.isEmpty() || shard.shard() >= collection.get().getPlacementsCount()
        ? 0
        : ShardSplits.begunStamp(collection.get(), collection.get().getPlacements(shard.shard()));
  }

  /** Whether the shard has no replica here and may have one. */
  boolean mayOpen(ShardId shard) {
    // Before the catalog is read: a collection that it no longer has leaves `dropped` afterwards.
    if (replicas.containsKey(shard)
        || leaving.contains(shard)
        || dropped.contains(shard.collectionId())) {
      return false;
    }
    Catalog now = newest;
    return ReplicaMoves.placement(now, shard)
        .map(placement -> ReplicaMap.has(placement, node))
        // A replay may be ahead of the catalog; ids are not given twice.
        .orElse(shard.collectionId() >= now.nextId());
  }

  /**
   * Has a replica created if the shard may have one; no other thread creates one meanwhile.
   *
   * @param create creates the replica and passes it to {@link #add}
   * @return the replica; empty if the shard has one already or may have none
   */
  Optional<ShardReplica> openIfMissing(ShardId shard, Supplier<ShardReplica> create) {
    synchronized (opening) {
      return mayOpen(shard) ? Optional.of(create.get()) : Optional.empty();
    }
  }

  /** Registers a replica: readers find it from here on. */
  void add(ShardReplica replica) {
    assert !leaving.contains(replica.shard()) : replica.shard() + " still has files to remove";
    synchronized (opening) {
      replica.catchUpTo(startGoal);
      ShardReplica before = replicas.put(replica.shard(), replica);
      assert before == null : replica.shard() + " has two replicas";
    }
  }

  /** No replica, present or to come, is current before it has reached the stamp. */
  void catchUpTo(long stamp) {
    synchronized (opening) {
      startGoal = stamp;
      replicas.values().forEach(replica -> replica.catchUpTo(stamp));
    }
  }

  /** The collection of a replica has been dropped: none of its shards is opened again. */
  void drop(ShardReplica replica) {
    // First: a replica that is missing by the newest catalog would be opened again.
    dropped.add(replica.shard().collectionId());
    replicas.remove(replica.shard(), replica);
  }

  /** A replica leaves this node: readers no longer find it, and none is opened in its place. */
  void beginLeaving(ShardReplica replica) {
    leaving.add(replica.shard());
    replicas.remove(replica.shard(), replica);
  }

  /** The files of a replica that left are removed: the shard may be opened again. */
  void endLeaving(ShardId shard) {
    leaving.remove(shard);
  }

  /** The node closes: no replica joins or is rebuilt from here on. */
  void beginClosing() {
    closing = true;
  }

  boolean isClosing() {
    return closing;
  }

  /** Frees all replicas. */
  void dropAll() {
    replicas.values().forEach(ShardReplica::drop);
    replicas.clear();
  }
}
