package io.vecraft.program.assembly;

import io.vecraft.common.CloseStack;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.ShardStates;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.StorageNodeView;
import io.vecraft.storage.read.VersionPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The shards of storage nodes for a full backup: each is read from one replica, which is pinned.
 */
public final class PinnedShards implements ShardStates {
  /** For a replica to appear, or for its replay to advance. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final long TURN_MS = 500;
  private static final long POLL_MS = 50;

  private final Supplier<? extends List<? extends StorageNodeView>> nodes;
  private final CloseStack opened = new CloseStack();

  /**
   * Without pins.
   *
   * @param nodes those that are known; asked again while none has a shard
   */
  public PinnedShards(Supplier<? extends List<? extends StorageNodeView>> nodes) {
    this.nodes = nodes;
  }

  /** Closes the connection to the nodes at the end, after the pins. */
  public PinnedShards closing(AutoCloseable connection) {
    opened.add(connection);
    return this;
  }

  @Override
  public State open(long collectionId, int shard, long stamp, Runnable progress) {
    var id = new ShardId(collectionId, shard);
    String why = "no storage node serves it";
    long furthest = 0;
    Deadline deadline = Deadline.afterMillis(PATIENCE.toMillis());
    while (!deadline.passed()) {
      for (ShardReader replica : replicas(id)) {
        try {
          replica.awaitFrontier(stamp, Deadline.afterMillis(TURN_MS));
          return pinned(replica, stamp);
        } catch (VecraftException e) {
          why = e.reason();
        }
        if (replica.frontier() > furthest && replica.frontier() < stamp) {
          furthest = replica.frontier();
          deadline = Deadline.afterMillis(PATIENCE.toMillis());
        }
      }
      progress.run();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
    }
    throw new VecraftException(
        ErrorCode.UNAVAILABLE,
        "shard %d of collection %d cannot be read: %s".formatted(shard, collectionId, why));
  }

  /** In a random order, so that the next attempt may avoid one that fails. */
  private List<ShardReader> replicas(ShardId shard) {
    var replicas = new ArrayList<ShardReader>();
    nodes.get().forEach(node -> node.reader(shard).ifPresent(replicas::add));
    Collections.shuffle(replicas);
    return replicas;
  }

  private State pinned(ShardReader replica, long stamp) {
    ShardReader.Pin pin = replica.pin(stamp);
    try {
      var state =
          new Pinned(
              replica,
              stamp,
              replica.operationsApplied(stamp) - replica.count(Optional.empty(), stamp));
      opened.add(pin);
      return state;
    } catch (RuntimeException e) {
      pin.close();
      throw e;
    }
  }

  @Override
  public void close() {
    opened.close();
  }

  private record Pinned(ShardReader replica, long stamp, long replacedOperations) implements State {
    @Override
    public List<Version> read(int partition, long from, int skip, int bytes, boolean contents) {
      var page =
          new VersionPage(partition, from, skip, bytes, contents ? Include.ALL : Include.NOTHING);
      return replica.byVersion(page, stamp).stream()
          .map(r -> Version.of(r.version(), r.id(), r.metadata(), r.vector(), r.vectors()))
          .toList();
    }
  }
}
