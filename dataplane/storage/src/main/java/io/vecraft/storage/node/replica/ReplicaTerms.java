package io.vecraft.storage.node.replica;

import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.node.budget.NodeTerms;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.state.ShardState;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The terms of a bulk build for a replica, which gets a stream of writes. */
final class ReplicaTerms extends NodeTerms {
  /** An import may add one of so many parts to a shard before it waits for the shard's split. */
  private static final int SPLIT_GROWTH_PARTS = 8;

  private final long splitGrowthMin;
  private final ShardReplica replica;
  private final ReplicaRegistry registry;

  ReplicaTerms(StorageConfig config, ShardReplica replica, ReplicaRegistry registry) {
    super(config.unlinkedMax(), config.resources(), registry.bulkTurns());
    this.splitGrowthMin = config.unlinkedOverload();
    this.replica = replica;
    this.registry = registry;
  }

  /**
   * A move or a split waits for the graph of a new replica, so that one builds once it is level, as
   * does one that is held back after a start. No split waits for the graph of a child whose parent
   * has none either.
   */
  @Override
  public boolean mayPostpone() {
    return replica.isLate()
        || ReplicaRegistry.placement(registry.catalog(), replica.shard())
            .filter(ShardSplits::isBuilding)
            .map(this::parentAwaitsEndOfImport)
            .orElseGet(this::getsReads);
  }

  private boolean getsReads() {
    return registry.serving(replica.shard()).isPresent() && !registry.isHeldBack(replica.shard());
  }

  /** A retired parent counts too, because it keeps its memory for some seconds. */
  @Override
  public boolean isDuringSplit() {
    return here(ReplicaTerms::takesPartInSplit).findAny().isPresent();
  }

  @Override
  public boolean isParentOrUnfinishedChild() {
    return ReplicaRegistry.placement(registry.catalog(), replica.shard())
        .filter(ReplicaTerms::takesPartInSplit)
        .isPresent();
  }

  private static boolean takesPartInSplit(ShardPlacement shard) {
    return shard.getChildrenCount() > 0 || ShardSplits.isBuilding(shard);
  }

  @Override
  public boolean isSplitAdvancing() {
    return registry.bulkTurns().isSplitCopying()
        || here(ShardSplits::isBuilding).anyMatch(ShardReplica::isLate);
  }

  /**
   * Whether an import is to wait while this node splits the replica. Parent and children both apply
   * and store what it adds meanwhile, and it would take the cores that the split needs to end.
   */
  boolean outgrowsSplit() {
    long begun = registry.splitBegun(replica.shard());
    return begun != 0
        && isSplitAdvancing()
        && replica
            .measure(state -> getsVectors(state) && hasGrownMuch(state, begun) && growsFast(state))
            .orElse(false);
  }

  /** Deletes and patches add rows too. They never wait, so other writes must not wait for them. */
  private boolean getsVectors(ShardState state) {
    return state.isGrowing() || replica.isGraphPostponed();
  }

  private boolean hasGrownMuch(ShardState state, long since) {
    int before = state.rows().firstAbove(since);
    return state.size() - before > Math.max(splitGrowthMin, before / SPLIT_GROWTH_PARTS);
  }

  /** The throttle ends with the import, so that later writes do not wait for the split. */
  private boolean growsFast(ShardState state) {
    long secondAgo = Stamp.endOfMillis(Stamp.millis(replica.knownStamp()) - 1_000);
    return state.size() - state.rows().firstAbove(secondAgo) > backlogMax() / 2;
  }

  /** The node's replicas of some shards of this collection, if that has ever been split. */
  private Stream<ShardReplica> here(Predicate<ShardPlacement> which) {
    long id = replica.shard().collectionId();
    return registry.catalog().collection(id).stream()
        .filter(ShardSplits::hasChildren)
        .flatMap(collection -> collection.getPlacementsList().stream())
        .filter(which)
        .flatMap(shard -> registry.find(new ShardId(id, shard.getShard())).stream());
  }

  private boolean parentAwaitsEndOfImport(ShardPlacement child) {
    return registry
        .serving(new ShardId(replica.shard().collectionId(), child.getOrigin().getParent()))
        .flatMap(parent -> parent.measure(ShardState::awaitsEndOfImport))
        .orElse(false);
  }
}
