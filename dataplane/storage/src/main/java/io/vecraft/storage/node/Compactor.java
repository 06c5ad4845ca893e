package io.vecraft.storage.node;

import io.vecraft.common.HeldDirectory;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.index.memory.Releasable;
import io.vecraft.index.memory.WritePacing;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes versions below their horizon from shards, one shard at a time, on a separate thread: the
 * new graph takes as long to build as the first one did. A shard whose graph is of an older version
 * gets a new one in the same way, whatever there is to remove; until it is complete the old one
 * serves, and after a restart in between the work begins again.
 *
 * <p>With idle {@link Linkers} the thread uses a part of the cores, less while replay is late, and
 * writes the result at a limited rate. Other replicas of the shard wait for their turn, and then
 * take the result if they can ({@link SharedCompaction}).
 */
final class Compactor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  /** So many operations are copied while nothing is applied. */
  private static final int BEHIND_MAX = 256;

  /** A shard that is written faster than it is copied is taken over nevertheless. */
  private static final int ROUNDS_MAX = 50;

  /** Other nodes know within this time which replicas are being compacted here. */
  private static final Duration NOTICE = Duration.ofSeconds(1);

  /** About half of a small cloud volume: the journal may be on the same disk. */
  private static final long WRITE_BYTES_PER_SECOND = 64 << 20;

  private final StorageConfig config;
  private final HeldDirectory directory;
  private final SharedCompaction shared;
  private final Supplier<Collection<ShardReplica>> replicas;
  private final Linkers linkers;
  private final Consumer<ShardReplica> checkpoint;
  private final CopyBudget memory;
  private final CompactionTurns turns;
  private final Predicate<ShardId> hasChildren;
  private final Thread thread;
  private final ReentrantLock one = new ReentrantLock(/* fair= */ true);
  private final Object signal = new Object();

  /** Shards whose compaction was requested, however little there is to remove, and up to where. */
  private final Map<ShardId, Horizon> requested = new ConcurrentHashMap<>();

  private boolean woken; // guarded by signal
  private volatile boolean closed;

  /**
   * @param checkpoint writes a shard that has been compacted
   * @param hasChildren such a shard is not compacted: its children are
   */
  Compactor(
      StorageConfig config,
      HeldDirectory directory,
      SharedCompaction shared,
      Supplier<Collection<ShardReplica>> replicas,
      Linkers linkers,
      Consumer<ShardReplica> checkpoint,
      Predicate<ShardId> hasChildren) {
    this.hasChildren = hasChildren;
    this.config = config;
    this.directory = directory;
    this.shared = shared;
    this.replicas = replicas;
    this.linkers = linkers;
    this.checkpoint = checkpoint;
    this.memory = new CopyBudget(config.resources());
    this.turns = new CompactionTurns(config.others(), NOTICE);
    this.thread =
        Thread.ofPlatform().name("compactor-" + config.name()).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  private void run() {
    while (awaitNext()) {
      try {
        compactAll();
      } catch (RuntimeException e) {
        LOG.error("compaction failed", e);
      }
    }
  }

  private boolean awaitNext() {
    synchronized (signal) {
      try {
        if (!closed && !woken) {
          signal.wait(Math.max(1, config.compaction().interval().toMillis()));
        }
        woken = false;
      } catch (InterruptedException e) {
        return false;
      }
    }
    return !closed;
  }

  /** Compacts the replicas of a collection soon, whatever there is to remove. */
  void request(long collectionId) {
    replicas.get().stream()
        .filter(replica -> replica.shard().collectionId() == collectionId)
        .forEach(
            replica -> requested.put(replica.shard(), replica.horizon(config.outcomeWindow())));
    synchronized (signal) {
      woken = true;
      signal.notifyAll();
    }
  }

  /** Runs other work that copies a shard, while no compaction does. */
  void insteadOfCompaction(Consumer<CopyBudget> work) {
    one.lock();
    try {
      work.accept(memory);
    } finally {
      one.unlock();
    }
  }

  /** Whether the compaction of a shard is due and its copy does not fit into the memory. */
  boolean waitsForMemory(ShardId shard) {
    return memory.isPostponed(shard);
  }

  /** Compacts every shard that is due; how many were. */
  int compactAll() {
    int count = 0;
    for (ShardReplica replica : replicas.get()) {
      if (!closed && compact(replica)) {
        count++;
      }
    }
    return count;
  }

  /** Not when the node or the replica is being closed, which waits for the checkpoint. */
  private void pace(ShardReplica replica, int bytes) {
    if (!closed && replicas.get().contains(replica)) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(bytes) / WRITE_BYTES_PER_SECOND);
    }
  }

  private boolean compact(ShardReplica replica) {
    one.lock();
    try {
      boolean done = replica.mounted().use(shard -> compact(replica, shard));
      if (done) {
        // Within the turn, so that the next replica finds the result.
        WritePacing.run(bytes -> pace(replica, bytes), () -> checkpoint.accept(replica));
      }
      return done;
    } catch (DamagedBlockException e) {
      replica.reportDamage(e);
      return false;
    } catch (VecraftException e) {
      LOG.debug("shard {} has gone meanwhile: {}", replica.shard(), e.toString());
      return false;
    } catch (UncheckedIOException e) {
      LOG.warn("no compaction of shard {}: {}", replica.shard(), String.valueOf(e.getCause()));
      return false;
    } finally {
      replica.compacting(false);
      one.unlock();
    }
  }

  private boolean compact(ShardReplica replica, MountedShard shard) {
    ShardState state = shard.state();
    BooleanSupplier stop =
        () -> closed || !replica.uses(shard) || hasChildren.test(replica.shard());
    if (stop.getAsBoolean() || replica.followsSiblings()) {
      return false;
    }
    boolean newGraph = state.vectors().needsNewGraph(stop);
    long before = state.compacted().stamp();
    Horizon reached = replica.horizon(config.outcomeWindow());
    Horizon horizon = new Horizon(Math.max(before, reached.versions()), reached.outcomes());
    if (!newGraph && (horizon.versions() == before || !isDue(state, horizon))) {
      requested.remove(replica.shard());
      memory.forget(replica.shard());
      return false;
    }
    var due =
        new SharedCompaction.Due(replica, state, early -> !newGraph && wouldDo(state, early), stop);
    boolean fits = memory.fits(replica.shard(), ShardCompaction.bytesOfCopy(state, horizon));
    if ((!fits && shared.source(due).isEmpty()) || !turns.take(replica, stop)) {
      return false;
    }
    try {
      Consumer<Releasable> release = part -> store(replica, part, stop);
      Optional<ShardState> taken = shared.take(due);
      if (taken.isEmpty() && !fits) {
        return false;
      }
      replica.files().beginCopy();
      try (ShardCompaction compaction =
          taken.isPresent()
              ? ShardCompaction.continuing(state, taken.get(), release)
              : new ShardCompaction(state, horizon, release)) {
        boolean done = compact(replica, shard, compaction, stop);
        if (done) {
          requested.remove(replica.shard());
          memory.forget(replica.shard());
        }
        return done;
      }
    } finally {
      // If the old state is not in use, the files belong to the copy or to a repair.
      replica.files().endCopy(/* remove= */ replica.uses(shard) && isInPlace());
    }
  }

  /** Whether a compaction up to a horizon removes all that was requested, or else enough. */
  private boolean wouldDo(ShardState state, Horizon horizon) {
    Horizon wanted = requested.get(state.id());
    return wanted == null
        ? ShardCompaction.isDue(state, horizon, config.compaction().share() / 2, 1)
        : ShardCompaction.endsNothingBetween(state, horizon.versions(), wanted.versions());
  }

  /** Files are removed by name, and a directory that took the place of ours is another node's. */
  private boolean isInPlace() {
    try {
      directory.requireInPlace();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private boolean isDue(ShardState state, Horizon horizon) {
    return requested.containsKey(state.id())
        ? ShardCompaction.isDue(state, horizon, 0, 1)
        : ShardCompaction.isDue(
            state, horizon, config.compaction().share(), config.compaction().versionsMin());
  }

  private boolean compact(
      ShardReplica replica, MountedShard shard, ShardCompaction compaction, BooleanSupplier stop) {
    var cpu = new CpuShare(config.compaction().cpu(), replica::isLate);
    BooleanSupplier slowly =
        () -> {
          cpu.pause();
          return stop.getAsBoolean();
        };
    if (!compaction.copy(slowly) || !link(replica, compaction, cpu, slowly)) {
      return false;
    }
    // What was written meanwhile is copied at full speed, to catch up with the writers.
    for (int round = 1; compaction.behind() > BEHIND_MAX && round < ROUNDS_MAX; round++) {
      if (!compaction.copy(stop) || !link(replica, compaction, cpu, stop)) {
        return false;
      }
    }
    if (!replica.replace(shard, compaction::finish)) {
      return false;
    }
    LOG.info(
        "shard {} of collection {} is compacted: the versions that ended up to {} are removed",
        replica.shard().shard(),
        replica.shard().collectionId(),
        compaction.to().compacted().stamp());
    return true;
  }

  private boolean link(
      ShardReplica replica, ShardCompaction compaction, CpuShare cpu, BooleanSupplier stop) {
    try (var work =
        new SharedWork(cpu.furtherCores(), () -> !replica.isLate() && compaction.linkSome())) {
      linkers.offer(Optional.of(work));
      return compaction.link(stop);
    } finally {
      linkers.offer(Optional.empty());
    }
  }

  private void store(ShardReplica replica, Releasable part, BooleanSupplier stop) {
    WritePacing.run(
        bytes -> pace(replica, bytes),
        () -> {
          try {
            directory.requireInPlace();
            replica.files().storeCopy(part, () -> !stop.getAsBoolean());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** Ends a compaction under way without its result. */
  @Override
  public void close() {
    closed = true;
    synchronized (signal) {
      signal.notifyAll();
    }
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
