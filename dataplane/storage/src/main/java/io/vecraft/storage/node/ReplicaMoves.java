package io.vecraft.storage.node;

import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes replicas as the map of replicas in SYSTEM says, on a dedicated thread.
 *
 * <p>Replicas of new collections are opened by the replay that meets them; this class opens those
 * of collections that existed before. One that joins gets a dedicated replay until it has caught up
 * with the others of its partition, then the shared replay feeds it. One that the map no longer
 * names answers no new reads at once, is closed a moment later, so that reads in progress end, and
 * its files are removed: the controller that took it out of the map has made sure that others
 * serve.
 *
 * <p>A retired shard stays a little longer, and while it is pinned: a read that was planned before
 * the split was finished, or a backup, ends with the replica that it began with.
 *
 * <p>Invariant: between {@link Host#release} and the end of {@link Host#remove}, no other replica
 * of the shard is opened here; {@link ReplicaRegistry} enforces it.
 */
final class ReplicaMoves implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMoves.class);
  private static final Duration DRAIN = Duration.ofSeconds(1);

  private static final Duration LINGER = Duration.ofSeconds(5);

  /** Between two steps while something is in progress or has failed. */
  private static final Duration SOON = Duration.ofMillis(100);

  /** Between two steps without a notification. */
  private static final Duration ANYWAY = Duration.ofSeconds(10);

  private final String node;
  private final Host host;
  private final Thread thread;

  /** Since when replicas are known to be retired, in monotonic nanoseconds. Of the thread. */
  private Map<ShardReplica, Long> retired = Map.of();

  // Guarded by `signal`.
  private final Object signal = new Object();
  private boolean signalled;
  private long announced;
  private boolean closed;

  /** The node whose replicas these are. */
  interface Host {
    /** The newest catalog whose new collections have been opened. */
    Catalog catalog();

    List<ShardReplica> replicas();

    boolean hasReplica(ShardId shard);

    /** Whether it is a child that cannot be opened before its first checkpoint is written. */
    boolean awaitsBuild(ShardId shard, ShardPlacement placement);

    /**
     * Opens a replica with a dedicated replay; returns whether this process can open it.
     *
     * @throws VecraftException when the journal does not answer
     */
    boolean join(CollectionState collection, ShardId shard);

    /** Whether a replica is fed by a dedicated replay and could be by its partition's. */
    boolean isApart(ShardReplica replica);

    /** Hands a replica over to its partition's replay if it has caught up. */
    void settle(ShardReplica replica);

    /** Feeds a replica no more, lets no new reads in, and opens no other of the shard. */
    void release(ShardReplica replica);

    /** Frees a released replica and removes its files; then the shard may be opened again. */
    void remove(ShardReplica replica);
  }

  ReplicaMoves(String node, Host host) {
    this.node = node;
    this.host = host;
    this.thread = Thread.ofPlatform().name("moves-" + node).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** A catalog of that timestamp will be visible soon. */
  void announce(long stamp) {
    synchronized (signal) {
      signalled = true;
      announced = Math.max(announced, stamp);
      signal.notifyAll();
    }
  }

  private void run() {
    Duration wait = ANYWAY;
    try {
      while (await(wait)) {
        try {
          wait = step() ? SOON : ANYWAY;
        } catch (VecraftException e) {
          LOG.info("replicas are not moved for now: {}", e.reason());
          wait = SOON;
        } catch (RuntimeException e) {
          LOG.error("moving replicas failed", e);
          wait = ANYWAY;
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("replicas are no longer moved");
    }
  }

  /** Waits for a notification; false once closed. */
  private boolean await(Duration atMost) throws InterruptedException {
    synchronized (signal) {
      if (!signalled && !closed) {
        signal.wait(Math.max(1, atMost.toMillis()));
      }
      signalled = false;
      return !closed;
    }
  }

  /** Moves what can be moved now; returns whether something is left for soon. */
  private boolean step() throws InterruptedException {
    long seen = host.catalog().stamp();
    leave();
    boolean pending = join() || seen < announced() || !retired.isEmpty();
    for (ShardReplica replica : host.replicas()) {
      if (host.isApart(replica)) {
        host.settle(replica);
        pending |= host.isApart(replica);
      }
    }
    return pending;
  }

  private long announced() {
    synchronized (signal) {
      return announced;
    }
  }

  private void leave() throws InterruptedException {
    Catalog catalog = host.catalog();
    List<ShardReplica> gone = new ArrayList<>();
    Map<ShardReplica, Long> lingering = new HashMap<>();
    long now = System.nanoTime();
    for (ShardReplica replica : host.replicas()) {
      Optional<ShardPlacement> placement = placement(catalog, replica.shard());
      if (placement.isEmpty() || ReplicaMap.has(placement.get(), node)) {
        continue;
      }
      long since = retired.getOrDefault(replica, now);
      if (ShardSplits.isRetired(placement.get())
          && (now - since < LINGER.toNanos() || replica.safePointState().isPinned())) {
        lingering.put(replica, since);
      } else {
        gone.add(replica);
      }
    }
    retired = lingering;
    if (gone.isEmpty()) {
      return;
    }
    gone.forEach(replica -> {
      LOG.info(
          "the replica of shard {} of collection {} leaves this node",
          replica.shard().shard(),
          replica.shard().collectionId());
      host.release(replica);
    });
    try {
      drain();
    } finally {
      gone.forEach(host::remove);
    }
  }

  private void drain() throws InterruptedException {
    long until = System.nanoTime() + DRAIN.toNanos();
    synchronized (signal) {
      for (long left = DRAIN.toNanos(); left > 0 && !closed; left = until - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(signal, left);
      }
    }
  }

  /** Opens missing replicas; returns whether some are still missing. */
  private boolean join() {
    boolean missing = false;
    Catalog catalog = host.catalog();
    for (CollectionState collection : catalog.collections()) {
      for (ShardPlacement placement : collection.getPlacementsList()) {
        ShardId shard = new ShardId(collection.getId(), placement.getShard());
        if (ReplicaMap.has(placement, node)
            && !host.hasReplica(shard)
            && !host.awaitsBuild(shard, placement)) {
          missing |= host.join(collection, shard) && !host.hasReplica(shard);
        }
      }
    }
    return missing;
  }

  /** Where a shard is placed; empty when its collection is not in the catalog. */
  static Optional<ShardPlacement> placement(Catalog catalog, ShardId shard) {
    return catalog
        .collection(shard.collectionId())
        .filter(c -> shard.shard() < c.getPlacementsCount())
        .map(c -> c.getPlacements(shard.shard()));
  }

  /** Waits for the step in progress. */
  @Override
  public void close() {
    synchronized (signal) {
      closed = true;
      signal.notifyAll();
    }
    try {
      // Without waiting when it was never started.
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
