package io.vecraft.storage.node.feed;

import com.google.common.collect.Maps;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardFamilies;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.node.life.Source;
import io.vecraft.storage.node.replica.Feed;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.MergeTarget;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.PartitionReplay;
import io.vecraft.storage.shard.state.ShardState;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * The replicas that one replay feeds. The replay calls it with its lock held; the public methods
 * that {@link MergeTarget} does not have may be called by any thread.
 *
 * <p>Invariants: it feeds one replica of a shard, and catalogs are merged by ascending stamp. The
 * lease of a feed ends only while the replay applies nothing.
 */
public final class ReplicaGroup implements MergeTarget {
  /** What a group asks of the supervisor. */
  public interface Owner {
    /** Offers an empty replica of a shard whose first record the group has not applied yet. */
    void created(CollectionState collection, ShardId shard, ReplicaGroup group);

    /**
     * Has another group feed a shard that is in another DATA partition from the catalog's stamp on.
     *
     * @param placement where it is now
     * @param next as {@link MergeTarget#merged} has it
     */
    void rehomed(Feed feed, ShardPlacement placement, Catalog catalog, PartitionMerge.Offsets next);
  }

  private final int partition;
  private final Owner owner;
  private final Map<ShardId, Feed> fed = new ConcurrentHashMap<>();

  /** Those of {@link #fed} that come from splits. */
  private final Set<Feed> children = ConcurrentHashMap.newKeySet();

  /** Feeds whose memory the replay may still be writing. */
  private final Queue<Feed> released = new ConcurrentLinkedQueue<>();

  /** Whether shards of new collections are fed by this group. */
  private final boolean isShared;

  /** The catalog at the place where the replay begins. */
  private final Catalog first;

  private final PartitionReplay replay;

  // Guarded by this.
  private long mergedStamp;
  private long openedStamp;
  private boolean isCut;

  /**
   * @param replay makes the replay that feeds the group
   */
  ReplicaGroup(
      int partition,
      Owner owner,
      boolean isShared,
      Catalog first,
      Function<ReplicaGroup, PartitionReplay> replay) {
    this.first = first;
    this.mergedStamp = first.stamp();
    this.partition = partition;
    this.owner = owner;
    this.isShared = isShared;
    this.replay = replay.apply(this);
  }

  /**
   * The collection with the changes that the replay will not bring: the checkpoint of another node
   * may be ahead of this node's catalog.
   */
  public CollectionState withEarlierChanges(CollectionState collection) {
    return first
        .collection(collection.getId())
        .filter(there -> there.getSchemaStamp() > collection.getSchemaStamp())
        .orElse(collection);
  }

  /**
   * Leaves the shards of collections created up to a stamp to others. A group that begins where a
   * journal was cut would open them empty, without the records before.
   */
  public synchronized void openAfter(long createdStamp) {
    openedStamp = createdStamp;
  }

  /** The journal no longer has what comes next, so the replicas need a state from elsewhere. */
  synchronized void cutOff(String why) {
    isCut = true;
    for (Feed feed : feeds()) {
      feed.replica().report(new ReplicaEvent.Broken(feed.epoch(), Source.PEERS, why));
    }
  }

  public synchronized boolean isCut() {
    return isCut;
  }

  public PartitionReplay replay() {
    return replay;
  }

  public int partition() {
    return partition;
  }

  public boolean isShared() {
    return isShared;
  }

  public List<Feed> feeds() {
    return List.copyOf(fed.values());
  }

  /** For the supervisor, while the replay applies nothing that belongs to the shard. */
  public void add(Feed feed) {
    Feed before = fed.put(feed.replica().shard(), feed);
    assert before == null : "two replicas of " + feed.replica().shard() + " in " + partition;
    if (feed.replica().part().isPresent()) {
      children.add(feed);
    }
    replay.wake();
  }

  /** For the supervisor. It does not wait for the replay, so {@link #endLeases} has to follow. */
  public void release(Feed feed) {
    // In this order, so that a group without feeds is never ended before their leases are.
    released.add(feed);
    forget(feed);
  }

  private void forget(Feed feed) {
    fed.remove(feed.replica().shard(), feed);
    children.remove(feed);
  }

  /** Waits until the replay applies nothing, and ends the leases of the feeds it has released. */
  public void endLeases() {
    if (released.isEmpty()) {
      return;
    }
    replay.whileStill(merge -> {
      for (Feed feed = released.poll(); feed != null; feed = released.poll()) {
        forget(feed);
        merge.forgetPrepared(feed.replica().shard());
        feed.lease().close();
      }
      return true;
    });
  }

