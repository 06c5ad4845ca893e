package io.vecraft.storage.node.replica;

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
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.node.budget.MemoryBudget;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.life.Refusal;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardStats;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.PartitionReplay;
import io.vecraft.storage.shard.read.TenantSpread;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.state.BulkTerms;
import io.vecraft.storage.shard.state.PassageValues;
import io.vecraft.storage.shard.state.Preload;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import io.vecraft.storage.shard.state.VersionTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.roaringbitmap.RoaringBitmap;

/**
 * A replica of a shard: one reader across all its compactions and repairs. It shows what the
 * supervisor has made of it, and reports what it notices. Safe for concurrent use.
 *
 * <p>Invariant: the frontier that readers see never falls, though a repair replaces the state by an
 * older one.
 */
public final class ShardReplica extends ReplicaReads {
  private static final long WINDOW_DEFAULT_S = 3_600;
  private static final long LATE_MILLIS = 2_000;

  /** A scroll that has pinned the parent has pinned the children by then, or has ended. */
  private static final long HOLD_MILLIS = 600_000;

  private final StorageConfig config;
  private final ShardId id;
  private final Optional<ShardPart> part;
  private final SafePoint safePoint;
  private final IndexingFailures indexingFailures;
  private final ReplicaTerms bulkTerms;
  private final CheckpointFiles files;
  private final ReplicaRegistry registry;
  private final Consumer<ReplicaEvent> supervisor;

  private volatile Standing standing;
  private volatile Defined defined = new Defined(CollectionState.getDefaultInstance(), 0);
  private volatile boolean compacting;

  /**
   * What a replica consists of. It is replaced as a whole, so that no reader combines the memory of
   * one moment with the permission of another.
   *
   * @param promised the memory answers no reads below this frontier, which may have been reported
   */
  private record Standing(
      ReplicaMemory memory, Optional<Feed> feed, long promised, Optional<Refusal> refusal) {
    long frontier() {
      return feed.isPresent() ? Math.max(promised, feed.get().frontier()) : promised;
    }
  }

  private record Defined(CollectionState collection, long vectorsWholeFrom) {}

  /**
   * A place in the logs.
   *
   * @param stamp everything up to here lies below the offsets
   */
  public record LogPlace(
      int partition, PartitionMerge.Offsets offsets, long stamp, long catalogStamp) {}

  /** A replica that is not fed yet. */
  public ShardReplica(
      StorageConfig config,
      CollectionState collection,
      ShardId id,
      ReplicaMemory memory,
      CheckpointFiles files,
      ReplicaRegistry registry,
      Consumer<ReplicaEvent> supervisor) {
    ShardPlacement placement = collection.getPlacements(id.shard());
    this.config = config;
    this.id = id;
    this.part = ShardSplits.part(collection, placement);
    this.indexingFailures = new IndexingFailures(id);
    this.bulkTerms = new ReplicaTerms(config, this, registry);
    this.files = files;
    this.registry = registry;
    this.supervisor = supervisor;
    this.standing = new Standing(memory, Optional.empty(), 0, Optional.empty());
    this.safePoint =
        new SafePoint(
            files.last().map(Manifest::safePoint).orElse(0L),
            config.readMax().toMillis(),
            config.pinsMax());
    if (placement.hasOrigin() && files.last().isPresent()) {
      safePoint.holdUntil(endOfHold(placement));
    }
  }

  /**
   * For the supervisor: shows another memory or feed, and stops the present feed.
   *
   * @param goal what the memory has to reach, if that is above the present frontier
   */
  public void mount(ReplicaMemory memory, Optional<Feed> feed, long goal) {
    Standing before = standing;
    long reported = Math.max(before.promised(), before.feed().map(Feed::stop).orElse(0L));
    standing = new Standing(memory, feed, Math.max(reported, goal), before.refusal());
  }

  /** For the supervisor: refuses reads for that reason, or answers them again. */
  public void refuse(Optional<Refusal> refusal) {
    Standing before = standing;
    if (!refusal.equals(before.refusal())) {
      standing = new Standing(before.memory(), before.feed(), before.promised(), refusal);
    }
  }

  public IndexingFailures indexingFailures() {
    return indexingFailures;
  }

  public BulkTerms bulkTerms() {
    return bulkTerms;
  }

  /** Whether its node has so many more bytes for an index that no write needs. */
  public boolean hasRoom(long bytes) {
    return MemoryBudget.hasRoom(config.resources().get(), bytes);
  }

