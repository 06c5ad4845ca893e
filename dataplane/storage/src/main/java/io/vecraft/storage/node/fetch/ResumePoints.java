package io.vecraft.storage.node.fetch;

import io.vecraft.journal.api.CheckpointArchive;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.proto.journal.ArchivedCheckpoint;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.Record;
import io.vecraft.storage.checkpoint.Manifest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.IntToLongFunction;

/**
 * Ties an archived checkpoint to the records that it was made from. The id of the cluster does not:
 * a copy of a data directory has it too, and may upload before it is refused.
 */
public final class ResumePoints {
  private final JournalApi journal;
  private final LogStarts starts;

  public ResumePoints(JournalApi journal) {
    this.journal = journal;
    this.starts = new LogStarts(journal);
  }

  /** The first offset that a checkpoint needs of each partition that can be cut. */
  static Map<Integer, Long> needed(CollectionState collection, Manifest manifest) {
    var needed = new LinkedHashMap<Integer, Long>();
    needed.put(ShardOpener.partition(collection, manifest), manifest.offsets().data());
    needed.put(Partitions.TRANSACTION, manifest.offsets().transaction());
    ShardHomes.all(collection.getPlacements(manifest.shard().shard())).stream()
        .filter(home -> home.getSinceStamp() > manifest.stamp())
        .forEach(home -> needed.merge(home.getPartition(), home.getFromOffset(), Math::min));
    return needed;
  }

  /** Where a checkpoint of this journal continues. */
  public List<ArchivedCheckpoint.Resume> of(CollectionState collection, Manifest manifest) {
    return List.of(
        at(ShardOpener.partition(collection, manifest), manifest.offsets().data()),
        at(Partitions.TRANSACTION, manifest.offsets().transaction()),
        at(Partitions.SYSTEM, manifest.offsets().system()));
  }

  /**
   * The first timestamp at which the shard was as in a checkpoint. A graph is complete long after
   * the last write, and must serve the moments in between too.
   */
  public static long unchangedSince(Manifest manifest, List<ArchivedCheckpoint.Resume> resumes) {
    return resumes.stream()
        .filter(at -> at.getOffset() > 1)
        .mapToLong(at -> at.getStampBefore() == 0 ? manifest.stamp() : at.getStampBefore())
        .reduce(manifest.contents().compacted().stamp(), Math::max);
  }

  private ArchivedCheckpoint.Resume at(int partition, long offset) {
    return ArchivedCheckpoint.Resume.newBuilder()
        .setPartition(partition)
        .setOffset(offset)
        .setStampBefore(
            offset > starts.first(partition) ? stamp(partition, offset - 1).orElse(0) : 0)
        .build();
  }

  /**
   * Whether the journal has everything after a checkpoint, and had the same records before it.
   *
   * @param condensed as {@link CheckpointArchive#condensed}
   */
  public boolean continues(
      CollectionState collection,
      Manifest manifest,
      ArchivedCheckpoint archived,
      Map<Integer, Long> condensed) {
    IntToLongFunction first =
        partition -> Math.max(starts.first(partition), condensed.getOrDefault(partition, 0L) + 1);
    return !CheckpointArchive.isOvertaken(archived, condensed)
        && needed(collection, manifest).entrySet().stream()
            .allMatch(need -> need.getValue() >= first.applyAsLong(need.getKey()))
        && archived.getResumesList().stream()
            .allMatch(at -> fits(at, first.applyAsLong(at.getPartition()), manifest.stamp()));
  }

  private boolean fits(ArchivedCheckpoint.Resume at, long first, long applied) {
    boolean comparable = at.getStampBefore() != 0 && at.getOffset() > first;
    return (!comparable
            || stamp(at.getPartition(), at.getOffset() - 1).orElse(0) == at.getStampBefore())
        && stamp(at.getPartition(), at.getOffset()).orElse(Long.MAX_VALUE) > applied;
  }

  private OptionalLong stamp(int partition, long offset) {
    var request =
        PullRequest.newBuilder().setPartition(partition).setFromOffset(offset).setMaxRecords(1);
    return journal.pull(request.build()).getRecordsList().stream()
        .mapToLong(Record::getStamp)
        .findFirst();
  }
}
