package io.vecraft.storage.node.supervisor;

import io.vecraft.common.HeldDirectory;
import io.vecraft.common.Threads;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.node.replica.ReplicaMemory;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.read.ShardId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Frees the replicas that leave a node, and deletes the files that no replica owns. */
final class Removals implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Removals.class);

  private final StorageConfig config;
  private final HeldDirectory directory;
  private final ExecutorService thread;
  private String lastFailure = ""; // of the thread that sweeps

  Removals(StorageConfig config, HeldDirectory directory) {
    this.config = config;
    this.directory = directory;
    this.thread = Threads.pool("removal-" + config.name(), 1, new LinkedBlockingQueue<>());
  }

  void start(Slot.Removal removal) {
    thread.execute(() -> {
      CompletionStage<Boolean> freed = CompletableFuture.completedStage(true);
      try {
        freed = removal.memory().map(ReplicaMemory::retire).orElse(freed);
      } catch (Throwable e) {
        removal.slot().failed("removal", e);
      }
      if (removal.keepsFiles()) {
        // The node does not wait for a read that is still in progress, which frees the memory.
        removal.slot().on(new ReplicaEvent.Removed());
      } else {
        Threads.whenDone(freed, (_, _) -> thread.execute(() -> delete(removal.slot())));
      }
    });
  }

  private void delete(Slot slot) {
    try {
      delete(slot.shard());
    } catch (Throwable e) {
      slot.failed("removal", e);
    } finally {
      slot.on(new ReplicaEvent.Removed());
    }
  }

  private void delete(ShardId shard) throws IOException {
    // Files are removed by name, and a directory that took the place of ours is another node's.
    directory.requireInPlace();
    new ShardDirectory(config.directory(), shard).remove();
  }

  /** At the start: deletes the shards that have left while the node was away. */
  void deleteMoved(Catalog catalog) {
    try {
      for (var placed : ReplicaRegistry.placements(catalog).entrySet()) {
        if (!ReplicaMap.has(placed.getValue(), config.name())) {
          delete(placed.getKey());
        }
      }
    } catch (IOException e) {
      LOG.warn("files of shards that have left cannot be removed: {}", e.toString());
    }
  }

  /**
   * Deletes what a crash or a failed removal has left of dropped collections. An id that the
   * catalog has not reached is left alone. A failure that repeats is logged once.
   *
   * @param isOwned whether a collection still has a replica
   */
  void deleteDropped(Catalog catalog, LongPredicate isOwned) {
    try {
      directory.requireInPlace();
      ShardDirectory.removeCollections(
          config.directory(),
          id -> id < catalog.nextId() && catalog.collection(id).isEmpty() && !isOwned.test(id));
    } catch (IOException e) {
      if (!e.toString().equals(lastFailure)) {
        lastFailure = e.toString();
        LOG.warn("files of dropped collections cannot be removed for now: {}", lastFailure);
      }
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}
