package io.vecraft.e2e.sim;

import io.vecraft.e2e.history.Verdict;

/**
 * A rule of order that an implementation gets wrong, put in the place of the product's own. Each
 * must make the checkers fail, in the scenario that provokes it.
 */
enum Mistake {
  /** The product's rules. */
  NONE(Scenario.MIXED),
  /** Stamps come from the leader's own hybrid logical clock; readers raise S and repeat. */
  PLAIN_HLC(Scenario.CLOCKS),
  /** A write is acknowledged before its stamp is stored at a majority. */
  STAMP_NOT_STORED(Scenario.CLOCKS),
  /** One clock is asked instead of a majority. */
  ONE_CLOCK_ASKED(Scenario.CLOCKS),
  /** A strong read uses its S, and closes partitions at it, before a majority has stored it. */
  READ_NOT_STORED(Scenario.READERS),
  /** A strong read takes the largest value that it is shown, which a majority may not have. */
  READ_NOT_AGREED(Scenario.READERS),
  /** A retry is answered from the memory of requests, its stamp not stored at a majority. */
  RETRY_NOT_STORED(Scenario.RETRIES),
  /** Proposed while the clock is being asked; acknowledged only if the stamp was ahead. */
  OVERLAP(Scenario.CLOCKS),
  /** Proposed while the clock is being asked, then stored and acknowledged all the same. */
  OVERLAP_STORED(Scenario.CLOCKS),
  /** A caller joins a clock round that has been sent. */
  ROUND_JOINED_LATE(Scenario.SHARING),
  /** A member is replaced by an empty one; everybody knows the new epoch at once. */
  MEMBER_WIPED(Scenario.MEMBERS),
  /** A newcomer copies a majority, the old group is not sealed, the others learn of it late. */
  EPOCH_LEARNT_LATE(Scenario.MEMBERS),
  /** The same, when the group grows: the newcomers alone are a majority. */
  GROWN_UNSEALED(Scenario.GROWTH),
  /** A member that crashed goes on below what it had answered. */
  RESTART_BELOW_BOUND(Scenario.CRASHES),
  /** A partition is closed in memory at a stamp that only one member of the clock group has. */
  CLOSE_NOT_STORED(Scenario.LEADERS),
  /** A leader closes in memory without asking whether it has been deposed. */
  TERM_NOT_CONFIRMED(Scenario.LEADERS),
  /** It asks members that are not committed. */
  MEMBERS_NOT_COMMITTED(Scenario.LEADERS),
  /** It closes before it has applied the entries of earlier terms. */
  CLOSED_BEFORE_READY(Scenario.LEADERS),
  /** A batch is stamped in one term and appended in another. */
  BATCH_OF_EARLIER_TERM(Scenario.LEADERS),
  /** A batch keeps a stamp that has been closed since the clock was asked. */
  BATCH_BELOW_CLOSE(Scenario.LEADERS),
  /** A close does not wait for the batches in flight. */
  BATCH_NOT_AWAITED(Scenario.LEADERS),
  /** A batch with an unknown outcome counts as ended. */
  BATCH_IN_DOUBT_IGNORED(Scenario.LEADERS),
  /** A shard goes to another partition while the one before still takes writes of it. */
  MOVE_NOT_SEALED(Scenario.MOVES),
  /** A shard's new partition is not told of the requests that the one before remembers. */
  MOVE_FORGETS_REQUESTS(Scenario.MOVES),
  /** A child is made from a state of its parent from before the split. */
  SPLIT_FROM_OLD_STATE(Scenario.SPLITS),
  /** A child replays the time before its split without the records of its sibling. */
  SPLIT_WITHOUT_SIBLINGS(Scenario.SPLITS),
  /** A child is detached while its former head still takes its writes. */
  DETACH_NOT_SEALED(Scenario.DETACHES),
  /** The requests of a child are handed over with the keys of its former head. */
  DETACH_KEEPS_KEYS(Scenario.DETACHES),
  /** A write that was routed before a detachment passes for the duplicate of one after it. */
  DUPLICATE_OF_LATER_EPOCH(Scenario.DETACHES),
  /** A retired parent answers for the time after a child has left its partition. */
  PARENT_OUTLIVES_DETACHMENT(Scenario.DETACHES),
  /** A detached child replays the partition of its root. */
  CHILD_FOLLOWS_ROOT(Scenario.DETACHES),
  /** The state that a repair has fetched is used although the replica has left meanwhile. */
  LATE_FETCH_ACCEPTED(Scenario.REPLICAS),
  /** A repair that has failed is not made again. */
  FAILED_FETCH_NOT_REPEATED(Scenario.REPLICAS),
  /** A replica that nothing feeds outlives its collection. */
  ONLY_A_REPLAY_DROPS(Scenario.REPLICAS),
  /** A replica that leaves answers with the frontier of a replay that no longer feeds it. */
  FRONTIER_WITHOUT_FEED(Scenario.REPLICAS),
  /** A job that fails does not report its end. */
  FAILED_JOB_NOT_REPORTED(Scenario.REPLICAS),
  /** A repaired replica answers before it has what it had reported. */
  SERVES_BEFORE_CAUGHT_UP(Scenario.REPLICAS),
  /** A repair or a removal begins while other jobs of the replica run. */
  JOBS_NOT_AWAITED(Scenario.REPLICAS),
  /** A client builds on a record that it saw before its acknowledgement, without a token. */
  NO_TOKEN(Scenario.SESSIONS);

  private final Scenario scenario;

  Mistake(Scenario scenario) {
    this.scenario = scenario;
  }

  /** Whether the checker that it is about has found it. */
  boolean foundIn(SimResult result) {
    return switch (this) {
      // Breaks the order of a session, which only the stamps tell of.
      case NO_TOKEN -> result.stamps() instanceof Verdict.Wrong;
      case FAILED_FETCH_NOT_REPEATED, FAILED_JOB_NOT_REPORTED, ONLY_A_REPLAY_DROPS ->
          result.serial() instanceof Verdict.Undecided;
      default -> result.serial() instanceof Verdict.Wrong;
    };
  }

  /**
   * Whether a request comes into the logs twice or to no replica or below a closed stamp, replicas
   * differ, or a replica lacks the outcome of a write or is used after it was freed.
   */
  boolean breaksInvariant() {
    return scenario == Scenario.MOVES
        || scenario == Scenario.SPLITS
        || scenario == Scenario.DETACHES
        || scenario == Scenario.LEADERS
        || this == LATE_FETCH_ACCEPTED
        || this == FRONTIER_WITHOUT_FEED
        || this == SERVES_BEFORE_CAUGHT_UP
        || this == JOBS_NOT_AWAITED;
  }

  /** Where it shows soonest. */
  Scenario scenario() {
    return scenario;
  }
}
