package io.vecraft.journal.archive;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.PartitionStatus;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The timestamps up to which the partitions that this process leads are archived.
 *
 * <p>A restore ends at a mark whose records are all archived, so the lag of SYSTEM is the age of
 * that mark. Safe for concurrent use.
 */
final class ArchiveLag {
  private final InstantSource time;
  private final Map<Integer, Long> stamps = new ConcurrentHashMap<>();

  ArchiveLag(InstantSource time) {
    this.time = time;
  }

  /** Gives a partition a lag from now on, also if this process never archives any of it. */
  void begin(PartitionStatus status) {
    stamps.putIfAbsent(status.getPartition(), closed(status));
  }

  /** Notes that the records of a partition are archived as far as its status shows them. */
  void uploaded(PartitionStatus status) {
    if (status.getPartition() != Partitions.SYSTEM) {
      stamps.put(status.getPartition(), closed(status));
    }
  }

  /** Notes that every write up to a timestamp can be restored. */
  void recoverable(long stamp) {
    stamps.put(Partitions.SYSTEM, stamp);
  }

  /** Notes that another process leads a partition. */
  void end(int partition) {
    stamps.remove(partition);
  }

  /** Forgets the partitions that have moved to other nodes. */
  void retain(Collection<Integer> partitions) {
    stamps.keySet().retainAll(partitions);
  }

  boolean has(int partition) {
    return stamps.containsKey(partition);
  }

  Map<Integer, Long> stamps() {
    return Map.copyOf(stamps);
  }

  /** A partition that was never closed has no writes so far. */
  private long closed(PartitionStatus status) {
    return status.getClosedStamp() > 0 ? status.getClosedStamp() : Stamp.of(time.millis(), 0, 0);
  }
}
