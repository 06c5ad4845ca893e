package io.vecraft.program.recovery;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.ArchivedJournal;
import io.vecraft.journal.archive.Claims;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.journal.archive.Fork;
import io.vecraft.journal.archive.RecoverablePoint;
import io.vecraft.journal.archive.RestorableMoments;
import io.vecraft.journal.archive.RestorableMoments.Range;
import io.vecraft.journal.archive.format.Claim;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What an archive has of a database, found without reading its data.
 *
 * @param name as {@code --cluster} takes it
 * @param holder empty if only an earlier release has written it
 * @param collections at the newest archived moment
 * @param problems why the newest moment cannot be restored
 */
public record DatabaseSummary(
    String name,
    Optional<Claim> holder,
    List<Range> restorable,
    List<String> collections,
    int snapshots,
    List<String> problems) {
  static final Comparator<DatabaseSummary> BY_NEWEST_MOMENT =
      Comparator.comparingLong(d -> d.restorable.isEmpty() ? 0 : d.restorable.getLast().to());

  /** Damage of one database must not hide the others, so it becomes one of its problems. */
  static DatabaseSummary of(String name, ClusterArchive archive) {
    Optional<Claim> holder = Optional.empty();
    List<Range> ranges = List.of();
    List<String> collections = List.of();
    var problems = new ArrayList<String>();
    try {
      Claims claims = Claims.list(archive);
      holder = claims.holder();
      claims.fork().map(Fork::describe).ifPresent(problems::add);
    } catch (VecraftException e) {
      problems.add(e.reason());
    }
    try {
      RecoverablePoint point = RecoverablePoint.findForPast(archive);
      RestorableMoments moments = RestorableMoments.of(point);
      ranges = moments.ranges();
      moments.problem().ifPresent(problems::add);
      collections = collections(point);
    } catch (VecraftException e) {
      problems.add(e.reason());
    }
    return new DatabaseSummary(
        name, holder, ranges, collections, archive.snapshotNames().size(), List.copyOf(problems));
  }

  private static List<String> collections(RecoverablePoint point) {
    try {
      return ArchivedJournal.at(point, point.mark().stamp()).catalog().collections().stream()
          .map(collection -> collection.getDefinition().getName())
          .toList();
    } catch (VecraftException e) {
      // Nothing has been created yet.
      if (e.code() == ErrorCode.SNAPSHOT_EXPIRED) {
        return List.of();
      }
      throw e;
    }
  }

  /** Several lines for people. */
  public String text() {
    var lines = new ArrayList<String>();
    lines.add("Database " + name + (name.contains("/") ? " (before a loss)" : ""));
    lines.add("  Origin:      " + holder.map(Claim::origin).orElse("not recorded"));
    holder.ifPresent(claim -> lines.add("  Written by:  " + claim.writer()));
    if (restorable.isEmpty()) {
      lines.add("  Restorable:  nothing");
    }
    for (Range range : restorable) {
      lines.add("  Restorable:  " + range);
    }
    lines.add(
        "  Collections: " + (collections.isEmpty() ? "none" : String.join(", ", collections)));
    lines.add("  Snapshots:   " + snapshots);
    problems.forEach(problem -> lines.add("  Problem:     " + problem));
    return String.join("\n", lines);
  }
}
