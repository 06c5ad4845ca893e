package io.vecraft.storage.node.supervisor;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.node.feed.Replays;
import io.vecraft.storage.node.feed.ReplicaGroup;
import io.vecraft.storage.node.fetch.ShardOpener;
import io.vecraft.storage.node.fetch.ShardOpener.Opened;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.node.life.ReplicaState;
import io.vecraft.storage.node.replica.Feed;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the replay of each replica. Every DATA partition has a shared one. A replica that is
 * behind the others gets a dedicated one, and is handed over once it has caught up, so that a node
 * replays each partition once. Safe for concurrent use.
 */
final class Feeding implements ReplicaGroup.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(Feeding.class);

  /** How far a replica may be behind when the shared replay is stopped for it. */
  private static final long BEHIND_MILLIS = 1_000;

  private static final long STILL_MILLIS = 500;

  private final String node;
  private final ReplicaRegistry registry;
  private final ShardOpener opener;
  private final Replays replays;
  private final Function<ShardId, Slot> slots;
  private final Consumer<ShardId> checkpointSoon;

  Feeding(
      String node,
      ReplicaRegistry registry,
      ShardOpener opener,
      Replays replays,
      Function<ShardId, Slot> slots,
      Consumer<ShardId> checkpointSoon) {
    this.node = node;
    this.registry = registry;
    this.opener = opener;
    this.replays = replays;
    this.slots = slots;
    this.checkpointSoon = checkpointSoon;
  }

  /** Opens the shards that a catalog places here, with replays that are not started. */
  void load(Catalog catalog, RestoredShards restored) {
    Map<Integer, List<Opened>> byPartition = new HashMap<>();
    ReplicaRegistry.placements(catalog)
        .forEach((shard, placement) -> {
          CollectionState collection = catalog.collection(shard.collectionId()).orElseThrow();
          if (!ReplicaMap.has(placement, node) || opener.isUnbuilt(shard, placement)) {
            return;
          }
          if (!opener.isDownloadedLater(collection, shard)) {
            Opened opened = opener.open(collection, shard);
            byPartition.computeIfAbsent(opened.partition(), _ -> new ArrayList<>()).add(opened);
          } else if (opener.isRestored(collection, shard)) {
            restored.add(shard, opener.downloads().size(shard));
          }
        });
    for (int partition : catalog.partitions().data()) {
      load(partition, byPartition.getOrDefault(partition, List.of()), catalog.stamp());
    }
  }

  private void load(int partition, List<Opened> shards, long catalogStamp) {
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
      load(group(partition, behind, /* isShared= */ false), behind);
    }
    ReplicaGroup shared = group(partition, staying, /* isShared= */ true);
    shared.openAfter(catalogStamp);
    load(shared, staying);
  }

  private void load(ReplicaGroup group, List<Opened> shards) {
    shards.forEach(opened -> offer(opened, group));
    replays.keep(group);
    // SYSTEM may have grown since.
    group.announced(registry.newest());
  }

  private boolean offer(Opened opened, ReplicaGroup group) {
    Mount mount = Mount.of(opened, group, Optional.empty(), 0);
    Slot slot = slots.apply(opened.state().id());
    boolean accepted = slot.offer(new ReplicaEvent.Opened(opened.problem()), mount);
    if (!accepted) {
      opened.state().close();
    }
    return accepted;
  }

  /** A replay that continues where the earliest of the shards ends. */
  private ReplicaGroup group(int partition, List<Opened> shards, boolean isShared) {
    List<Opened> fed = shards.stream().filter(o -> o.problem().isEmpty()).toList();
    return replays.make(
        fed.stream().findFirst().flatMap(Opened::journal),
        partition,
        this,
        isShared,
        fed.stream()
            .map(Opened::offsets)
            .reduce(PartitionMerge.Offsets::min)
            .orElseGet(() -> opener.held(partition)),
        fed.stream().mapToLong(Opened::stamp).min().orElse(0));
  }

  /** A replay for shards of one partition and one journal, until {@link #start}. */
  ReplicaGroup dedicated(List<Opened> shards) {
    return group(shards.getFirst().partition(), shards, /* isShared= */ false);
  }

  /** How far the replicas of a partition have come that needed no repair. */
  long frontier(int partition) {
    return replays.shared(partition).map(group -> group.replay().frontier()).orElse(0L);
  }

  /** Called once the group has its replicas: a dedicated replay without any is ended. */
  void start(ReplicaGroup group) {
    replays.keep(group);
    group.replay().start();
  }

  @Override
  public void created(CollectionState collection, ShardId shard, ReplicaGroup group) {
    // A replay may be ahead of the newest catalog; ids are not given twice.
    Catalog newest = registry.newest();
    boolean isHere =
        ReplicaRegistry.placement(newest, shard)
            .map(placement -> ReplicaMap.has(placement, node))
            .orElse(shard.collectionId() >= newest.nextId());
    if (isHere
        && slots.apply(shard).life().state() instanceof ReplicaState.Absent
        && offer(opener.fresh(collection, shard), group)) {
      // Without a checkpoint, the shard would have to replay the whole log after a restart.
      checkpointSoon.accept(shard);
    }
  }

  @Override
  public void rehomed(
      Feed feed, ShardPlacement placement, Catalog catalog, PartitionMerge.Offsets next) {
    ShardId shard = feed.replica().shard();
    ReplicaGroup group =
        replays.make(
            feed.replay().journal(),
            placement.getPartition(),
            this,
            /* isShared= */ false,
            new PartitionMerge.Offsets(
                placement.getFromOffset(), next.transaction(), next.system()),
            catalog.stamp(),
            catalog);
    if (slots.apply(shard).offer(feed, group, catalog.stamp())) {
      start(group);
      LOG.info(
          "shard {} of collection {} continues in partition {}",
          shard.shard(),
          shard.collectionId(),
          placement.getPartition());
      // With the last checkpoint, a restart would have to replay the former partition.
      checkpointSoon.accept(shard);
    }
  }

  /** Does what has to wait for a replay or for the journal. Called by one thread. */
  void tend() {
    replays.endUnused();
    for (int partition : registry.newest().partitions().data()) {
      Optional<ReplicaGroup> shared = replays.shared(partition);
      try {
        if (shared.isEmpty() || shared.get().isCut()) {
          share(partition, shared);
        } else {
          replays.dedicated(partition).forEach(group -> handOver(group, shared.get()));
        }
      } catch (VecraftException e) {
        LOG.debug("the replays of partition {} stay as they are: {}", partition, e.reason());
      }
    }
  }

  /** Begins the shared replay of a partition that was added, or that was cut behind its replay. */
  private void share(int partition, Optional<ReplicaGroup> cut) {
    ReplicaGroup group = group(partition, List.of(), /* isShared= */ true);
    group.openAfter(cut.isPresent() ? registry.newest().stamp() : 0);
    load(group, List.of());
    group.replay().start();
    cut.ifPresent(replays::end);
    LOG.info("partition {} is replayed", partition);
  }

  /**
   * Both replays stand still meanwhile, and the dedicated one is as far as the shared one or
   * further. What the shared one applies again is below what the states have, and is passed over.
   */
  private void handOver(ReplicaGroup from, ReplicaGroup to) {
    long behind = Stamp.millis(to.replay().frontier()) - Stamp.millis(from.replay().frontier());
    List<Feed> whole = from.feeds().stream().filter(f -> f.replica().refusal().isEmpty()).toList();
    // A replay that begins at a cut has a frontier below the cut until it has been at the end.
    if (behind > BEHIND_MILLIS || whole.isEmpty() || !to.replay().hasReachedEnd()) {
      return;
    }
    to.replay()
        .whileStill(there -> {
          from.replay().awaitFrontier(there.continuesAfter(), Deadline.afterMillis(STILL_MILLIS));
          return from.replay()
              .whileStill(here -> {
                for (Feed feed : to.isCut() ? List.<Feed>of() : whole) {
                  slots.apply(feed.replica().shard()).offer(feed, to, here.frontier());
                }
                return true;
              });
        });
  }
}
