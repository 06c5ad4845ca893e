package io.vecraft.journal.archive;

import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.archive.format.Mark;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PendingErasure;
import io.vecraft.proto.journal.RaiseFeatureLevel;
import io.vecraft.proto.journal.Record;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The erasures in archived records of SYSTEM, pending and finished. Not thread-safe. */
public final class ArchivedErasures {

  private final Map<String, PendingErasure> begun = new LinkedHashMap<>();
  private final Map<String, Long> cleaning = new HashMap<>();
  private final Set<String> finished = new HashSet<>();
  private Optional<String> damage = Optional.empty();

  ArchivedErasures() {}

  /** Those in any object of a database, also after a gap and in other incarnations. */
  public static ArchivedErasures of(ClusterArchive archive) {
    var erasures = new ArchivedErasures();
    var objects = new DatabaseObjects(archive);
    for (String name : objects.withRecords(partition -> partition == Partitions.SYSTEM)) {
      try {
        objects.read(name).ifPresent(object -> object.records().forEach(erasures::add));
      } catch (VecraftException e) {
        erasures.damage = Optional.of(e.reason());
      }
    }
    return erasures;
  }

  /** Whether erasures may follow a point: after a gap in SYSTEM, or in a later incarnation. */
  static boolean mayFollow(RecoverablePoint point) {
    ClusterArchive archive = point.archive();
    return point.isBeforeSystemGap()
        || archive.incarnations().stream()
            .anyMatch(one -> one.incarnation() > archive.incarnation());
  }

  /** Says so if the moments up to a point may be restored without a later erasure. */
  public static Optional<String> lost(RecoverablePoint point) {
    var causes = new ArrayList<String>();
    point.archive().incarnations().stream()
        .filter(part -> part.incarnation() >= point.archive().incarnation())
        .forEach(part -> missing(part).ifPresent(causes::add));
    if (mayFollow(point)) {
      of(point.archive()).damage().ifPresent(causes::add);
    } else if (endsBeforeErasure(point)) {
      causes.add("an erasure follows the last complete moment of the archive");
    }
    return causes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "erased records may be back, because %s. Repeat the erasures that began after %s"
                .formatted(String.join(", and ", causes), point.instant()));
  }

  /** Says so if an incarnation lacks records of SYSTEM: in its base, its log or at its end. */
  private static Optional<String> missing(ClusterArchive part) {
    try {
      // The mark is read first, because the archive may be growing.
      long marked = part.newestMark().map(ArchivedErasures::lastOffset).orElse(0L);
      Coverage newest = newest(ArchivedLog.list(part, List.of(Partitions.SYSTEM)));
      List<String> ofBase =
          newest.base().stream()
              .flatMap(base ->
                  base.part().objects().stream()
                      .map(name -> ClusterArchive.ofBase(base.id(), Partitions.SYSTEM, name)))
              .toList();
      return newest.first() == 1
              && newest.last() >= marked
              && part.objectsOfBases().containsAll(ofBase)
          ? Optional.empty()
          : Optional.of("part %d of the archive has a gap in SYSTEM".formatted(part.incarnation()));
    } catch (VecraftException e) {
      return Optional.of(e.reason());
    }
  }

  /** SYSTEM continues after a point if the newest objects of another partition are missing. */
  private static boolean endsBeforeErasure(RecoverablePoint point) {
    return newest(point.log()).last() > lastOffset(point.mark())
        && of(point.archive()).begun.values().stream()
            .anyMatch(one -> one.getStamp() > point.mark().stamp());
  }

  private static Coverage newest(ArchivedLog log) {
    return log.ranges(Stamp.INFINITY, Partitions.SYSTEM).getLast();
  }

  private static long lastOffset(Mark mark) {
    return mark.lastOffsets().getOrDefault(Partitions.SYSTEM, 0L);
  }

  /** Names one of the objects that could not be read, and may have further erasures. */
  public Optional<String> damage() {
    return damage;
  }

  /** Takes records in any order, also twice. */
  void add(Record record) {
    for (Operation operation : record.getOperationsList()) {
      if (operation.hasErase()) {
        begun.put(
            operation.getErase().getId(), Erasures.begun(operation.getErase(), record.getStamp()));
      } else if (operation.getReportErasure().getBeginsCleaning()) {
        cleaning.merge(operation.getReportErasure().getId(), record.getStamp(), Math::min);
      } else if (operation.hasFinishErasure()) {
        finished.add(operation.getFinishErasure().getId());
      }
    }
  }

  public Optional<PendingErasure> find(String id) {
    return Optional.ofNullable(begun.get(id))
        .map(one -> one.toBuilder().setCleaningStamp(cleaning.getOrDefault(id, 0L)).build());
  }

  Erasures all() {
    return Erasures.of(begun.values());
  }

  public boolean isFinished(String id) {
    return finished.contains(id);
  }

  /** The operations with which the database of an earlier moment repeats the later erasures. */
  List<Operation> after(long moment, Catalog then) {
    var operations = new ArrayList<Operation>();
    begun.values().stream()
        .filter(one -> one.getStamp() > moment)
        .sorted(Comparator.comparingLong(PendingErasure::getStamp))
        .map(PendingErasure::getErase)
        // The ids of later collections are given again.
        .filter(erase ->
            erase.getCollectionId() < then.nextId()
                && then.erasures().find(erase.getId()).isEmpty())
        .forEach(erase ->
            operations.add(
                Operation.newBuilder()
                    .setErase(erase.toBuilder().setUpTo(Math.min(moment, erase.getUpTo())))
                    .build()));
    if (!operations.isEmpty()) {
      operations.addFirst(
          Operation.newBuilder()
              .setRaiseFeatureLevel(
                  RaiseFeatureLevel.newBuilder().setLevel(FeatureLevels.DOCUMENTS))
              .build());
    }
    return operations;
  }
}
