package io.vecraft.storage.node.life;

import static io.vecraft.storage.node.life.ReplicaAction.ACCEPT;
import static io.vecraft.storage.node.life.ReplicaAction.FETCH;
import static io.vecraft.storage.node.life.ReplicaAction.REMOVE;
import static io.vecraft.storage.node.life.ReplicaAction.STOP_FEEDING;

import io.vecraft.storage.node.life.ReplicaState.Absent;
import io.vecraft.storage.node.life.ReplicaState.CatchingUp;
import io.vecraft.storage.node.life.ReplicaState.Fetching;
import io.vecraft.storage.node.life.ReplicaState.Gone;
import io.vecraft.storage.node.life.ReplicaState.Leaving;
import io.vecraft.storage.node.life.ReplicaState.Lost;
import io.vecraft.storage.node.life.ReplicaState.Serving;
import io.vecraft.storage.node.life.ReplicaState.Unbuilt;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * The life of a shard's replica on one node: a pure function from an event to the next life and the
 * actions that lead there. Times are milliseconds of a clock that never goes back.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A fetch or a removal runs alone, so no other job ever loses its memory or its files.
 *   <li>Every state without a feed has a job that will end, a time to try again, or nothing to do.
 *   <li>Nothing that a job of an earlier epoch offers is accepted.
 * </ul>
 *
 * @param epoch rises whenever the work in progress becomes useless, which cancels its jobs
 * @param jobs how many have begun and not ended
 * @param archiveAt the archive is not tried before this time
 */
public record ReplicaLife(ReplicaState state, int epoch, int jobs, long archiveAt) {
  public static final ReplicaLife ABSENT = new ReplicaLife(new Absent(), 0, 0, Long.MIN_VALUE);

  private static final long AFTER_FAILURE = 1_000;
  private static final long AFTER_NOTHING_FOUND = 5_000;
  private static final long AFTER_UNOPENABLE = 60_000;

  /** Every attempt lists the archive. */
  private static final long BETWEEN_ARCHIVE_ATTEMPTS = 30_000;

  /** A replica that is lost again so soon has mostly met damage in the archive. */
  private static final long AFTER_ARCHIVE = 600_000;

  /** A read that was planned before a split was finished ends with the parent. */
  private static final long RETIRED_STAYS = 5_000;

  private static final Serving SERVING = new Serving(Long.MAX_VALUE);
  private static final Refusal JOINS = new Refusal(Refusal.Kind.REBUILT, "it joins this node");
  private static final Refusal GONE = new Refusal(Refusal.Kind.GONE, "it has gone");

  /** The life after an event, and what has to be done for it. */
  public record Step(ReplicaLife life, Set<ReplicaAction> actions) {}

  /** Why reads are refused; empty while they are answered. */
  public Optional<Refusal> refusal() {
    return switch (state) {
      case Serving _ -> Optional.empty();
      case Fetching fetching -> Optional.of(fetching.refusal());
      case CatchingUp catchingUp -> Optional.of(catchingUp.refusal());
      case Lost lost -> Optional.of(lost.refusal());
      case Absent _, Unbuilt _, Leaving _, Gone _ -> Optional.of(GONE);
    };
  }

  public Step on(ReplicaEvent event, long now) {
    Set<ReplicaAction> actions = EnumSet.noneOf(ReplicaAction.class);
    boolean accepted = accepts(event);
    ReplicaLife next = after(event, accepted, now);
    if (accepted) {
      actions.add(ACCEPT);
    }
    if (state.isFed() && !next.state.isFed()) {
      actions.add(STOP_FEEDING);
    }
    if (next.jobs == 0 && (next.state instanceof Fetching || next.state instanceof Leaving)) {
      actions.add(next.state instanceof Fetching ? FETCH : REMOVE);
      next = next.withJobs(1);
    }
    assert next.jobs >= 0 : "more jobs have ended than begun: " + event + " in " + this;
    return new Step(next, actions);
  }

  private boolean accepts(ReplicaEvent event) {
    return switch (event) {
      case ReplicaEvent.Opened _ -> state instanceof Absent;
      case ReplicaEvent.Asked(JobKind kind) -> kind.mayBegin(state);
      case ReplicaEvent.Offered(int of) -> of == epoch && state.isFed();
      case ReplicaEvent.Fetched(int of) -> of == epoch;
      default -> false;
    };
  }

  private ReplicaLife after(ReplicaEvent event, boolean accepted, long now) {
    return switch (event) {
      case ReplicaEvent.Tick tick -> ticked(tick, now);
      case ReplicaEvent.Opened opened -> accepted ? become(opened(opened.problem(), now)) : this;
      case ReplicaEvent.DropReplayed _ -> leave(Place.DROPPED);
      case ReplicaEvent.Broken broken ->
          broken.epoch() == epoch && state.isFed() ? broken(broken) : this;
      case ReplicaEvent.CaughtUp(int of) ->
          of == epoch && state instanceof CatchingUp ? become(SERVING) : this;
      case ReplicaEvent.Asked _ -> accepted ? withJobs(jobs + 1) : this;
      case ReplicaEvent.Offered _ -> this;
      case ReplicaEvent.Ended _ -> withJobs(jobs - 1);
      case ReplicaEvent.Fetched _ -> (accepted ? fetched(now) : this).withJobs(jobs - 1);
      case ReplicaEvent.NotFetched(int of, Optional<Refusal> problem) ->
          (of == epoch ? notFetched(problem, now) : this).withJobs(jobs - 1);
      case ReplicaEvent.Removed _ ->
          become(((Leaving) state).mayReturn() ? new Absent() : new Gone()).withJobs(jobs - 1);
      case ReplicaEvent.Stop _ -> leave(/* keepsFiles= */ true, /* mayReturn= */ false);
    };
  }

