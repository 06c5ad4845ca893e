package io.vecraft.e2e.sim;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardFamilies;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.MergeTarget;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A shard, fed from the partition that it is in at the place that has been reached. */
final class SimShard implements MergeTarget, AutoCloseable {
  private final SimWorld world;
  private final ShardId id;
  private final ShardId root;
  private Optional<ShardState> state = Optional.empty();

  /** Its state, once that is of a child. */
  private Optional<Child> child = Optional.empty();

  private PartitionMerge merge;

  /** Feeds it once the one before has ended its step. */
  private Optional<PartitionMerge> next = Optional.empty();

  private boolean isPassedOver;

  SimShard(SimWorld world, ShardId id) {
    this.world = world;
    this.id = id;
    this.root = new ShardId(SimCollection.ID, id.shard() % world.collection().roots());
    this.merge = beginning();
  }

  private PartitionMerge beginning() {
    return new PartitionMerge(
        SimCollection.first(root.shard()),
        PartitionMerge.Offsets.START,
        Catalog.empty(SimCollection.PARTITIONS),
        0,
        this);
  }

  /** One that replays everything, as a child if the split is known. */
  static SimShard fromNothing(SimWorld world, ShardId id) {
    var shard = new SimShard(world, id);
    world.split().fromNothing(id).ifPresent(shard::become);
    return shard;
  }

  PartitionMerge merge() {
    return merge;
  }

  long frontier() {
    return merge.frontier();
  }

  Optional<ShardReads> reads() {
    return state.map(ShardReads::new);
  }

  /** Puts a copy in the place of the state of a root shard. */
  void compact() {
    if (state.isPresent() && child.isEmpty()) {
      try (ShardState before = state.get();
          var copy = new ShardCompaction(before, new Horizon(0, 0), _ -> {})) {
        state = Optional.of(copy.finish());
      }
    }
  }

  /** The merge continues without the state. */
  void passOver() {
    isPassedOver = true;
  }

  boolean isPassedOver() {
    return isPassedOver;
  }

  /** May replace the parent by the child. */
  void split() {
    if (child.isEmpty()
        && state.isPresent()
        && world.collection().roots() == 1
        && world.loop().chance(world.scenario() == Scenario.DETACHES ? 0.02 : 0.3)) {
      world.split().fromParent(id, state.get(), merge.frontier()).ifPresent(this::become);
    }
  }

  private void become(Child made) {
    close();
    child = Optional.of(made);
    state = Optional.of(made.state());
  }

  /** Goes on at the frontier; what had come and was not applied has to come again. */
  SimShard resumed() {
    merge =
        new PartitionMerge(
            merge.dataPartition(), merge.resumeOffsets(), merge.catalog(), merge.frontier(), this);
    return this;
  }

  /** As {@link PartitionMerge#advance}, of whichever feeds it. */
  boolean advance(int recordsMax) {
    boolean more = merge.advance(recordsMax);
    if (next.isEmpty()) {
      return more;
    }
    merge = next.get();
    next = Optional.empty();
    return true;
  }

  @Override
  public Optional<ShardState> shard(ShardId shard) {
    return !isPassedOver && next.isEmpty() && child.isEmpty() && shard.equals(root)
        ? state
        : Optional.empty();
  }

  @Override
  public Optional<Set<ShardId>> onlyShards() {
    return Optional.of(child.isEmpty() ? Set.of(root) : Set.of());
  }

  @Override
  public List<Child> children() {
    return next.isEmpty() ? child.stream().toList() : List.of();
  }

  @Override
  public void merged(Catalog catalog, PartitionMerge.Offsets offsets) {
    Optional<CollectionState> collection = catalog.collection(SimCollection.ID);
    if (collection.isEmpty() || next.isPresent()) {
      return;
    }
    ShardShape shape = ShardShape.of(collection.get().getDefinition());
    if (state.isEmpty()) {
      state = Optional.of(ShardState.create(root, shape));
    }
    state.get().define(shape);
    world.split().learn(collection.get());
    ShardPlacement placement = collection.get().getPlacements(root.shard());
    if (child.isEmpty()
        && ShardFamilies.isDivided(collection.get(), placement)
        && world.mistake() != Mistake.PARENT_OUTLIVES_DETACHMENT) {
      become(world.split().fromParent(id, state.get(), catalog.stamp()).orElseThrow());
    }
    if (child.isPresent() && world.mistake() != Mistake.CHILD_FOLLOWS_ROOT) {
      placement = ShardHash.placementOf(collection.get(), child.get().part().getHashes());
    }
    if (placement.getPartition() != merge.dataPartition()) {
      next =
          Optional.of(
              new PartitionMerge(
                  placement.getPartition(),
                  new PartitionMerge.Offsets(
                      placement.getFromOffset(), offsets.transaction(), offsets.system()),
                  catalog,
                  catalog.stamp(),
                  this));
    }
  }

  @Override
  public void close() {
    state.ifPresent(ShardState::close);
    state = Optional.empty();
    child = Optional.empty();
  }
}
