package io.vecraft.journal.archive;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.ForwardingJournal;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.api.WholeJournal;
import io.vecraft.journal.archive.format.Base;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.RestorePoint;
import io.vecraft.proto.journal.StatusResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A running journal that reads the records that were removed from it from its archive.
 *
 * <p>Invariant: what a base condenses is read from the base alone, also where the journal still has
 * the records. An operation that a base leaves out may depend on another one that it leaves out,
 * also in another partition.
 *
 * <p>Safe for concurrent use.
 */
public final class ExtendedJournal extends ForwardingJournal implements WholeJournal {
  private static final long PULL_BYTES = 8 << 20;

  private final Map<Integer, Removed> removed;
  private final Optional<Base> base;

  /**
   * The beginning of a partition, which is read from the archive.
   *
   * @param last offset
   * @param lastOfJournal the last offset of the journal when it was asked
   */
  private record Removed(ArchivedPartition records, long last, long lastOfJournal) {}

  private ExtendedJournal(JournalApi journal, Map<Integer, Removed> removed, Optional<Base> base) {
    super(journal);
    this.removed = Map.copyOf(removed);
    this.base = base;
  }

  /**
   * Extends a journal.
   *
   * @param opener opens the archive
   * @return empty if the archive has nothing that the journal continues
   * @throws VecraftException {@code unavailable} when the archive does not respond
   */
  public static Optional<ExtendedJournal> of(JournalApi journal, Supplier<ClusterArchive> opener) {
    try {
      return RecoverablePoint.findIfAny(opener.get()).flatMap(point -> of(journal, point));
    } catch (StoreException e) {
      throw unavailable(e);
    }
  }

  /**
   * Extends the journal of a restored cluster by the archive of its source, as long as it begins
   * with its {@link JournalTails}.
   *
   * @param places that may have the source
   * @throws VecraftException {@code unavailable} when one of them does not respond
   */
  public static Optional<ExtendedJournal> ofRestored(
      JournalApi journal, List<Supplier<Archive>> places, RestorePoint restored) {
    try {
      return BeforeTails.find(places, restored, journal).map(found -> of(journal, found));
    } catch (StoreException e) {
      throw unavailable(e);
    }
  }

  private static ExtendedJournal of(JournalApi journal, BeforeTails before) {
    var lastOffsets = new HashMap<Integer, Long>();
    journal
        .status()
        .getPartitionsList()
        .forEach(one -> lastOffsets.put(one.getPartition(), one.getLastOffset()));
    var removed = new HashMap<Integer, Removed>();
    before
        .ranges()
        .forEach((partition, range) ->
            removed.put(
                partition,
                new Removed(
                    new ArchivedPartition(partition, before.source(), range, Stamp.INFINITY),
                    range.last(),
                    lastOffsets.getOrDefault(partition, range.last() + 1))));
    return new ExtendedJournal(journal, removed, before.base());
  }

  private static Optional<ExtendedJournal> of(JournalApi journal, RecoverablePoint point) {
    long end = point.mark().stamp();
    Map<Integer, Coverage> archived = new HashMap<>(point.log().at(end));
    var removed = new HashMap<Integer, Removed>();
    for (PartitionStatus status : journal.status().getPartitionsList()) {
      int partition = status.getPartition();
      // After a gap the newest range lacks the base, which the journal may still continue.
      Coverage coverage =
          point.log().ranges(end, partition).stream()
              .filter(
                  range -> range.base().isPresent() && range.last() >= status.getFirstOffset() - 1)
              .findFirst()
              .orElse(archived.getOrDefault(partition, Coverage.NONE));
      archived.put(partition, coverage);
      long last = Math.max(coverage.endOfBase(), status.getFirstOffset() - 1);
      // SYSTEM is never cut.
      if (partition != Partitions.SYSTEM && last >= coverage.first() && last <= coverage.last()) {
        var records = new ArchivedPartition(partition, point.archive(), coverage, end);
        removed.put(partition, new Removed(records, last, status.getLastOffset()));
      }
    }
    Optional<Base> base =
        archived.values().stream()
            .flatMap(coverage -> coverage.base().stream())
            .map(Coverage.OfBase::id)
            .findFirst()
            .flatMap(id -> point.log().bases().stream().filter(b -> b.id().equals(id)).findFirst());
    return removed.isEmpty()
        ? Optional.empty()
        : Optional.of(new ExtendedJournal(journal, removed, base));
  }

  @Override
  public JournalApi journal() {
    return this;
  }

  @Override
  public long from() {
    return base.map(Base::from).orElse(0L);
  }

  @Override
  public long leftOut(long collectionId, int shard) {
    return base.stream()
        .flatMap(b -> b.parts().values().stream())
        .mapToLong(part -> part.leftOut().getOrDefault(new Base.Shard(collectionId, shard), 0L))
        .sum();
  }

  @Override
  public PullResponse pull(PullRequest request) {
    Removed beginning = removed.get(request.getPartition());
    if (beginning == null || !isRemoved(request)) {
      return super.pull(request);
    }
    long from = Math.max(1, request.getFromOffset());
    List<Record> records = read(beginning, from, request);
    long next = from + records.size();
    return PullResponse.newBuilder()
        .addAllRecords(records)
        .setNextOffset(next)
        .setClosedStamp(records.getLast().getClosed())
        .setFirstOffset(beginning.records().firstOffset())
        .setLastOffset(beginning.lastOfJournal())
        .build();
  }

  private static List<Record> read(Removed beginning, long from, PullRequest request) {
    long left = beginning.last() - from + 1;
    long wanted = request.getMaxRecords() == 0 ? left : Math.min(left, request.getMaxRecords());
    long bytes = request.getMaxBytes() == 0 ? PULL_BYTES : request.getMaxBytes();
    try {
      return beginning.records().read(from, (int) Math.min(wanted, Integer.MAX_VALUE), bytes);
    } catch (StoreException e) {
      if (e.kind() == StoreException.Kind.MISSING) {
        throw gone(String.valueOf(e.getMessage()));
      }
      throw unavailable(e);
    } catch (VecraftException e) {
      throw e.code() == ErrorCode.DATA_DAMAGED ? gone(e.reason()) : e;
    }
  }

  /** The records cannot be read, now or later. */
  private static VecraftException gone(String why) {
    return new VecraftException(ErrorCode.SNAPSHOT_EXPIRED, why);
  }

  private static VecraftException unavailable(StoreException e) {
    return new VecraftException(
        ErrorCode.UNAVAILABLE, "the archive cannot be used now: " + e.getMessage());
  }

  @Override
  public List<PullResponse> pullAll(List<PullRequest> requests) {
    return requests.stream().anyMatch(this::isRemoved)
        ? requests.stream().map(this::pull).toList()
        : super.pullAll(requests);
  }

  private boolean isRemoved(PullRequest request) {
    Removed beginning = removed.get(request.getPartition());
    return beginning != null && request.getFromOffset() <= beginning.last();
  }

  @Override
  public StatusResponse status() {
    StatusResponse.Builder status = super.status().toBuilder();
    for (PartitionStatus.Builder partition : status.getPartitionsBuilderList()) {
      Removed beginning = removed.get(partition.getPartition());
      if (beginning != null) {
        partition.setFirstOffset(beginning.records().firstOffset());
      }
    }
    return status.build();
  }
}
