package io.vecraft.journal.archive;

import io.vecraft.journal.api.ForwardingJournal;
import io.vecraft.journal.archive.format.EmptyRecords;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.GetOffsetRequest;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * An archived journal with empty records in the place of each gap and of everything before it, so
 * that offsets are dense from 1. Only for readers of collections that no gap {@linkplain
 * Gap#affects affects}. Safe for concurrent use.
 */
final class GapPaddedJournal extends ForwardingJournal {
  private static final int PULL_RECORDS_MAX = 1 << 14;

  private final Map<Integer, Gap> gaps;
  private final long end;

  GapPaddedJournal(ArchivedJournal journal, List<Gap> gaps) {
    super(journal);
    this.gaps = gaps.stream().collect(Collectors.toUnmodifiableMap(Gap::partition, gap -> gap));
    this.end = journal.end();
  }

  @Override
  public PullResponse pull(PullRequest request) {
    Gap gap = gaps.get(request.getPartition());
    long from = Math.max(1, request.getFromOffset());
    if (gap == null || from > gap.last()) {
      return super.pull(request).toBuilder().setFirstOffset(1).build();
    }
    int wanted = request.getMaxRecords() == 0 ? PULL_RECORDS_MAX : request.getMaxRecords();
    long next = Math.min(gap.last() + 1, from + Math.min(wanted, PULL_RECORDS_MAX));
    Record after =
        EmptyRecords.of(gap.last() + 1, Math.min(gap.after(), Stamp.atLeast(end, gap.partition())));
    List<Record> records =
        LongStream.range(from, next)
            .mapToObj(offset -> EmptyRecords.before(after, offset))
            .toList();
    GetOffsetRequest last = GetOffsetRequest.newBuilder().setPartition(gap.partition()).build();
    return PullResponse.newBuilder()
        .addAllRecords(records)
        .setNextOffset(next)
        .setClosedStamp(records.getLast().getClosed())
        .setFirstOffset(1)
        .setLastOffset(getOffset(last).join().getOffset())
        .build();
  }

  @Override
  public List<PullResponse> pullAll(List<PullRequest> requests) {
    return requests.stream().map(this::pull).toList();
  }

  @Override
  public StatusResponse status() {
    StatusResponse.Builder status = super.status().toBuilder();
    status.getPartitionsBuilderList().forEach(partition -> partition.setFirstOffset(1));
    return status.build();
  }
}
