package io.vecraft.storage.node.supervisor;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import io.vecraft.common.HeldDirectory;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.feed.Replays;
import io.vecraft.storage.node.fetch.ShardOpener;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.life.Place;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.node.life.ReplicaState;
import io.vecraft.storage.node.life.Source;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the replicas of a node. It has a {@link Slot} for each shard, compares the catalog with them
 * again and again, and admits the jobs that want to work on them. Safe for concurrent use.
 */
public final class Supervisor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration SWEEP = Duration.ofSeconds(5);

  /** The copy of a checkpoint cannot be cancelled. */
  private static final long CLOSE_MILLIS = 60_000;

  private final StorageConfig config;
  private final ReplicaRegistry registry;
  private final ShardOpener opener;
  private final Replays replays;
  private final Map<ShardId, Slot> slots = new ConcurrentHashMap<>();
  private final Feeding feeding;
  private final RestoredShards restored;
  private final Fetches fetches;
  private final Removals removals;
  private final Slot.Node node;
  private final BackgroundLoop ticks;
  private final BackgroundLoop tending;
  private final BackgroundLoop sweeps;

  /** The newest catalog whose new collections have been opened. */
  private volatile Catalog catalog;

  /** The catalog whose shards have slots. Of the thread of {@link #ticks}. */
  private Optional<Catalog> compared = Optional.empty();

  private volatile boolean closing;
  private volatile boolean stopped;

  /** What a job does; the result says whether it has done anything. */
  public interface Work {
    boolean run(Job job) throws IOException;
  }

  /**
   * @param checkpointSoon returns at once
   */
  public Supervisor(
      StorageConfig config,
      HeldDirectory directory,
      ReplicaRegistry registry,
      ShardOpener opener,
      Replays replays,
      Consumer<ShardId> checkpointSoon) {
    String name = config.name();
    this.config = config;
    this.registry = registry;
    this.opener = opener;
    this.replays = replays;
    this.catalog = registry.newest();
    this.feeding = new Feeding(name, registry, opener, replays, this::slot, checkpointSoon);
    this.restored = new RestoredShards(name, registry, opener);
    this.fetches = new Fetches(name, directory, registry, opener, feeding);
    this.removals = new Removals(config, directory);
    this.ticks =
        new BackgroundLoop("supervisor-" + name, TICK, this::tick).restingWith(config.idleness());
    this.tending =
        new BackgroundLoop("feeding-" + name, TICK, feeding::tend).restingWith(config.idleness());
    this.sweeps = new BackgroundLoop("sweep-" + name, SWEEP, this::sweep);
    this.node =
        new Slot.Node(config, registry, opener, fetches::start, removals::start, tending::wake);
  }

  /** Takes over a newer catalog, and opens its new collections. One call at a time. */
  public void announce(Catalog newer) {
    registry.announce(newer);
    replays.all().forEach(group -> group.announced(newer));
    catalog = newer;
    ticks.wake();
    tending.wake();
  }

  /** Opens the shards in the node's directory. Nothing is replayed before {@link #start}. */
  public void load() {
    Catalog first = catalog;
    sweep();
    removals.deleteMoved(first);
    feeding.load(first, restored);
  }

  public RestoredShards restored() {
    return restored;
  }

  public void start() {
    replays.all().forEach(group -> group.replay().start());
    List.of(ticks, tending, sweeps).forEach(BackgroundLoop::startOnPlatform);
  }

  private Slot slot(ShardId shard) {
    Slot slot = slots.computeIfAbsent(shard, _ -> new Slot(shard, node));
    if (stopped) {
      slot.on(new ReplicaEvent.Stop());
    }
    return slot;
  }

  private void tick() {
    Catalog now = catalog;
    if (compared.filter(before -> before.stamp() == now.stamp()).isEmpty()) {
      ReplicaRegistry.placements(now)
          .forEach((shard, placement) -> {
            if (ReplicaMap.has(placement, config.name())) {
              slot(shard);
            }
          });
      compared = Optional.of(now);
    }
    // Nodes that fetch the same shards begin with different ones, and copy the rest from each
    // other.
    var shuffled = new ArrayList<>(slots.values());
    Collections.shuffle(shuffled);
    for (Slot slot : shuffled) {
      // A replay that is ahead of the catalog may have opened a shard of a later collection.
      if (slot.shard().collectionId() < now.nextId() && !restored.holds(now, slot.shard())) {
        restored.observe(slot);
        tick(slot, place(now, slot));
      }
    }
  }

  private void tick(Slot slot, Place place) {
    Optional<ShardReplica> replica = slot.replica();
    replica.ifPresent(ShardReplica::reportIfCaughtUp);
    slot.on(
        new ReplicaEvent.Tick(
            place, replica.filter(r -> r.safePointState().isPinned()).isPresent()));
    if (place != Place.HERE && slot.endIfEmpty()) {
      slots.remove(slot.shard(), slot);
    }
  }

  private Place place(Catalog now, Slot slot) {
    ShardPlacement placement = ReplicaRegistry.placement(now, slot.shard()).orElse(null);
    if (placement == null) {
      return Place.DROPPED;
    }
    if (!ReplicaMap.has(placement, config.name())) {
      return ShardSplits.isRetired(placement) ? Place.RETIRED : Place.ELSEWHERE;
    }
    return slot.replica().isEmpty() && opener.isUnbuilt(slot.shard(), placement)
        ? Place.UNBUILT
        : Place.HERE;
  }

  private void sweep() {
    removals.deleteDropped(
        catalog, id -> slots.keySet().stream().anyMatch(shard -> shard.collectionId() == id));
  }

  /** The states of the shards of a collection of which the node has or fetches anything. */
  public SortedMap<Integer, ReplicaState> states(long collectionId) {
    var states = new TreeMap<Integer, ReplicaState>();
    slots.forEach((shard, slot) -> {
      ReplicaState state = slot.life().state();
      if (shard.collectionId() == collectionId
          && !(state instanceof ReplicaState.Absent || state instanceof ReplicaState.Gone)) {
        states.put(shard.shard(), state);
      }
    });
    return states;
  }

  /** Whether a job of that kind would be admitted now. */
  public boolean admits(ShardId shard, JobKind kind) {
    Slot slot = slots.get(shard);
    return slot != null && kind.mayBegin(slot.life().state());
  }

  /** Admits a job if the state of the replica allows it. The caller handles its failure. */
  public Optional<Job> begin(ShardId shard, JobKind kind) {
    return Optional.ofNullable(slots.get(shard)).flatMap(slot -> slot.begin(kind, () -> closing));
  }

  /**
   * Runs a job on this thread. A damaged block has the replica repaired, and any other failure is
   * reported.
   *
   * @return false also if the job was not admitted, or has failed
   */
  public boolean run(ShardId shard, JobKind kind, Work work) {
    Optional<Job> begun = begin(shard, kind);
    if (begun.isEmpty()) {
      return false;
    }
    try (Job job = begun.get()) {
      try {
        return work.run(job);
      } catch (DamagedBlockException e) {
        job.damaged(e);
      } catch (Throwable e) {
        job.failed(kind, e);
      }
      return false;
    }
  }

  /** A replica differs from the others of its shard, so it is rebuilt from the journal. */
  public void diverged(ShardId shard, String how) {
    Optional.ofNullable(slots.get(shard))
        .ifPresent(s -> s.on(new ReplicaEvent.Broken(s.life().epoch(), Source.JOURNAL, how)));
  }

  /** Cancels all jobs. The replicas are still fed, for their last checkpoints. */
  public void beginClosing() {
    closing = true;
    ticks.close();
    sweeps.close();
  }

  /** Has all replicas leave with their files, and waits for that. */
  @Override
  public void close() {
    beginClosing();
    stopped = true;
    slots.values().forEach(slot -> slot.on(new ReplicaEvent.Stop()));
    tending.close();
    replays.close();
    Deadline deadline = Deadline.afterMillis(CLOSE_MILLIS);
    try {
      for (Slot slot : slots.values()) {
        if (!slot.awaitGone(deadline)) {
          LOG.warn("a job of shard {} does not end", slot.shard());
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    fetches.close();
    removals.close();
  }
}
