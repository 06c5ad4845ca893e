package io.vecraft.storage.node;

import com.google.common.collect.Maps;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.MergeTarget;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.PartitionReplay;
import io.vecraft.storage.shard.state.ShardState;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The replicas that one replay feeds. The replay calls it with its lock held; {@link #announced}
 * may be called by any thread.
 *
 * <p>Invariants: it feeds one replica of a shard, and catalogs are merged by ascending stamp. A
 * replica that leaves it for another partition is fed by another group before this one releases it.
 */
final class ReplicaGroup implements MergeTarget {
  /** What a group asks of its node. */
  interface Owner {
    /**
     * Creates the replica of a shard, fed by the group. Does nothing when one exists: then another
     * group feeds it, or will once it is rebuilt, and two must never feed the same.
     */
    void open(CollectionState collection, ShardId shard, ReplicaGroup group);

    /**
     * A shard that was fed by the group is in another DATA partition from this place of the order
     * on, and everything up to the catalog's stamp is in the replica. Has another group feed it.
     *
     * @param placement where it is now
     * @param next as {@link MergeTarget#merged} has it
     */
    void rehomed(
        ShardReplica replica,
        ShardPlacement placement,
        Catalog catalog,
        PartitionMerge.Offsets next);

    /** The collection of a shard was dropped. */
    void dropped(ShardReplica replica);

    /** A stored block is damaged. */
    void damaged(ShardReplica replica, DamagedBlockException damage);

    /** The journal no longer has what comes next for the group. */
    void cutOff(ReplicaGroup group, String why);
  }

  private final int partition;
  private final Owner owner;

  /** Changed while the replay applies nothing, or before readers find the replica. No lock. */
  private final Map<ShardId, ShardReplica> fed = new ConcurrentHashMap<>();

  /** Those of {@link #fed} that come from splits. */
  private final Set<ShardReplica> children = ConcurrentHashMap.newKeySet();

  /** Whether shards of new collections are fed by this group. */
  private final boolean takesNew;

  /** Of the last catalog merged. Guarded by this. */
  private long mergedStamp;

  /** Collections created up to here are opened by others. Guarded by this. */
  private long openedStamp;

  /** Set once, by {@link #attach}. */
  private volatile Optional<PartitionReplay> replay = Optional.empty();

  /** The catalog at the place where the replay begins. */
  private final Catalog first;

  ReplicaGroup(int partition, Owner owner, boolean takesNew, Catalog first) {
    this.first = first;
    this.mergedStamp = first.stamp();
    this.partition = partition;
    this.owner = owner;
    this.takesNew = takesNew;
  }

  /** Sets the replay that feeds the group. */
  void attach(PartitionReplay feeding) {
    replay = Optional.of(feeding);
  }

  /**
   * The collection with the changes that the replay will not bring: the checkpoint of another node
   * may be ahead of this node's catalog.
   */
  CollectionState withEarlierChanges(CollectionState collection) {
    return first
        .collection(collection.getId())
        .filter(there -> there.getSchemaStamp() > collection.getSchemaStamp())
        .orElse(collection);
  }

  /**
   * Leaves the shards of collections created up to a stamp to others. A group that begins where a
   * journal was cut would open them empty, without the records before.
   */
  synchronized void openAfter(long createdStamp) {
    openedStamp = createdStamp;
  }

  /** The journal no longer has what comes next. */
  void cutOff(String why) {
    owner.cutOff(this, why);
  }

  PartitionReplay replay() {
    return replay.orElseThrow();
  }

  int partition() {
    return partition;
  }

  boolean takesNew() {
    return takesNew;
  }

  /** All replicas that are fed. */
  List<ShardReplica> fed() {
    return List.copyOf(fed.values());
  }

  void feed(ShardReplica replica) {
    ShardReplica before = fed.put(replica.shard(), replica);
    assert before == null || before == replica
        : "two replicas of shard " + replica.shard() + " in partition " + partition;
    if (replica.part().isPresent()) {
      children.add(replica);
    }
  }

  /** Whether it feeds the replica. */
  boolean feeds(ShardReplica replica) {
    return fed.get(replica.shard()) == replica;
  }

  /** Stops feeding a replica. */
  void release(ShardReplica replica) {
    fed.remove(replica.shard(), replica);
    children.remove(replica);
  }

  /** The catalog ahead of the frontier: replicas are made early, so that readers find them. */
  synchronized void announced(Catalog catalog) {
    if (!takesNew) {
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
        owner.open(collection, shard, this);
      }
    }
  }

  @Override
  public Optional<ShardState> shard(ShardId shard) {
    return Optional.ofNullable(fed.get(shard)).map(r -> r.mounted().state());
  }

  @Override
  public List<Child> children() {
    return children.isEmpty()
        ? List.of()
        : children.stream().map(r -> new Child(r.state(), r.part().orElseThrow())).toList();
  }

  @Override
  public synchronized void merged(Catalog catalog, PartitionMerge.Offsets next) {
    assert catalog.stamp() > mergedStamp
        : "the catalog at " + catalog.stamp() + " is merged after " + mergedStamp;
    announced(catalog);
    mergedStamp = catalog.stamp();
    for (ShardReplica replica : fed()) {
      long id = replica.shard().collectionId();
      Optional<CollectionState> collection = catalog.collection(id);
      if (collection.isPresent()) {
        replica.define(collection.get());
        ReplicaMoves.placement(catalog, replica.shard())
            .ifPresent(own -> replica.safePointState().endHold(ShardReplica.endOfHold(own)));
        // A child that replays the time before its split is not in this catalog yet.
        ShardPlacement placement = collection.get().getPlacements(replica.root());
        // A replica that is ahead of this merge has its place by a later catalog.
        if (placement.getPartition() != partition && catalog.stamp() > replica.base()) {
          // In this order: a thread that takes the replica away must find one that feeds it.
          owner.rehomed(replica, placement, catalog, next);
          assert replica.replay() != replay() : "nothing else feeds shard " + replica.shard();
          release(replica);
        }
      } else if (id < catalog.nextId()) {
        release(replica);
        owner.dropped(replica);
      }
    }
  }

  @Override
  public synchronized boolean isIdleUpTo(long systemStamp) {
    return takesNew && fed.isEmpty() && systemStamp <= openedStamp;
  }

  @Override
  public Optional<Set<ShardId>> onlyShards() {
    return Optional.of(Maps.filterValues(fed, replica -> replica.part().isEmpty()).keySet());
  }

  @Override
  public int[] prepare(Record record) {
    int[] ordinals = NOTHING;
    for (int i = 0; i < record.getOperationsCount(); i++) {
      Operation operation = record.getOperations(i);
      if (!operation.hasUpsert() || OperationEffect.isConditional(operation)) {
        continue;
      }
      ShardReplica replica =
          fed.get(new ShardId(operation.getCollectionId(), operation.getShard()));
      if (replica == null || replica.mounted().state().appliedStamp() >= record.getStamp()) {
        continue;
      }
      if (ordinals.length == 0) {
        ordinals = new int[record.getOperationsCount()];
        Arrays.fill(ordinals, -1);
      }
      try {
        replica.mounted().state().prepare(record, i, ordinals);
      } catch (DamagedBlockException e) {
        damaged(replica.mounted().state(), e);
      }
    }
    return ordinals;
  }

  @Override
  public void damaged(ShardState shard, DamagedBlockException damage) {
    ShardReplica replica = fed.get(shard.id());
    if (replica != null && replica.mounted().state() == shard) {
      release(replica);
      owner.damaged(replica, damage);
    }
  }
}
