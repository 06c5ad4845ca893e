package io.vecraft.storage.node;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPart;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardStats;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.PartitionReplay;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.read.TenantSpread;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A replica of a shard. While its stored blocks are damaged, or it is being rebuilt after that, it
 * answers {@code data_damaged} rather than anything else. Safe for concurrent use: the volatile
 * fields are read without a lock and written under the lock of this object, {@code defined} also by
 * the replay that feeds it.
 *
 * <p>Invariant: the frontier that readers see never falls, though a rebuild replaces the state by
 * an older one.
 */
final class ShardReplica extends ReplicaReads implements CheckpointFiles.ReplicaSource {
  private static final long WINDOW_DEFAULT_S = 3_600;
  private static final long LATE_MILLIS = 2_000;

  /** A scroll that has pinned the parent has pinned the children by then, or has ended. */
  private static final long HOLD_MILLIS = 600_000;

  private final ShardId id;
  private final Optional<ShardPart> part;
  private final String node;
  private final SafePoint safePoint;
  private final BiConsumer<ShardReplica, DamagedBlockException> onDamage;
  private final CheckpointFiles files;
  private final long overloadedAbove;
  private volatile MountedShard mounted;
  private volatile PartitionReplay replay;

  /** Everything up to here was in the checkpoint that the state was opened from. */
  private volatile long base;

  /** The frontier that a rebuilt state has to reach before it is read. */
  private volatile long promised;

  private volatile ReplicaHealth health = ReplicaHealth.WHOLE;
  private volatile String damage = "";
  private volatile ErrorCode refusal = ErrorCode.DATA_DAMAGED;
  private volatile CollectionState defined = CollectionState.getDefaultInstance();

  private volatile long vectorsWholeFrom;

  private volatile boolean compacting;
  private volatile boolean diverged;

  /** Whether a rebuild has begun whose replay has not been seen at the end of the journal yet. */
  private volatile boolean rebuilt;

  /** What the node has to reach after its start. */
  private volatile long startGoal;

  ShardReplica(
      String node,
      ShardState state,
      Optional<ShardPart> part,
      PartitionReplay replay,
      SafePoint safePoint,
      CheckpointFiles files,
      long overloadedAbove,
      BiConsumer<ShardReplica, DamagedBlockException> onDamage) {
    this.id = state.id();
    this.part = part;
    this.node = node;
    this.mounted = new MountedShard(state);
    this.replay = replay;
    this.base = state.appliedStamp();
    this.safePoint = safePoint;
    this.files = files;
    this.overloadedAbove = overloadedAbove;
    this.onDamage = onDamage;
  }

  /** Which writes of its root it gets; empty for a root shard. */
  Optional<ShardPart> part() {
    return part;
  }

  /** The number of its root shard. */
  int root() {
    return part.map(p -> p.getRoot().getShard()).orElse(id.shard());
  }

  /** Up to where a child keeps the safe point of its parent, whose pins it does not know. */
  static long endOfHold(ShardPlacement child) {
    return ShardSplits.isBuilding(child)
        ? Long.MAX_VALUE
        : Stamp.endOfMillis(Stamp.millis(child.getOrigin().getServesFrom()) + HOLD_MILLIS);
  }

  /** Whether its replay still needs records of other shards, which no copy of its state has. */
  boolean followsSiblings() {
    return state().siblings().filter(siblings -> replayed() < siblings.until()).isPresent();
  }

  MountedShard mounted() {
    return mounted;
  }

  PartitionReplay replay() {
    return replay;
  }

  @Override
  SafePoint safePointState() {
    return safePoint;
  }

  @Override
  long vectorsWholeFrom() {
    return vectorsWholeFrom;
  }

  /** What is damaged; empty if nothing is. */
  Optional<String> damage() {
    endRebuild();
    return switch (health) {
      case WHOLE, DROPPED -> Optional.empty();
      case DAMAGED, UNREADABLE, REBUILDING -> Optional.of(damage);
    };
  }

