package io.vecraft.journal.archive;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.archive.format.LogWriter;
import io.vecraft.journal.archive.format.RecordSum;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads records again whose object was lost, as long as the journal has them.
 *
 * <p>Invariant: nothing is written unless the sums show that these are the records which were lost.
 * So a gap that the archiver has skipped stays, and so does one in the log of another journal.
 */
final class Refill {
  private static final Logger LOG = LoggerFactory.getLogger(Refill.class);

  private final JournalApi journal;
  private final ClusterArchive archive;
  private final int partition;
  private final Runnable progress;

  /**
   * For one partition.
   *
   * @param progress is run for each object, and throws to end the upload
   */
  Refill(JournalApi journal, ClusterArchive archive, int partition, Runnable progress) {
    this.journal = journal;
    this.archive = archive;
    this.partition = partition;
    this.progress = progress;
  }

  /**
   * Fills the gaps between the ranges of the partition.
   *
   * @param firstOfJournal the first offset that the journal has
   * @return whether anything was written
   */
  boolean fill(List<Coverage> ranges, long firstOfJournal) {
    boolean filled = false;
    for (int i = 1; i < ranges.size(); i++) {
      // A base that begins after a gap is not continued backwards.
      if (ranges.get(i - 1).last() + 1 >= firstOfJournal && ranges.get(i).base().isEmpty()) {
        try {
          filled |= fill(ranges.get(i - 1), ranges.get(i));
        } catch (VecraftException e) {
          // The journal has just been cut, or a neighbour is damaged: a full backup needs neither.
          if (e.code() != ErrorCode.DATA_DAMAGED && e.code() != ErrorCode.SNAPSHOT_EXPIRED) {
            throw e;
          }
          LOG.warn(
              "missing records of partition {} cannot be uploaded again: {}",
              partition,
              e.reason());
        }
      }
    }
    return filled;
  }

  private boolean fill(Coverage before, Coverage after) {
    long first = before.last() + 1;
    long last = after.first() - 1;
    Optional<RecordSum> begin = total(before);
    Optional<RecordSum> end =
        after.objects().stream()
            .findFirst()
            .map(name -> archive.read(partition, name).totalBefore());
    if (end.isPresent() && end.get().equals(RecordSum.ZERO)) {
      return false;
    }
    if (end.isPresent()) {
      RecordSum needed = end.get().minus(copy(first, last, RecordSum.ZERO, _ -> {}));
      if (begin.isPresent() && !begin.get().equals(needed)) {
        return false;
      }
      begin = Optional.of(needed);
    }
    if (begin.isEmpty()) {
      return false;
    }
    copy(first, last, begin.get(), object -> archive.write(partition, object));
    LOG.warn(
        "records {} to {} of partition {} were missing in the archive and are uploaded again",
        first,
        last,
        partition);
    return true;
  }

  /** The sum of all records up to the end of a range; empty after a full backup, which has none. */
  private Optional<RecordSum> total(Coverage range) {
    if (!range.ofLog().isEmpty()) {
      return Optional.of(archive.read(partition, range.objects().getLast()).total());
    }
    return range.base().isEmpty()
        ? Optional.of(RecordSum.ZERO)
        : range.base().map(base -> base.part().total()).filter(sum -> !sum.equals(RecordSum.ZERO));
  }

  /** Makes objects of the records between two offsets; returns the sum after them. */
  private RecordSum copy(
      long first, long last, RecordSum before, Consumer<LogWriter.Written> into) {
    RecordSum total = before;
    for (long next = first; next <= last; ) {
      progress.run();
      LogWriter.Written object =
          PartitionArchiver.object(
              journal, archive.writer(partition, total), partition, next, last);
      into.accept(object);
      total = object.total();
      next = object.name().last() + 1;
    }
    return total;
  }
}
