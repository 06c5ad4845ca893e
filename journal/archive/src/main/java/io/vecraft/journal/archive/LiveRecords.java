package io.vecraft.journal.archive;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import java.util.ArrayList;
import java.util.List;

/** Reads committed records of a running journal. */
final class LiveRecords {
  private static final int PULL_BYTES = 1 << 20;

  private LiveRecords() {}

  /**
   * At least one record from an offset on.
   *
   * @throws VecraftException if the journal does not have it, yet or any more
   */
  static List<Record> read(JournalApi journal, int partition, long from, long recordsMax) {
    List<Record> records = pull(journal, partition, from, recordsMax).getRecordsList();
    if (records.isEmpty()) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE,
          "record %d of partition %d cannot be read yet".formatted(from, partition));
    }
    return records;
  }

  /** All records of SYSTEM, which is never cut. */
  static List<Record> system(JournalApi journal) {
    var records = new ArrayList<Record>();
    PullResponse batch;
    do {
      batch = pull(journal, Partitions.SYSTEM, records.size() + 1L, Integer.MAX_VALUE);
      records.addAll(batch.getRecordsList());
    } while (records.size() < batch.getLastOffset());
    return records;
  }

  /** What the first records of SYSTEM add up to. */
  static Catalog catalog(Partitions made, List<Record> system) {
    Catalog catalog = Catalog.empty(made);
    for (Record record : system) {
      catalog = catalog.apply(record);
    }
    return catalog;
  }

  private static PullResponse pull(JournalApi journal, int partition, long from, long records) {
    return journal.pull(
        PullRequest.newBuilder()
            .setPartition(partition)
            .setFromOffset(from)
            .setMaxRecords((int) Math.min(Integer.MAX_VALUE, records))
            .setMaxBytes(PULL_BYTES)
            .build());
  }
}
