package io.vecraft.storage.node.supervisor;

import io.vecraft.common.Deadline;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.storage.node.fetch.ShardOpener;
import io.vecraft.storage.node.life.ReplicaState;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.read.ShardId;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The shards of a restored cluster that this node has yet to fetch from the archive.
 *
 * <p>A shard without a map belongs to every node. It stays unopened here until the controller has
 * placed it by its size, so that no node downloads the shards of others. A node that hears from no
 * such controller fetches all of them. Safe for concurrent use.
 */
public final class RestoredShards {
  /** A controller begins only when the restored journal answers, which is slow on busy machines. */
  private static final long PATIENCE_MS = 180_000;

  private final String node;
  private final ReplicaRegistry registry;
  private final ShardOpener opener;
  private final Map<ShardId, Long> sizes = new ConcurrentHashMap<>();
  private final Map<ShardId, String> failures = new ConcurrentHashMap<>();
  private volatile Deadline patience = Deadline.afterMillis(PATIENCE_MS);

  RestoredShards(String node, ReplicaRegistry registry, ShardOpener opener) {
    this.node = node;
    this.registry = registry;
    this.opener = opener;
  }

  /** Notes a shard that the start has left out. */
  void add(ShardId shard, long checkpointBytes) {
    sizes.put(shard, checkpointBytes);
    expectPlacement();
  }

  /** Notes that a controller is at work which places unopened shards. */
  public void expectPlacement() {
    patience = Deadline.afterMillis(PATIENCE_MS);
  }

  /** Notes a controller of an earlier release, which places only shards that are open. */
  public void expectNoPlacement() {
    patience = Deadline.afterMillis(0);
  }

  /** Whether a shard must not be fetched yet. */
  boolean holds(Catalog catalog, ShardId shard) {
    return sizes.containsKey(shard)
        && !patience.passed()
        && ReplicaRegistry.placement(catalog, shard).filter(ReplicaMap::isEverywhere).isPresent();
  }

  private boolean holds(ShardId shard) {
    return holds(registry.newest(), shard);
  }

  /** Keeps the reason why a shard was not found, until the archive is tried again. */
  void observe(Slot slot) {
    if (!sizes.containsKey(slot.shard())) {
      return;
    }
    switch (slot.life().state()) {
      case ReplicaState.Lost lost ->
          failures.put(
              slot.shard(),
              slot.lastFailure()
                  .orElse(
                      lost.refusal().why()
                          + ". The node needs the archive that the cluster is restored from (--restore-from)"));
      case ReplicaState.Fetching fetching when fetching.fromArchive() ->
          failures.remove(slot.shard());
      default -> {}
    }
  }

  /** The bytes of their newest checkpoints; 0 for a shard without any. */
  public Map<ShardId, Long> unopened() {
    Catalog catalog = registry.newest();
    sizes
        .keySet()
        .removeIf(shard ->
            registry.find(shard).isPresent()
                || ReplicaRegistry.placement(catalog, shard)
                    .filter(placement -> ReplicaMap.has(placement, node))
                    .isEmpty());
    failures.keySet().retainAll(sizes.keySet());
    return Map.copyOf(sizes);
  }

  /** The disk that they will take here, if so many nodes share those without a place. */
  public long expectedBytes(int nodes) {
    return unopened().entrySet().stream()
        .mapToLong(shard -> shard.getValue() / (holds(shard.getKey()) ? nodes : 1))
        .sum();
  }

  /** What remains to be done; empty when all are open. */
  public Optional<String> progress() {
    Map<ShardId, Long> all = unopened();
    long held = all.keySet().stream().filter(this::holds).count();
    if (all.size() > held) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "%d shards are still to be fetched from the archive; %.1f GiB are downloaded",
              all.size() - held,
              opener.downloads().bytes() / (double) (1L << 30)));
    }
    return held == 0
        ? Optional.empty()
        : Optional.of(held + " shards wait until the controller finds a storage node with room");
  }

  /** What prevents that. */
  public Optional<String> failure() {
    return unopened().isEmpty()
        ? Optional.empty()
        : opener.downloads().problem().or(() -> failures.values().stream().sorted().findFirst());
  }
}