  /** Reports an event. It does not wait for any replay or job. */
  public void report(ReplicaEvent event) {
    supervisor.accept(event);
  }

  /** The present memory, whether reads are answered or not; empty once the replica has gone. */
  public Optional<Lease> lease() {
    while (true) {
      ReplicaMemory memory = standing.memory();
      Optional<Lease> lease = memory.lease();
      if (lease.isPresent() || memory == standing.memory()) {
        return lease;
      }
    }
  }

  /** A figure of the present memory; empty once the replica has gone. */
  public <T> Optional<T> measure(Function<ShardState, T> figure) {
    return lease()
        .map(lease -> {
          try (lease) {
            return figure.apply(lease.state());
          }
        });
  }

  /**
   * Runs a {@link Preload} of replicas. A search reads every shard, so each step is done for all of
   * them before the next.
   */
  public static void preload(List<ShardReplica> replicas, List<ResourceUse> resources) {
    var preload = new Preload(MemoryBudget.forFiles(resources));
    replicas.forEach(replica -> replica.preload(preload::walked));
    replicas.forEach(replica -> replica.preload(preload::records));
    replicas.forEach(replica -> replica.preload(preload::rescored));
  }

  /** Runs one step of a {@link Preload}. */
  public void preload(Consumer<ShardState> step) {
    try {
      use(lease -> {
        step.accept(lease.state());
        return true;
      });
    } catch (VecraftException e) {
      // It has left, or its damage is reported and it is being rebuilt.
    }
  }

  @Override
  <T> T use(Function<Lease, T> read) {
    Standing now;
    Optional<Lease> leased;
    do {
      now = answering();
      leased = now.memory().lease();
      // A memory is retired only after another one, or a refusal, has taken its place.
    } while (leased.isEmpty());
    try (Lease lease = leased.get()) {
      try {
        hideErased(now, lease.state());
        return withoutErased(lease, read);
      } catch (DamagedBlockException e) {
        ReplicaEvent.Broken broken = lease.damaged(e);
        report(broken);
        throw refused(new Refusal(Refusal.Kind.REBUILT, broken.why()));
      }
    }
  }

  /** Either catalog may be ahead: that of the replay, and the newest one of the node. */
  private void hideErased(Standing now, ShardState state) {
    if (now.feed().isPresent()) {
      long frontier = now.feed().get().frontier();
      state.erased().follow(now.feed().get().replay().catalog(), frontier);
      state.erased().follow(registry.newest(), frontier);
    }
  }

  /** Repeats a read during which rows were hidden: it may have them, or have failed over them. */
  @SuppressWarnings("ReferenceEquality")
  private static <T> T withoutErased(Lease lease, Function<Lease, T> read) {
    VersionTable rows = lease.state().rows();
    while (true) {
      RoaringBitmap before = rows.hidden();
      try {
        T result = read.apply(lease);
        if (rows.hidden() == before) {
          return result;
        }
      } catch (RuntimeException | AssertionError e) {
        if (rows.hidden() == before) {
          throw e;
        }
      }
    }
  }

  /** Whether reads at a timestamp leave out a record because it is erased. */
  public boolean hidesAt(long stamp) {
    return use(lease -> lease.state().rows().hiddenAt(stamp).findAny().isPresent());
  }

  private Standing answering() {
    Standing now = settled();
    if (now.refusal().isPresent()) {
      throw refused(now.refusal().get());
    }
    return now;
  }

  /** A reader need not wait for the supervisor to find that a repair is complete. */
  private Standing settled() {
    reportIfCaughtUp();
    return standing;
  }

  /** Reports the end of a repair. */
  public void reportIfCaughtUp() {
    Standing now = standing;
    if (now.refusal().isPresent()) {
      now.feed()
          .filter(feed -> feed.frontier() >= now.promised())
          .ifPresent(feed -> report(new ReplicaEvent.CaughtUp(feed.epoch())));
    }
  }

  /** Why it answers no reads; empty if it does. */
  public Optional<Refusal> refusal() {
    return settled().refusal();
  }