  /** Takes a changed definition into use; an older one than it has is left alone. */
  void define(CollectionState collection) {
    if (collection.getSchemaStamp() > defined.getSchemaStamp()) {
      define(mounted.state(), collection);
    }
  }

  private void define(ShardState state, CollectionState collection) {
    long dropped = collection.getDefinition().getVectorDroppedAfter();
    if (dropped >= vectorsWholeFrom && dropped != 0) {
      vectorsWholeFrom = Math.max(collection.getSchemaStamp(), dropped + 1);
    }
    defined = collection;
    safePoint.window(windowMs(collection.getDefinition()));
    state.define(ShardShape.of(collection.getDefinition()));
  }

  /** The timestamp of the definition that it has. */
  long definedAt() {
    return defined.getSchemaStamp();
  }

  /** Whether no state of it was found that the journal continues. */
  boolean isLost() {
    return health == ReplicaHealth.UNREADABLE && refusal == ErrorCode.DATA_DAMAGED;
  }

  /** Whether it differed from other replicas and has not been rebuilt since. */
  boolean isDiverged() {
    return diverged;
  }

  /** Writes a checkpoint if anything has changed; nothing while damaged. */
  void checkpoint() throws IOException {
    if (mayCheckpoint()) {
      files.write(this);
    }
  }

  private boolean mayCheckpoint() {
    if (followsSiblings()) {
      return false;
    }
    return switch (health) {
      case WHOLE -> true;
      // Only the archive continues a state within its condensed log; a restart uses the journal.
      case REBUILDING -> replayed() >= state().compacted().stamp();
      case DAMAGED, UNREADABLE, DROPPED -> false;
    };
  }

