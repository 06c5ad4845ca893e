package io.vecraft.journal.archive;

import com.google.common.base.Ticker;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.archive.format.Mark;
import io.vecraft.proto.journal.PartitionStatus;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;

/**
 * Uploads the partitions that this process leads, and follows the uploads of the others.
 *
 * <p>One thread at a time calls the methods that take an archive; any thread may call the others.
 */
final class Uploads {
  private final JournalApi journal;
  private final IntToLongFunction marked;
  private final Ticker ticker;
  private final Map<Integer, PartitionArchiver> partitions = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong doubts = new AtomicLong();

  /**
   * Knows nothing about the archive yet.
   *
   * @param marked returns a partition's offset in the newest mark, where a listing begins
   */
  Uploads(JournalApi journal, IntToLongFunction marked, Ticker ticker) {
    this.journal = journal;
    this.marked = marked;
    this.ticker = ticker;
  }

  /** Compares the archive of a partition that is led here with the journal, and finds its end. */
  void adopt(ClusterArchive archive, PartitionStatus status) {
    archiver(archive, status.getPartition()).adopt(status.getFirstOffset(), status.getLastOffset());
  }

  /** Uploads what the archive lacks of a partition; {@link #adopt} comes first. */
  void upload(ClusterArchive archive, PartitionStatus status) {
    bytes.addAndGet(
        archiver(archive, status.getPartition())
            .archive(status.getFirstOffset(), status.getLastOffset()));
  }

  /** Finds out how far another process has uploaded a partition. */
  void observe(ClusterArchive archive, int partition) {
    archiver(archive, partition).observe();
  }

  /** Whether all records of a mark are uploaded, by whichever process. */
  boolean isComplete(ClusterArchive archive, Mark mark) {
    for (Map.Entry<Integer, Long> last : mark.lastOffsets().entrySet()) {
      PartitionArchiver archiver = archiver(archive, last.getKey());
      if (last.getValue() > 0 && archiver.next() <= last.getValue()) {
        archiver.observe();
        if (archiver.next() <= last.getValue()) {
          return false;
        }
      }
    }
    return true;
  }

  private PartitionArchiver archiver(ClusterArchive archive, int partition) {
    return partitions.computeIfAbsent(
        partition,
        p ->
            new PartitionArchiver(
                p,
                journal,
                archive,
                Math.max(1, marked.applyAsLong(p)),
                doubts::incrementAndGet,
                ticker));
  }

  /** Forgets an archive that another one has replaced. */
  void reset() {
    partitions.clear();
    doubts.incrementAndGet();
  }

  /** The first offset of a partition that is not in the archive; 0 while that is not known. */
  long next(int partition) {
    PartitionArchiver archiver = partitions.get(partition);
    return archiver == null ? 0 : archiver.next();
  }

  long bytes() {
    return bytes.get();
  }

  /** How often the archive has seemed to lack records. */
  long doubts() {
    return doubts.get();
  }
}
