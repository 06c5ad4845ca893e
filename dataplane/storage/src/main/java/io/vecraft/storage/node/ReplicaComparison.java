package io.vecraft.storage.node;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.storage.read.ReplicaSums;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the replicas of each shard: their checksums of the set of records at one stamp that all
 * have reached must be equal, as all have applied the same logs. One that differs from most is set
 * aside and made again from the journal; where there is no majority, all are, since nobody can say
 * which is right but the journal. Thread-safe; reads every record of a shard.
 */
public final class ReplicaComparison implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaComparison.class);
  private static final long CATCH_UP_MS = 10_000;

  private final List<StorageNode> nodes;
  private final BackgroundLoop upkeep;

  /**
   * @param nodes those whose replicas are compared
   * @param interval how often, when started
   */
  public ReplicaComparison(List<StorageNode> nodes, Duration interval) {
    this.nodes = nodes;
    this.upkeep = new BackgroundLoop("comparison", interval, this::compare);
  }

  /** Compares again and again, in the background. */
  public void start() {
    upkeep.startOnPlatform();
  }

  /** Compares all shards once; returns how many replicas were set aside. */
  public int compare() {
    var shards =
        new TreeSet<>(
            Comparator.comparingLong(ShardId::collectionId).thenComparingInt(ShardId::shard));
    nodes.forEach(node -> node.readers().forEach(reader -> shards.add(reader.shard())));
    return shards.stream().mapToInt(this::compare).sum();
  }

  private int compare(ShardId shard) {
    ReplicaSums sums;
    try {
      sums = sums(shard);
    } catch (VecraftException e) {
      LOG.debug("shard {} is not compared for now: {}", shard, e.toString());
      return 0;
    }
    List<String> suspects = sums.suspects();
    nodes.stream()
        .filter(node -> suspects.contains(node.name()))
        .forEach(node -> node.diverged(shard, "its set of records has the checksum " + sums));
    return suspects.size();
  }

  /** Of all whole replicas, at a stamp that all of them have reached. */
  private ReplicaSums sums(ShardId shard) {
    Map<StorageNode, ShardReader> whole = new HashMap<>();
    for (StorageNode node : nodes) {
      node.reader(shard)
          .filter(reader -> reader.stats().damage().isEmpty())
          .ifPresent(reader -> whole.put(node, reader));
    }
    if (whole.size() < 2) {
      return new ReplicaSums(Map.of());
    }
    long stamp = whole.values().stream().mapToLong(ShardReader::frontier).max().orElse(0);
    Map<String, Long> sums = new HashMap<>();
    for (Map.Entry<StorageNode, ShardReader> each : whole.entrySet()) {
      each.getValue().awaitFrontier(stamp, Deadline.afterMillis(CATCH_UP_MS));
      sums.put(each.getKey().name(), each.getValue().checksum(stamp));
    }
    // One replica may have learned of an erasure before another was read.
    boolean erased =
        whole.keySet().stream()
            .flatMap(node -> node.registry().find(shard).stream())
            .anyMatch(replica -> replica.hidesAt(stamp));
    return new ReplicaSums(erased ? Map.of() : sums);
  }

  @Override
  public void close() {
    upkeep.close();
  }
}
