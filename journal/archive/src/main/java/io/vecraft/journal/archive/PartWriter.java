package io.vecraft.journal.archive;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.format.EmptyRecords;
import io.vecraft.journal.archive.format.LogName;
import io.vecraft.journal.archive.format.LogObject;
import io.vecraft.journal.archive.format.LogWriter;
import io.vecraft.proto.journal.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes the objects that a base has of a partition, and reads each again. Not thread-safe. */
final class PartWriter {
  final List<LogName> names = new ArrayList<>();
  private final ClusterArchive archive;
  private final String id;
  private final int partition;
  private final int offsetsMax;
  long next;

  private Optional<LogWriter> object = Optional.empty();
  private long first;
  private long lastStamp;
  private Optional<Record> leftOut = Optional.empty();

  /**
   * A writer that has written nothing.
   *
   * @param id of the base
   * @param first offset
   * @param offsetsMax of an object, all of whose records its readers have
   */
  PartWriter(ClusterArchive archive, String id, int partition, long first, int offsetsMax) {
    this.archive = archive;
    this.id = id;
    this.offsetsMax = offsetsMax;
    this.partition = partition;
    this.next = first;
  }

  void add(Record record) {
    if (record.getOffset() != next) {
      // It would count as an empty one.
      throw new IllegalStateException(
          "record %d of partition %d came, %d is due"
              .formatted(record.getOffset(), partition, next));
    }
    if (object.isEmpty()) {
      object = Optional.of(archive.sparseWriter(partition, next));
      first = next;
    }
    LogWriter writer = object.get();
    // The timestamp of the first record after a gap shows which collections the gap affects.
    boolean endsGap = names.isEmpty() && next == first && first > 1;
    if (EmptyRecords.isEmpty(record) && !endsGap) {
      leftOut = Optional.of(record);
    } else {
      leftOut = Optional.empty();
      writer.add(record);
    }
    next++;
    if (writer.size() >= PartitionArchiver.OBJECT_BYTES || next - first >= offsetsMax) {
      end();
    }
  }

  void end() {
    if (object.isEmpty()) {
      return;
    }
    leftOut.ifPresent(object.get()::add);
    LogWriter.Written written = object.get().finish();
    archive.write(id, partition, written);
    requireAscending(archive.read(id, partition, written.name()));
    names.add(written.name());
    object = Optional.empty();
    leftOut = Optional.empty();
  }

  private void requireAscending(LogObject object) {
    for (Record record : object.records()) {
      if (record.getStamp() <= lastStamp) {
        throw new VecraftException(
            ErrorCode.DATA_DAMAGED,
            "record %d of partition %d does not follow the one before in a condensed archive"
                .formatted(record.getOffset(), partition));
      }
      lastStamp = record.getStamp();
    }
  }
}
