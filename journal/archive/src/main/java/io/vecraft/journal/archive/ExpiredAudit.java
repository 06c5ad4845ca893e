package io.vecraft.journal.archive;

import io.vecraft.journal.archive.format.Base;
import io.vecraft.journal.archive.format.EmptyRecords;
import io.vecraft.journal.archive.format.RecordSum;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Record;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of the AUDIT partition in a base: empty records in the place of events that have
 * expired. No event is ever replaced by a later one, so all others stay in the objects of the log
 * and are never copied.
 */
final class ExpiredAudit {
  private ExpiredAudit() {}

  /**
   * Writes the part.
   *
   * @param id of the base
   * @param last an empty record with the offset and the timestamp of the last expired one
   * @param total the sum of the records up to that one, which the log continues
   */
  static Base.Part write(
      ClusterArchive archive, String id, Record last, RecordSum total, int offsetsMax) {
    var writer = new PartWriter(archive, id, Partitions.AUDIT, 1, offsetsMax);
    while (writer.next <= last.getOffset()) {
      writer.add(EmptyRecords.before(last, writer.next));
    }
    writer.end();
    return new Base.Part(1, last.getOffset(), total, writer.names, Map.of(), List.of());
  }

  /** Writes the part of the newest base again, for a full backup; empty if no base has one. */
  static Optional<Base.Part> carryOver(ClusterArchive archive, String id, int offsetsMax) {
    return archive.bases().stream()
        .flatMap(base -> Stream.ofNullable(base.parts().get(Partitions.AUDIT)))
        .findFirst()
        .map(part -> {
          Record last = EmptyRecords.of(part.last(), part.objects().getLast().lastStamp());
          return write(archive, id, last, part.total(), offsetsMax);
        });
  }
}
