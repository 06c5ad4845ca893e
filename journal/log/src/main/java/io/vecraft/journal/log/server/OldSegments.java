package io.vecraft.journal.log.server;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.PartitionNeed;
import io.vecraft.proto.journal.PartitionStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;

/**
 * Removes the oldest segments of a node's partitions once the journal takes too much of its disk.
 * Safe for concurrent use.
 *
 * <p>With an archive, segments that are not archived are kept until the journal takes {@value
 * #ARCHIVE_PERCENT} percent of its space: an archive that does not respond must not end the writes.
 *
 * <p>Invariants, whatever a caller says is not needed: SYSTEM is whole, the last sealed segment of
 * a partition stays, and so do records of requests that are remembered.
 */
final class OldSegments {
  private static final int ARCHIVE_PERCENT = 80;

  private final SpaceSettings settings;
  private final Duration dedupWindow;
  private final Supplier<JournalSpace> space;

  /** What the newest call said of each partition. */
  private final Map<Integer, PartitionNeed> needs = new ConcurrentHashMap<>();

  /** The first offset of a partition that is not archived. */
  private volatile IntToLongFunction notArchived = partition -> Long.MAX_VALUE;

  OldSegments(SpaceSettings settings, Duration dedupWindow, Supplier<JournalSpace> space) {
    this.settings = settings;
    this.dedupWindow = dedupWindow;
    this.space = space;
  }

  /** Keeps what is not archived, as far as there is space. */
  void keepUntilArchived(IntToLongFunction firstOffset) {
    notArchived = firstOffset;
  }

  /** The offset from which on records of a partition are kept, if others need them from there. */
  long kept(int partition, long needed) {
    return space.get().excess(ARCHIVE_PERCENT) > 0
        ? needed
        : Math.min(needed, notArchived.applyAsLong(partition));
  }

  /** What the controller has last said of a partition; everything is needed until it has. */
  PartitionNeed need(int partition) {
    return needs.getOrDefault(
        partition,
        PartitionNeed.newBuilder().setBy("the controller, which has not reported yet").build());
  }

  private long kept(Held held) {
    return kept(held.partition().number(), held.need().getOffset());
  }

  /** A partition of this node and what is needed of it. */
  record Held(Partition partition, PartitionNeed need) {}

  /**
   * Removes what exceeds the settings, the oldest records of all partitions first.
   *
   * @return how many segments were removed
   */
  synchronized int remove(List<Held> partitions) {
    List<Held> left = new ArrayList<>();
    for (Held held : partitions) {
      needs.put(held.partition().number(), held.need());
      if (held.partition().number() != Partitions.SYSTEM) {
        left.add(held);
      }
    }
    int removed = 0;
    if (settings.keepBytes() > 0) {
      for (Held held : left) {
        removed +=
            held.partition()
                .store()
                .truncate(kept(held), remembered(held.partition()), settings.keepBytes());
      }
    }
    while (!left.isEmpty() && space.get().excess(settings.percent()) > 0) {
      Held oldest =
          left.stream()
              .min(Comparator.comparingLong(held -> held.partition().store().firstStamp()))
              .orElseThrow();
      SegmentStore store = oldest.partition().store();
      if (store.truncateOne(kept(oldest), remembered(oldest.partition()))) {
        removed++;
      } else {
        left.remove(oldest);
      }
    }
    return removed;
  }

  /** Records from this stamp on may be of requests that are remembered. */
  long remembered(Partition partition) {
    return partition.log().lastStamp()
        - Math.multiplyExact(dedupWindow.toMillis(), Stamp.of(1, 0, 0));
  }

  /** The status of a partition with what is needed of it, where that is known. */
  PartitionStatus describe(Partition partition) {
    PartitionStatus status = partition.status();
    PartitionNeed need = needs.get(partition.number());
    if (need == null || need.getBy().isEmpty()) {
      return status;
    }
    if (partition.store().isKeptByStamp(need.getOffset(), remembered(partition))) {
      return status.toBuilder()
          .setNeededOffset(status.getFirstOffset())
          .setNeededBy("the deduplication of requests for %d s".formatted(dedupWindow.toSeconds()))
          .build();
    }
    return status.toBuilder().setNeededOffset(need.getOffset()).setNeededBy(need.getBy()).build();
  }
}
