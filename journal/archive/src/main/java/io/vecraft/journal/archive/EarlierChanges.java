package io.vecraft.journal.archive;

import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.archive.format.LogName;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The writes from before the newest full backup, which has their results but not their requests.
 * They are in objects that no present moment is read with, until those become lineage.
 */
final class EarlierChanges {
  private final ClusterArchive archive;
  private final ArchivedLog log;
  private final long era;

  EarlierChanges(RecoverablePoint point) {
    this.archive = point.archive();
    this.log = point.log();
    this.era = log.era(Stamp.INFINITY);
  }

  /** Names of the objects that may have some of a partition, in the folder of the cluster. */
  List<String> objects(int partition) {
    if (era == 0 || partition == Partitions.SYSTEM) {
      return List.of();
    }
    List<LogName> names = log.objects().getOrDefault(partition, List.of());
    long end =
        names.stream()
            .filter(name -> name.lastStamp() > era)
            .mapToLong(LogName::first)
            .min()
            .orElse(Long.MAX_VALUE);
    Stream<String> ofBases =
        log.bases().stream()
            .filter(base -> base.era() < era)
            .flatMap(base ->
                Optional.ofNullable(base.parts().get(partition)).stream()
                    .flatMap(part -> part.objects().stream())
                    .map(name -> ClusterArchive.ofBase(base.id(), partition, name)));
    Stream<String> ofLog =
        names.stream()
            .filter(name -> name.lastStamp() <= era || name.first() <= end)
            .map(name -> ClusterArchive.ofLog(partition) + "/" + name);
    return Stream.concat(ofBases, ofLog).toList();
  }

  /** Those in an object; none if it is lost, which may have been the cause of the full backup. */
  List<Record> read(String object) {
    return archive.findObject(object).stream()
        .flatMap(found -> found.records().stream())
        .filter(record -> record.getStamp() <= era && isOfRequest(record))
        .toList();
  }

  /** Whether a request wrote the record, and not a full backup. */
  static boolean isOfRequest(Record record) {
    return !record.getRequestId().isEmpty()
        || record.getOperationsList().stream().anyMatch(Operation::hasTransactionOutcome);
  }

  /** Writes the lineage of objects that are about to be deleted. */
  void keepLineage(Set<String> deleted) {
    for (int partition : log.objects().keySet()) {
      for (String object : objects(partition).stream().filter(deleted::contains).toList()) {
        var lineage = new LineageWriter(archive, partition, ArchiveRetention.OFFSETS_MAX);
        for (Record record : read(object)) {
          KnownRecords.require(partition, record);
          lineage.add(
              record,
              record.getOperationsList().stream()
                  .filter(o -> OperationEffect.writesRecord(o) || o.hasTransactionOutcome())
                  .toList());
        }
        lineage.end();
      }
    }
  }
}