  @Override
  public void withState(CheckpointFiles.Writing writing) throws IOException {
    // Again, now that nothing else changes the files: a repair may have begun since.
    if (!mayCheckpoint()) {
      return;
    }
    Optional<IOException> failure =
        mounted.use(m -> {
          try {
            writing.write(m.state());
            return Optional.empty();
          } catch (IOException e) {
            return Optional.of(e);
          }
        });
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /**
   * What may be removed: versions that ended at or below the safe point, and outcomes of operations
   * that are older than {@code outcomeWindow} as well.
   */
  Horizon horizon(Duration outcomeWindow) {
    long frontier = frontier();
    return Horizon.of(safePoint.at(frontier), frontier, outcomeWindow);
  }

  /** Whether its replay is more than two seconds behind the journal. */
  boolean isLate() {
    return Stamp.millis(knownStamp()) - Stamp.millis(frontier()) > LATE_MILLIS;
  }

  /** Reports to other nodes whether the replica is being compacted. */
  void compacting(boolean now) {
    compacting = now;
  }

  @Override
  public boolean isCompacting() {
    return compacting;
  }

  @Override
  public boolean isTextOverloaded() {
    return state().text().isOverloaded();
  }

  @Override
  public boolean isGraphOverloaded() {
    return state().unlinkedVectors() > overloadedAbove;
  }

  /** Whether a state is in use and whole. */
  boolean uses(MountedShard state) {
    return mounted == state && health == ReplicaHealth.WHOLE;
  }

  /**
   * Puts a compacted state in the place of the one that it was made from, between two records and
   * two checkpoints; false, and nothing happens, when that is no longer in use.
   */
  boolean replace(MountedShard old, Supplier<ShardState> compacted) {
    return files.betweenCheckpoints(() ->
        whileStill(merge -> {
          synchronized (this) {
            if (!uses(old)) {
              return false;
            }
            MountedShard next = new MountedShard(compacted.get());
            merge.forgetPrepared(id);
            mounted = next;
          }
          old.retire();
          return true;
        }));
  }

  CheckpointFiles files() {
    return files;
  }

  ShardState state() {
    return mounted.state();
  }

  @Override
  public long base() {
    return base;
  }

  /** Runs {@code action} while nothing is applied, by whichever replay feeds it then. */
  @Override
  public <T> T whileStill(Function<PartitionMerge, T> action) {
    while (true) {
      PartitionReplay feeding = replay;
      Optional<T> done =
          feeding.whileStill(merge ->
              // The merge of a former replay no longer knows this replica.
              feeding == replay ? Optional.of(action.apply(merge)) : Optional.empty());
      if (done.isPresent()) {
        return done.get();
      }
    }
  }

  /** The time-travel window of a definition, in milliseconds. */
  static long windowMs(CollectionDefinition definition) {
    long seconds = definition.getTimeTravelWindowS();
    return (seconds == 0 ? WINDOW_DEFAULT_S : seconds) * 1_000;
  }

  /** Stops answering until {@link #rebuild} has caught up; false if it had stopped already. */
  synchronized boolean setAside(String what) {
    return health == ReplicaHealth.WHOLE && stopAnswering(what);
  }

  /**
   * As {@link #setAside}, when the replay has met the damage and feeds the replica no more: during
   * a rebuild too, as the new state would miss what comes next.
   */
  synchronized boolean setAsideUnfed(String what) {
    boolean rebuilds = health == ReplicaHealth.WHOLE || health == ReplicaHealth.REBUILDING;
    return rebuilds && stopAnswering(what);
  }

  /** As {@link #setAside}, when it differs from other replicas. */
  synchronized boolean setAsideDiverged(String how) {
    boolean isFirst = setAside(how);
    if (isFirst) {
      diverged = true;
    }
    return isFirst;
  }

  private boolean stopAnswering(String what) {
    promised = Math.max(promised, frontier());
    damage = what;
    health = health.become(ReplicaHealth.DAMAGED);
    return true;
  }

  /** Answers nothing until {@link #rebuild} has caught up. */
  synchronized void unreadable(ShardOpener.Problem problem) {
    if (health == ReplicaHealth.DROPPED) {
      return;
    }
    promised = Math.max(promised, frontier());
    damage = problem.what();
    refusal = problem.code();
    health = health.become(ReplicaHealth.UNREADABLE);
  }

  /**
   * Puts an older state in the place of a damaged one, fed by a dedicated replay; false, and
   * nothing happens, when the replica was dropped meanwhile.
   *
   * @param collection not older than at the place where that replay begins
   */
  synchronized boolean rebuild(ShardState older, CollectionState collection, PartitionReplay from) {
    if (health == ReplicaHealth.DROPPED) {
      return false;
    }
    // The frontier rose until now: a reader that waited for it must not find it lower.
    // A state from a condensed archive shows no moment before the end of what is condensed.
    promised = Math.max(frontier(), older.compacted().stamp());
    MountedShard old = mounted;
    // No definition is applied twice, and a replica that nothing fed has missed some.
    define(older, defined.getSchemaStamp() > collection.getSchemaStamp() ? defined : collection);
    base = older.appliedStamp();
    replay = from;
    mounted = new MountedShard(older);
    rebuilt = true;
    health = health.become(ReplicaHealth.REBUILDING);
    old.retire();
    return true;
  }

  /**
   * Another replay feeds it now; everything up to {@code reached} is in its state. Called while
   * neither replay applies anything, and before the frontier of the one before passes that.
   */
  synchronized void moveTo(PartitionReplay next, long reached) {
    base = Math.max(base, reached);
    replay = next;
  }

  /** Ends all reads for good and frees the memory. */
  synchronized void drop() {
    if (health != ReplicaHealth.DROPPED) {
      health = health.become(ReplicaHealth.DROPPED);
      mounted.retire();
    }
  }

  @Override
  public ShardId shard() {
    return id;
  }

  @Override
  public String node() {
    return node;
  }

  @Override
  public long frontier() {
    // In this order: a rebuild raises what is promised before it replaces the replay.
    long replayed = replayed();
    return Math.max(promised, replayed);
  }

  /** Everything up to here is in the state. */
  private long replayed() {
    while (true) {
      PartitionReplay feeding = replay;
      long reached = feeding.frontier();
      // A former replay continues without this replica.
      if (feeding == replay) {
        return Math.max(base, reached);
      }
    }
  }

  @Override
  public long safePoint() {
    return safePoint.at(frontier());
  }

  @Override
  public long knownStamp() {
    return Math.max(frontier(), replay.knownStamp());
  }

  /** The replica is not current before its frontier has reached the stamp. */
  void catchUpTo(long stamp) {
    startGoal = stamp;
  }

  @Override
  public long currentFrom() {
    if (rebuilt) {
      endCatchingUp();
    }
    return rebuilt || health != ReplicaHealth.WHOLE ? Long.MAX_VALUE : startGoal;
  }

  private synchronized void endCatchingUp() {
    endRebuild();
    if (health == ReplicaHealth.WHOLE && replay.hasReachedEnd()) {
      rebuilt = false;
    }
  }

  @Override
  public void awaitFrontier(long stamp, Deadline deadline) {
    while (frontier() < stamp) {
      PartitionReplay feeding = replay;
      try {
        feeding.awaitFrontier(stamp, deadline);
      } catch (VecraftException e) {
        // It ended because another replay feeds the replica now: wait for that one.
        if (feeding == replay) {
          throw e;
        }
      }
    }
  }

  @Override
  public int unlinkedVectors() {
    return MountedShard.useCurrent(this::mounted, m -> m.state().unlinkedVectors());
  }

  /** For a shard with tenancy that can be read. */
  TenantSpread tenantSpread() {
    return defined.getDefinition().getTenancy() && damage().isEmpty()
        ? use(m -> TenantSpread.of(m.state()))
        : TenantSpread.UNKNOWN;
  }

  @Override
  public ShardStats stats() {
    return MountedShard.useCurrent(
        this::mounted,
        m -> {
          List<ShardVectors> graphs = m.state().graphs();
          ShardVectors first = m.state().mainGraph();
          return new ShardStats(
              m.reads().count(Optional.empty(), frontier()),
              graphs.stream().mapToLong(ShardVectors::linked).sum(),
              graphs.stream().mapToLong(ShardVectors::notIndexed).sum(),
              frontier(),
              replay.appliedOffset(),
              m.state().offHeapBytes(),
              m.state().usedBytes(),
              damage(),
              first.layoutName(),
              first.quantizationName());
        });
  }

  @Override
  <T> T use(Function<MountedShard, T> read) {
    try {
      return MountedShard.useCurrent(this::mountedWhole, read);
    } catch (DamagedBlockException e) {
      onDamage.accept(this, e);
      throw damaged();
    }
  }

  /** Reports a damaged block of this replica. */
  void reportDamage(DamagedBlockException damage) {
    onDamage.accept(this, damage);
  }

  private MountedShard mountedWhole() {
    requireWhole();
    return mounted;
  }

  private void requireWhole() {
    if (health == ReplicaHealth.WHOLE) {
      return;
    }
    endRebuild();
    switch (health) {
      case WHOLE -> {}
      // Its memory says so, unless a read that is in progress still holds it.
      case DROPPED -> {}
      case DAMAGED, UNREADABLE, REBUILDING -> throw damaged();
    }
  }

  private void endRebuild() {
    if (health != ReplicaHealth.REBUILDING) {
      return;
    }
    synchronized (this) {
      if (health == ReplicaHealth.REBUILDING && replayed() >= promised) {
        diverged = false;
        health = health.become(ReplicaHealth.WHOLE);
      }
    }
  }

  private VecraftException damaged() {
    if (health == ReplicaHealth.UNREADABLE) {
      return new VecraftException(
          refusal, "shard " + id.shard() + " cannot be read on " + node + ": " + damage);
    }
    return new VecraftException(
        ErrorCode.DATA_DAMAGED,
        "the replica of shard " + id.shard() + " on " + node + " is being rebuilt: " + damage);
  }
}
