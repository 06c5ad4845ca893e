package io.vecraft.journal.archive;

import io.vecraft.journal.archive.format.LogName;
import io.vecraft.journal.archive.format.LogObject;
import io.vecraft.proto.journal.Record;
import java.util.Optional;

/**
 * Single records as the journal wrote them: from log objects, never from bases, which lack replaced
 * operations. Keeps one object in memory. Not thread-safe.
 */
public final class OriginalRecords {
  private final ClusterArchive archive;
  private Optional<LogObject> last = Optional.empty();

  public OriginalRecords(ClusterArchive archive) {
    this.archive = archive;
  }

  /** The record at an offset; empty if it is not archived yet, or only in a base. */
  public Optional<Record> find(int partition, long offset) {
    last =
        last.filter(
                object -> object.header().getPartition() == partition && has(object.name(), offset))
            .or(() ->
                archive.log(partition, offset).stream()
                    .filter(name -> has(name, offset))
                    .findFirst()
                    .map(name -> archive.read(partition, name)));
    return last.map(object -> object.record(offset));
  }

  private static boolean has(LogName name, long offset) {
    return name.first() <= offset && offset <= name.last();
  }
}
