package io.vecraft.storage.node;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.ShardOpener.Opened;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.PartitionReplay;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the replicas of a node and connects each to the replay that feeds it: at the start from
 * the checkpoints in the node's directory, later for new collections and for shards that join this
 * node or move to another partition. Safe for concurrent use.
 *
 * <p>Invariant: a replica is fed before readers find it. What a replay applies to a replica that it
 * does not feed yet would be missing from it.
 */
final class ReplicaLoader implements ReplicaGroup.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLoader.class);

  private final StorageConfig config;
  private final ShardOpener opener;
  private final ReplicaRegistry registry;
  private final Replays replays;
  private final Node node;

  /** Whether a replica was opened from a checkpoint. Only ever set to true. */
  private volatile boolean restored;

  /** What the node does for the loader. */
  interface Node {
    /** Runs an action soon, on another thread. */
    void later(Runnable action);

    /** Writes a checkpoint of a replica if anything has changed. */
    void checkpoint(ShardReplica replica);

    /** A stored block of a replica is damaged. */
    void damaged(ShardReplica replica, DamagedBlockException damage);

    /** A replay has met a damaged block of a replica and feeds it no more. */
    void damagedUnfed(ShardReplica replica, DamagedBlockException damage);

    /** The journal no longer has what comes next for a group of replicas. */
    void cutOff(ReplicaGroup group, String why);

    /** A replica got a dedicated replay by the catalog of that timestamp. */
    void separated(long catalogStamp);
  }

  ReplicaLoader(
      StorageConfig config,
      ShardOpener opener,
      ReplicaRegistry registry,
      Replays replays,
      Node node) {
    this.config = config;
    this.opener = opener;
    this.registry = registry;
    this.replays = replays;
    this.node = node;
  }

  /** Opens all shards that a catalog places here, each group with a replay that is not started. */
  void loadAll(Catalog catalog) {
    removeStaleFiles(catalog);
    Map<Integer, List<Opened>> opened = openShards(catalog);
    for (int partition : catalog.partitions().data()) {
      loadPartition(partition, opened.getOrDefault(partition, List.of()), catalog.stamp());
    }
  }

  /** Whether a checkpoint was found, so that reads can be answered before anything is replayed. */
  boolean restored() {
    return restored;
  }

  private void removeStaleFiles(Catalog catalog) {
    try {
      for (CollectionState collection : catalog.collections()) {
        for (ShardPlacement placement : collection.getPlacementsList()) {
          if (!ReplicaMap.has(placement, config.name())) {
            new ShardDirectory(
                    config.directory(), new ShardId(collection.getId(), placement.getShard()))
                .remove();
          }
        }
      }
    } catch (IOException e) {
      LOG.warn("files of shards that have left cannot be removed: {}", e.toString());
    }
  }

  /** The shards that are placed here, by the partition that has their next record. */
  private Map<Integer, List<Opened>> openShards(Catalog catalog) {
    Map<Integer, List<Opened>> byPartition = new HashMap<>();
    for (CollectionState collection : catalog.collections()) {
      for (ShardPlacement placement : collection.getPlacementsList()) {
        var shard = new ShardId(collection.getId(), placement.getShard());
        if (ReplicaMap.has(placement, config.name()) && !opener.isUnbuilt(shard, placement)) {
          Opened opened = opener.open(collection, shard);
          byPartition.computeIfAbsent(opened.partition(), p -> new ArrayList<>()).add(opened);
        }
      }
    }
    return byPartition;
  }

  private void loadPartition(int partition, List<Opened> shards, long catalogStamp) {
    List<Opened> staying = new ArrayList<>();
    List<Opened> behind = new ArrayList<>();
    for (Opened opened : shards) {
      ShardPlacement now = opened.collection().getPlacements(opened.state().id().shard());
      boolean stays =
          opened.problem().isPresent()
              || (opened.manifest().isPresent() && now.getPartition() == partition);
      (stays ? staying : behind).add(opened);
    }
    // Shards without a checkpoint replay the whole log, and shards that have moved to another
    // partition replay from where they were: the others need not wait for them.
    boolean empty = behind.stream().noneMatch(o -> o.manifest().isPresent());
    if (behind.isEmpty() || (staying.isEmpty() && empty)) {
      staying.addAll(behind);
    } else {
      loadGroup(partition, behind, false, catalogStamp);
    }
    loadGroup(partition, staying, true, catalogStamp);
  }

  /**
   * The shared replay of a partition that was added while this node runs, not started yet.
   *
   * @param openAfter collections created up to this stamp are opened by others
   */
  ReplicaGroup addPartition(int partition, long openAfter) {
    return loadGroup(partition, List.of(), true, openAfter);
  }

  private ReplicaGroup loadGroup(
      int partition, List<Opened> shards, boolean takesNew, long openAfter) {
    List<Opened> fed = shards.stream().filter(o -> o.problem().isEmpty()).toList();
    PartitionMerge.Offsets from =
        fed.stream()
            .map(Opened::offsets)
            .reduce(PartitionMerge.Offsets::min)
            .orElseGet(() -> opener.held(partition));
    long frontier = fed.stream().mapToLong(Opened::stamp).min().orElse(0);
    ReplicaGroup group = replays.make(partition, this, takesNew, from, frontier);
    group.openAfter(openAfter);
    shards.forEach(opened -> add(opened, group));
    replays.keep(group);
    return group;
  }

  private ShardReplica add(Opened opened, ReplicaGroup group) {
    restored |= opened.manifest().isPresent();
    SafePoint safePoint =
        new SafePoint(
            opened.manifest().map(Manifest::safePoint).orElse(0L),
            config.readMax().toMillis(),
            config.pinsMax());
    ShardPlacement placement = opened.collection().getPlacements(opened.state().id().shard());
    if (placement.hasOrigin() && opened.manifest().isPresent()) {
      safePoint.holdUntil(ShardReplica.endOfHold(placement));
    }
    ShardReplica replica =
        new ShardReplica(
            config.name(),
            opened.state(),
            ShardSplits.part(opened.collection(), placement),
            group.replay(),
            safePoint,
            opener.files(opened),
            config.unlinkedOverload(),
            node::damaged);
    replica.safePointState().window(ShardReplica.windowMs(opened.collection().getDefinition()));
    replica.define(group.withEarlierChanges(opened.collection()));
    if (opened.problem().isEmpty()) {
      group.feed(replica);
    } else {
      replica.unreadable(opened.problem().get());
      if (replica.isLost()) {
        LOG.error("{}", opened.problem().get().what());
      }
    }
    registry.add(replica);
    return replica;
  }

  /** A group with a dedicated replay, not started yet, for a shard that was opened. */
  ReplicaGroup separate(Opened opened) {
    return separate(opened, opened.offsets());
  }

  /** The same for several shards of a partition that replay from there. */
  ReplicaGroup separate(Opened first, PartitionMerge.Offsets from) {
    return replays.make(first, from, this);
  }

  /**
   * Opens a replica of a shard that joins this node, with a dedicated replay.
   *
   * @return whether this process can open it
   */
  boolean join(CollectionState collection, ShardId shard) {
    if (!registry.mayOpen(shard) || registry.isClosing()) {
      return true;
    }
    LOG.info(
        "a replica of shard {} of collection {} joins this node",
        shard.shard(),
        shard.collectionId());
    Opened opened = opener.joining(collection, shard);
    if (opened.problem().isPresent()) {
      LOG.warn("not opened yet: {}", opened.problem().get().what());
      opened.state().close();
      return false;
    }
    ReplicaGroup separate = separate(opened);
    Optional<ShardReplica> joined =
        registry.openIfMissing(
            shard,
            () -> {
              ShardReplica replica = add(opened, separate);
              replays.keep(separate);
              return replica;
            });
    if (joined.isPresent()) {
      separate.replay().start();
    } else {
      opened.state().close();
    }
    return true;
  }

  @Override
  public void open(CollectionState collection, ShardId shard, ReplicaGroup group) {
    // Soon: a shard without a checkpoint has to replay the whole log after a restart.
    registry
        .openIfMissing(shard, () -> add(opener.fresh(collection, shard), group))
        .ifPresent(replica -> node.later(() -> node.checkpoint(replica)));
  }

  /** Has the replica fed by a dedicated replay until it has caught up with the others there. */
  @Override
  public void rehomed(
      ShardReplica replica,
      ShardPlacement placement,
      Catalog catalog,
      PartitionMerge.Offsets next) {
    var from =
        new PartitionMerge.Offsets(placement.getFromOffset(), next.transaction(), next.system());
    PartitionReplay before = replica.replay();
    ReplicaGroup separate =
        replays.make(
            before.journal(),
            placement.getPartition(),
            this,
            false,
            from,
            catalog.stamp(),
            catalog);
    separate.feed(replica);
    replica.moveTo(separate.replay(), catalog.stamp());
    replays.keep(separate);
    separate.replay().start();
    LOG.info(
        "shard {} of collection {} continues in partition {}",
        replica.shard().shard(),
        replica.shard().collectionId(),
        placement.getPartition());
    node.separated(catalog.stamp());
    // On another thread: this may be the thread of the replay that ends.
    node.later(() -> replays.endIfIdle(before));
    // The last checkpoint is older: a restart would have to replay the former partition.
    node.later(() -> node.checkpoint(replica));
  }

  @Override
  public void dropped(ShardReplica replica) {
    registry.drop(replica);
    replica.drop();
    node.later(() -> removeFiles(replica));
  }

  @Override
  public void damaged(ShardReplica replica, DamagedBlockException damage) {
    node.damagedUnfed(replica, damage);
  }

  @Override
  public void cutOff(ReplicaGroup group, String why) {
    node.cutOff(group, why);
  }

  /** Removes the files of a replica that has ended. */
  static void removeFiles(ShardReplica replica) {
    try {
      replica.files().remove();
    } catch (IOException e) {
      LOG.warn("files of shard {} cannot be removed: {}", replica.shard(), e.toString());
    }
  }
}