  private VecraftException refused(Refusal refusal) {
    String rebuilt = "the replica of shard %d on %s is being rebuilt: %s";
    String unreadable = "shard %d cannot be read on %s: %s";
    return new VecraftException(
        switch (refusal.kind()) {
          case REBUILT, LOST -> ErrorCode.DATA_DAMAGED;
          case UNOPENABLE, GONE -> ErrorCode.UNAVAILABLE;
        },
        (refusal.kind() == Refusal.Kind.REBUILT ? rebuilt : unreadable)
            .formatted(id.shard(), node(), refusal.why()));
  }

  /** What is damaged; empty if nothing is. */
  public Optional<String> damage() {
    return refusal().filter(refusal -> refusal.kind() != Refusal.Kind.GONE).map(Refusal::why);
  }

  /** The replay that feeds it now. */
  public Optional<PartitionReplay> replay() {
    return standing.feed().map(Feed::replay);
  }

  /** Runs an action while nothing is applied; empty, without running it, if nothing feeds it. */
  public <T> Optional<T> whileStill(Function<LogPlace, T> action) {
    for (Optional<Feed> now = standing.feed(); now.isPresent(); now = standing.feed()) {
      Feed feed = now.get();
      // The place of a replay that has continued without the replica would skip records.
      Optional<T> done =
          feed.replay()
              .whileStill(merge ->
                  feed.isStopped() ? Optional.empty() : Optional.of(action.apply(at(feed, merge))));
      if (done.isPresent()) {
        return done;
      }
    }
    return Optional.empty();
  }

  private static LogPlace at(Feed feed, PartitionMerge merge) {
    return new LogPlace(
        merge.dataPartition(), merge.resumeOffsets(), feed.frontier(), merge.catalog().stamp());
  }

  /**
   * Whether the journal could continue a copy of its state. It cannot within the condensed log of
   * the archive, nor while a child still needs records of its siblings.
   */
  public boolean isSelfContained(ShardState state) {
    long replayed = standing.feed().map(Feed::frontier).orElse(0L);
    return replayed >= state.compacted().stamp()
        && state.siblings().filter(siblings -> replayed < siblings.until()).isEmpty();
  }

  /** Which writes of its root it gets; empty for a root shard. */
  public Optional<ShardPart> part() {
    return part;
  }

  /** Up to where a child keeps the safe point of its parent, whose pins it does not know. */
  public static long endOfHold(ShardPlacement child) {
    return ShardSplits.isBuilding(child)
        ? Long.MAX_VALUE
        : Stamp.endOfMillis(Stamp.millis(child.getOrigin().getServesFrom()) + HOLD_MILLIS);
  }

  /** The collection as its state is defined. */
  public CollectionState collection() {
    return defined.collection();
  }

  /** Takes note of a definition that its state has been given, unless it knows a later one. */
  public synchronized void defined(CollectionState collection) {
    if (collection.getSchemaStamp() < collection().getSchemaStamp()) {
      return;
    }
    CollectionDefinition definition = collection.getDefinition();
    long wholeFrom = defined.vectorsWholeFrom();
    long dropped = definition.getVectorDroppedAfter();
    if (dropped >= wholeFrom && dropped != 0) {
      wholeFrom = Math.max(collection.getSchemaStamp(), dropped + 1);
    }
    defined = new Defined(collection, wholeFrom);
    long seconds = definition.getTimeTravelWindowS();
    safePoint.window((seconds == 0 ? WINDOW_DEFAULT_S : seconds) * 1_000);
  }

  @Override
  long vectorsWholeFrom() {
    return defined.vectorsWholeFrom();
  }

  @Override
  public SafePoint safePointState() {
    return safePoint;
  }

  public CheckpointFiles files() {
    return files;
  }

  /** What may be removed: versions that ended at or below the safe point, and old outcomes. */
  public Horizon horizon() {
    long frontier = frontier();
    return Horizon.of(safePoint.at(frontier), frontier, config.outcomeWindow());
  }

  /** Whether its replay is more than two seconds behind the journal. */
  public boolean isLate() {
    return lagMillis() > LATE_MILLIS;
  }

  private long lagMillis() {
    return Stamp.millis(knownStamp()) - Stamp.millis(frontier());
  }

  /** Reports to other nodes whether the replica is being compacted. */
  public void compacting(boolean now) {
    compacting = now;
  }

  @Override
  public boolean isCompacting() {
    return compacting;
  }

  @Override
  public boolean isTextOverloaded() {
    return measure(state -> state.text().isOverloaded()).orElse(false);
  }

