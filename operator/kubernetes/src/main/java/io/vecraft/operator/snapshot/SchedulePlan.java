package io.vecraft.operator.snapshot;

import io.vecraft.crd.snapshot.ScheduleSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Which run of a schedule is due, and which snapshots are too many, as a pure function.
 *
 * <p>Of several runs that were missed, only the last is made up for. A run is never repeated, also
 * if the clock goes back; a last run that is further in the future than the next one was made by a
 * clock that was wrong, and does not count.
 *
 * @param due the time of the run that is to begin now; empty: none
 * @param next when another run is due; empty: none is
 * @param tooMany names of snapshots that are to be deleted
 * @param missing the time of a run whose snapshot should exist by now; empty: there is none
 */
record SchedulePlan(
    Optional<Instant> due,
    Optional<Instant> next,
    List<String> tooMany,
    Optional<Instant> missing) {

  /** How long a run may take before its snapshot is missing. */
  static final Duration PATIENCE = Duration.ofMinutes(10);

  /** The snapshot of a run. */
  enum State {
    /** It is being created. */
    PENDING,
    READY,
    /** It has a gap. It does not count, but is kept: the missing object may come back. */
    NOT_RESTORABLE,
    /** It has expired, or was deleted in the archive. */
    GONE
  }

  /**
   * A run that has begun.
   *
   * @param name of its snapshot
   * @param time for which it was due
   */
  record Run(String name, Instant time, State state) {}

  SchedulePlan {
    tooMany = List.copyOf(tooMany);
  }

  /**
   * Makes a plan.
   *
   * @param created when the schedule was created; earlier runs are not made up for
   * @param lastRun for when the last run was due; empty: there was none
   * @param runs those whose resources exist
   */
  static SchedulePlan of(
      ScheduleSpec spec,
      CronTimes times,
      Instant created,
      Optional<Instant> lastRun,
      List<Run> runs,
      Instant now) {
    List<Run> newestFirst =
        runs.stream().sorted(Comparator.comparing(Run::time).reversed()).toList();
    if (spec.suspend()) {
      return new SchedulePlan(
          Optional.empty(), Optional.empty(), tooMany(spec, newestFirst), Optional.empty());
    }
    Instant horizon = times.next(now).orElse(now);
    Optional<Instant> last = lastRun.filter(time -> !time.isAfter(horizon));
    Optional<Instant> due =
        last.isEmpty() && spec.immediate()
            ? Optional.of(created)
            : times.last(now).filter(time -> time.isAfter(last.orElse(created)));
    return new SchedulePlan(
        due,
        times.next(last.filter(time -> time.isAfter(now)).orElse(now)),
        tooMany(spec, newestFirst),
        times
            .last(now.minus(PATIENCE))
            .filter(time -> time.isAfter(created))
            .or(() -> overdueFirstRun(spec, created, now))
            .filter(time ->
                runs.stream()
                    .noneMatch(run ->
                        (run.state() == State.READY || run.state() == State.GONE)
                            && !run.time().isBefore(time))));
  }

  /** The time of an immediate run as its name has it, once its snapshot should exist. */
  private static Optional<Instant> overdueFirstRun(
      ScheduleSpec spec, Instant created, Instant now) {
    return spec.immediate() && !now.isBefore(created.plus(PATIENCE))
        ? Optional.of(created.truncatedTo(ChronoUnit.MINUTES))
        : Optional.empty();
  }

  /**
   * Those beyond the number that is kept, and those without a snapshot, unless it is the last run.
   */
  private static List<String> tooMany(ScheduleSpec spec, List<Run> newestFirst) {
    var tooMany = new ArrayList<String>();
    int ready = 0;
    for (Run run : newestFirst) {
      ready += run.state() == State.READY ? 1 : 0;
      boolean isOld = run.state() == State.READY && ready > spec.kept().orElse(Integer.MAX_VALUE);
      boolean isEmpty =
          (run.state() == State.PENDING || run.state() == State.GONE)
              && !run.equals(newestFirst.getFirst());
      if (isOld || isEmpty) {
        tooMany.add(run.name());
      }
    }
    return tooMany;
  }
}