  /** The catalog ahead of the frontier: replicas are made early, so that readers find them. */
  public synchronized void announced(Catalog catalog) {
    if (!isShared || isCut) {
      return;
    }
    for (CollectionState collection : catalog.collections()) {
      // What was merged and is not here has been dropped or is fed by another group.
      if (collection.getCreatedStamp() > Math.max(mergedStamp, openedStamp)) {
        openShards(collection);
      }
    }
  }

  private void openShards(CollectionState collection) {
    for (ShardPlacement placement : ShardSplits.roots(collection)) {
      ShardId shard = new ShardId(collection.getId(), placement.getShard());
      // A shard that has moved since was created in this partition.
      if (ShardHomes.first(placement) == partition && !fed.containsKey(shard)) {
        owner.created(collection, shard, this);
      }
    }
  }

  @Override
  public Optional<ShardState> shard(ShardId shard) {
    return Optional.ofNullable(fed.get(shard)).map(feed -> feed.lease().state());
  }

  @Override
  public List<Child> children() {
    return children.isEmpty()
        ? List.of()
        : children.stream()
            .map(feed -> new Child(feed.lease().state(), feed.replica().part().orElseThrow()))
            .toList();
  }

  @Override
  public synchronized void merged(Catalog catalog, PartitionMerge.Offsets next) {
    assert catalog.stamp() > mergedStamp
        : "the catalog at " + catalog.stamp() + " is merged after " + mergedStamp;
    announced(catalog);
    mergedStamp = catalog.stamp();
    for (Feed feed : feeds()) {
      ShardReplica replica = feed.replica();
      long id = replica.shard().collectionId();
      Optional<CollectionState> collection = catalog.collection(id);
      if (collection.isPresent()) {
        define(feed, collection.get());
        ReplicaRegistry.placement(catalog, replica.shard())
            .ifPresent(own -> replica.safePointState().endHold(ShardReplica.endOfHold(own)));
        follow(feed, collection.get(), catalog, next);
      } else if (id < catalog.nextId()) {
        replica.report(new ReplicaEvent.DropReplayed());
      }
    }
  }

  private void follow(
      Feed feed, CollectionState collection, Catalog catalog, PartitionMerge.Offsets next) {
    ShardReplica replica = feed.replica();
    // A child that replays the time before its split is not in this catalog yet, but an ancestor
    // is.
    ShardPlacement placement =
        ReplicaRegistry.placement(catalog, replica.shard())
            .orElseGet(
                () -> ShardHash.placementOf(collection, replica.part().orElseThrow().getHashes()));
    if (ShardFamilies.isDivided(collection, placement)) {
      // A retired parent would pass this timestamp without the writes of the detached child.
      replica.report(new ReplicaEvent.DropReplayed());
    } else if (placement.getPartition() != partition && catalog.stamp() > feed.base()) {
      // A replica that is ahead of this merge has its place by a later catalog.
      owner.rehomed(feed, placement, catalog, next);
    }
  }

  private static void define(Feed feed, CollectionState collection) {
    try {
      feed.define(collection);
    } catch (DamagedBlockException e) {
      feed.replica().report(feed.lease().damaged(e));
    }
  }

  @Override
  public synchronized boolean isIdleUpTo(long systemStamp) {
    return isShared && fed.isEmpty() && systemStamp <= openedStamp;
  }

  @Override
  public Optional<Set<ShardId>> onlyShards() {
    return Optional.of(Maps.filterValues(fed, feed -> feed.replica().part().isEmpty()).keySet());
  }

  @Override
  public int[] prepare(Record record) {
    int[] ordinals = NOTHING;
    for (int i = 0; i < record.getOperationsCount(); i++) {
      Operation operation = record.getOperations(i);
      if (!operation.hasUpsert() || OperationEffect.isConditional(operation)) {
        continue;
      }
      Feed feed = fed.get(new ShardId(operation.getCollectionId(), operation.getShard()));
      if (feed == null || feed.lease().state().appliedStamp() >= record.getStamp()) {
        continue;
      }
      if (ordinals.length == 0) {
        ordinals = new int[record.getOperationsCount()];
        Arrays.fill(ordinals, -1);
      }
      try {
        feed.lease().state().prepare(record, i, ordinals);
      } catch (DamagedBlockException e) {
        feed.replica().report(feed.lease().damaged(e));
      }
    }
    return ordinals;
  }

  @Override
  public void damaged(ShardState shard, DamagedBlockException damage) {
    Feed feed = fed.get(shard.id());
    if (feed != null && feed.lease().state() == shard) {
      feed.replica().report(feed.lease().damaged(damage));
    }
  }
}
