package io.vecraft.journal.archive;

import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.archive.format.LogName;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.Record;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Where a journal and its archive part.
 *
 * @param common the last version up to which both have the same records; 0 if the journal does not
 *     reach back that far
 * @param contradicts whether they have different records at one offset, so that neither is merely
 *     behind the other
 */
public record Divergence(long common, boolean contradicts) {
  private static final Divergence NONE = new Divergence(Long.MAX_VALUE, false);

  /** Compares them; reads at most one object of each partition. */
  public static Divergence find(JournalApi journal, ClusterArchive archive) {
    List<PartitionStatus> partitions = journal.status().getPartitionsList();
    List<Divergence> all = partitions.stream().map(p -> find(journal, archive, p)).toList();
    long common = all.stream().mapToLong(Divergence::common).min().orElse(NONE.common);
    return new Divergence(
        common == NONE.common
            ? partitions.stream().mapToLong(PartitionStatus::getLastStamp).max().orElse(0)
            : common,
        all.stream().anyMatch(Divergence::contradicts));
  }

  private static Divergence find(JournalApi journal, ClusterArchive archive, PartitionStatus own) {
    List<LogName> log = archive.log(own.getPartition(), 1);
    // Timestamps are unique, so the name of an object shows whether its last record is this one's.
    Optional<LogName> foreign =
        log.stream()
            .filter(name -> name.last() >= own.getFirstOffset())
            .sorted(Comparator.comparingLong(LogName::first))
            .filter(name -> stamp(journal, own, name.last()) != name.lastStamp())
            .findFirst();
    if (foreign.isPresent()) {
      return within(journal, own, archive.read(own.getPartition(), foreign.get()).records());
    }
    long unarchived = log.isEmpty() ? 0 : stamp(journal, own, log.getLast().last() + 1);
    return unarchived == 0 ? NONE : new Divergence(unarchived - 1, false);
  }

  private static Divergence within(JournalApi journal, PartitionStatus own, List<Record> archived) {
    for (Record record : archived) {
      long offset = record.getOffset();
      if (offset > own.getLastOffset() + 1) {
        return new Divergence(own.getLastStamp(), false);
      }
      if (offset > own.getLastOffset()) {
        return new Divergence(record.getStamp() - 1, false);
      }
      long stamp = stamp(journal, own, offset);
      if (stamp != 0 && stamp != record.getStamp()) {
        boolean mayBeEarlier = offset > 1 && offset == own.getFirstOffset();
        return new Divergence(mayBeEarlier ? 0 : Math.min(stamp, record.getStamp()) - 1, true);
      }
    }
    return NONE;
  }

  /** The timestamp of a record of the journal; 0 if it does not have the offset. */
  private static long stamp(JournalApi journal, PartitionStatus own, long offset) {
    if (offset < own.getFirstOffset() || offset > own.getLastOffset()) {
      return 0;
    }
    var request =
        PullRequest.newBuilder()
            .setPartition(own.getPartition())
            .setFromOffset(offset)
            .setMaxRecords(1);
    return journal.pull(request.build()).getRecordsList().stream()
        .mapToLong(Record::getStamp)
        .findFirst()
        .orElse(0);
  }
}