  private ReplicaLife ticked(ReplicaEvent.Tick tick, long now) {
    Place place = tick.place();
    if (state instanceof Serving serving) {
      return served(serving, tick, now);
    }
    if (place != Place.HERE && place != Place.UNBUILT) {
      return leave(place);
    }
    return switch (state) {
      case Absent _, Unbuilt _ ->
          place == Place.UNBUILT
              ? become(new Unbuilt())
              : inNextEpoch(new Fetching(Source.FILES, /* fromArchive= */ false, JOINS));
      // The first checkpoint of the child was damaged, so it is built again.
      case Lost _ when place == Place.UNBUILT -> become(new Unbuilt());
      case Lost lost when now >= lost.retryAt() ->
          become(new Fetching(lost.source(), /* fromArchive= */ false, lost.refusal()));
      default -> this;
    };
  }

  private ReplicaLife served(Serving serving, ReplicaEvent.Tick tick, long now) {
    return switch (tick.place()) {
      // Until its replay has reached the drop, an earlier transaction may need its versions.
      case HERE, UNBUILT, DROPPED -> this;
      case ELSEWHERE -> leave(Place.ELSEWHERE);
      case RETIRED ->
          now >= serving.leaveAt() && !tick.isPinned()
              ? leave(Place.RETIRED)
              : become(new Serving(Math.min(serving.leaveAt(), now + RETIRED_STAYS)));
    };
  }

  private static ReplicaState opened(Optional<Refusal> problem, long now) {
    if (problem.isEmpty()) {
      return SERVING;
    }
    return problem.get().kind() == Refusal.Kind.UNOPENABLE
        ? new Lost(Source.FILES, problem.get(), now + AFTER_UNOPENABLE)
        : new Lost(Source.PEERS, problem.get(), now);
  }

  private ReplicaLife broken(ReplicaEvent.Broken broken) {
    // Until a replica that differed has been rebuilt, no checkpoint of its shard is trusted.
    boolean distrusts = state instanceof CatchingUp up && up.source() == Source.JOURNAL;
    Source source = distrusts ? Source.JOURNAL : broken.remedy();
    var refusal = new Refusal(Refusal.Kind.REBUILT, broken.why());
    return inNextEpoch(new Fetching(source, /* fromArchive= */ false, refusal));
  }

  private ReplicaLife fetched(long now) {
    var fetching = (Fetching) state;
    var refusal = new Refusal(Refusal.Kind.REBUILT, fetching.refusal().why());
    long again = fetching.fromArchive() ? now + AFTER_ARCHIVE : archiveAt;
    return new ReplicaLife(new CatchingUp(fetching.source(), refusal), epoch, jobs, again);
  }

  private ReplicaLife notFetched(Optional<Refusal> problem, long now) {
    var fetching = (Fetching) state;
    if (problem.isEmpty()) {
      long pause = fetching.fromArchive() ? AFTER_NOTHING_FOUND : AFTER_FAILURE;
      return become(new Lost(fetching.source(), fetching.refusal(), now + pause));
    }
    if (problem.get().kind() == Refusal.Kind.UNOPENABLE) {
      return become(opened(problem, now));
    }
    Source source = fetching.source() == Source.JOURNAL ? Source.JOURNAL : Source.PEERS;
    if (now < archiveAt) {
      return become(new Lost(source, problem.get(), now + AFTER_NOTHING_FOUND));
    }
    var fromArchive = new Fetching(source, /* fromArchive= */ true, problem.get());
    return new ReplicaLife(fromArchive, epoch, jobs, now + BETWEEN_ARCHIVE_ATTEMPTS);
  }

  private ReplicaLife leave(Place place) {
    return leave(/* keepsFiles= */ false, /* mayReturn= */ place != Place.DROPPED);
  }

  /** A drop, a move and the close of the node all end a replica here. */
  private ReplicaLife leave(boolean keepsFiles, boolean mayReturn) {
    return switch (state) {
      case Absent _ -> mayReturn ? this : become(new Gone());
      case Gone _ -> this;
      case Leaving leaving ->
          become(new Leaving(leaving.keepsFiles(), leaving.mayReturn() && mayReturn));
      default -> inNextEpoch(new Leaving(keepsFiles, mayReturn));
    };
  }

  private ReplicaLife become(ReplicaState next) {
    return new ReplicaLife(next, epoch, jobs, archiveAt);
  }

  private ReplicaLife inNextEpoch(ReplicaState next) {
    return new ReplicaLife(next, epoch + 1, jobs, archiveAt);
  }

  private ReplicaLife withJobs(int count) {
    return new ReplicaLife(state, epoch, count, archiveAt);
  }
}