  @Override
  public boolean isGraphOverloaded() {
    // Without the pace of the graph, an import would outrun the replay, and with it strong reads.
    if ((lagMillis() > LATE_MILLIS / 2 && isGraphPostponed()) || bulkTerms.outgrowsSplit()) {
      return true;
    }
    return measure(state ->
            state.graphs().stream().mapToLong(ShardVectors::pressing).sum()
                    > config.unlinkedOverload()
                || state.graphs().stream()
                    .anyMatch(graph ->
                        graph.pressing() > config.unlinkedWhileSearched() && graph.isSearched()))
        .orElse(false);
  }

  @Override
  public boolean isGraphPostponed() {
    return measure(state -> state.graphs().stream().anyMatch(ShardVectors::isPostponed))
        .orElse(false);
  }

  /** Whether a graph is being built in bulk, or too many vectors wait for inserts. */
  public boolean needsHelpToLink() {
    return measure(state -> state.needsHelpToLink(config.unlinkedMax())).orElse(false);
  }

  @Override
  public boolean wantsToShareMetadata() {
    return measure(state -> state.payloads().wantsToShare()).orElse(false);
  }

  @Override
  public List<String> slowFields() {
    return measure(state -> state.fields().slowFields()).orElse(List.of());
  }

  @Override
  public int unlinkedVectors() {
    return measure(ShardState::unlinkedVectors).orElse(0);
  }

  @Override
  public int localRecords() {
    return measure(ShardState::records).orElse(0);
  }

  @Override
  public Map<String, Integer> pending() {
    return measure(state -> state.named().pending()).orElse(Map.of());
  }

  @Override
  public ShardId shard() {
    return id;
  }

  @Override
  public String node() {
    return config.name();
  }

  @Override
  public long frontier() {
    return standing.frontier();
  }

  @Override
  public long safePoint() {
    return safePoint.at(frontier());
  }

  @Override
  public long knownStamp() {
    return Math.max(frontier(), replay().map(PartitionReplay::knownStamp).orElse(0L));
  }

  @Override
  public long currentFrom() {
    Standing now = settled();
    return now.refusal().isPresent() || now.feed().filter(Feed::isRebuilding).isPresent()
        ? Long.MAX_VALUE
        : registry.startGoal(shard());
  }

  @Override
  public void awaitFrontier(long stamp, Deadline deadline) {
    for (Standing now = standing; now.frontier() < stamp; now = standing) {
      if (now.feed().isEmpty()) {
        throw refused(now.refusal().orElseThrow());
      }
      try {
        now.feed().get().replay().awaitFrontier(stamp, deadline);
      } catch (VecraftException e) {
        // The end of a replay that no longer feeds the replica says nothing about it.
        if (!now.feed().get().isStopped()) {
          throw e;
        }
      }
    }
  }

  /** For a shard with tenancy that can be read. */
  public TenantSpread tenantSpread() {
    return collection().getDefinition().getTenancy() && refusal().isEmpty()
        ? use(lease -> TenantSpread.of(lease.state()))
        : TenantSpread.UNKNOWN;
  }

  /** The passages of its records, in the embedding that has the most. */
  public long passages() {
    return refusal().isPresent()
        ? 0
        : use(lease ->
            lease.state().named().passages().stream()
                .mapToLong(PassageValues::current)
                .max()
                .orElse(0));
  }

  @Override
  public ShardStats stats() {
    try (Lease lease = lease().orElseThrow(() -> refused(standing.refusal().orElseThrow()))) {
      ShardState state = lease.state();
      List<ShardVectors> graphs = state.graphs();
      return new ShardStats(
          lease.reads().count(Optional.empty(), frontier()),
          graphs.stream().mapToLong(ShardVectors::linked).sum(),
          graphs.stream().mapToLong(ShardVectors::notIndexed).sum(),
          frontier(),
          replay().map(PartitionReplay::appliedOffset).orElse(0L),
          state.offHeapBytes(),
          state.usedBytes(),
          Optional.of(new ShardStats.Stored(files.bytes(), retainedBytes(lease))),
          damage(),
          state.mainGraph().layoutName(),
          state.mainGraph().quantizationName(),
          state.fields().automaticFields());
    }
  }

  /** The other figures stay available while the replica is damaged. */
  private long retainedBytes(Lease lease) {
    try {
      return lease.state().versionBytes().retained();
    } catch (DamagedBlockException e) {
      report(lease.damaged(e));
      return 0;
    }
  }
}
