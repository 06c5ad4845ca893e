package io.vecraft.program.standalone;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.journal.log.server.JournalServer;
import io.vecraft.proto.journal.PartitionNeed;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.storage.node.StorageNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the oldest segments of the journal: those of which no storage node would need a record if
 * it lost its last checkpoint of any shard, that the time-travel window of no collection reaches,
 * and that exceed the bytes to keep. Without an archive their records are lost; with one, the
 * journal keeps what is not archived.
 */
final class Retention implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
  private static final Duration CLOSE_PATIENCE = Duration.ofMinutes(1);
  private static final long WINDOW_DEFAULT_S = 3_600;

  private final JournalServer journal;
  private final StampClock clock;
  private final Supplier<Catalog> catalog;
  private final List<StorageNode> nodes;
  private final JournalBound bound;
  private final BackgroundLoop loop;

  /**
   * @param pause between two removals
   */
  Retention(
      JournalServer journal,
      StampClock clock,
      Supplier<Catalog> catalog,
      List<StorageNode> nodes,
      JournalBound bound,
      Duration pause) {
    this.journal = journal;
    this.clock = clock;
    this.catalog = catalog;
    this.nodes = nodes;
    this.bound = bound;
    this.loop = new BackgroundLoop("journal-retention", pause, this::truncate);
    loop.start();
  }

  /** Removes old segments; returns how many. */
  int truncate() {
    Optional<LongUnaryOperator> keep = bound.keepBytes(journal.space());
    if (keep.isEmpty()) {
      return 0;
    }
    Catalog now = catalog.get();
    long windowS = windowS(now).orElse(WINDOW_DEFAULT_S);
    long millis = Math.max(0, Stamp.millis(clock.latest()) - windowS * 1_000);
    long belowStamp = Stamp.of(millis, 0, 0);
    var partitions = new ArrayList<Integer>(now.partitions().data());
    partitions.add(Partitions.TRANSACTION);
    int removed = 0;
    for (PartitionStatus status : journal.status().getPartitionsList()) {
      int partition = status.getPartition();
      if (!partitions.contains(partition)) {
        continue;
      }
      long needed = nodes.stream().mapToLong(n -> n.neededOffset(partition)).min().orElse(1);
      if (bound.keepsUnarchived()) {
        needed = Math.min(needed, journal.firstUnarchived(partition));
      }
      removed +=
          journal.truncate(
              partition, needed, belowStamp, keep.get().applyAsLong(status.getBytes()));
    }
    return removed;
  }

  /** The longest time-travel window. */
  static OptionalLong windowS(Catalog catalog) {
    return catalog.collections().stream()
        .mapToLong(c -> c.getDefinition().getTimeTravelWindowS())
        .map(s -> s == 0 ? WINDOW_DEFAULT_S : s)
        .max();
  }

  /** What an erasure has to leave of a partition. A damaged shard may need all for its repair. */
  static PartitionNeed need(List<StorageNode> nodes, int partition) {
    return nodes.stream().anyMatch(node -> node.readers().size() < node.replicas().size())
        ? PartitionNeed.newBuilder().setBy("a shard that does not serve").build()
        : PartitionNeed.newBuilder()
            .setBy("shards, until their next two checkpoints")
            .setOffset(nodes.stream().mapToLong(n -> n.neededOffset(partition)).min().orElse(1))
            .build();
  }

  @Override
  public void close() {
    if (!loop.close(CLOSE_PATIENCE)) {
      LOG.warn("segments are still being removed after {} s", CLOSE_PATIENCE.toSeconds());
    }
  }
}
