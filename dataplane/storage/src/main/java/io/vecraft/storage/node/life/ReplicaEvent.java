package io.vecraft.storage.node.life;

import java.util.Optional;

/** What happens to a replica. An event with an epoch has no effect once that epoch is over. */
public sealed interface ReplicaEvent {
  /**
   * Time has passed, or the catalog has changed.
   *
   * @param isPinned whether a scroll or a backup still reads the replica
   */
  record Tick(Place place, boolean isPinned) implements ReplicaEvent {}

  /** The start of the node, or the creation of the collection, offers a first state. */
  record Opened(Optional<Refusal> problem) implements ReplicaEvent {}

  /** Its replay has reached the drop of the collection, or the detachment of a descendant. */
  record DropReplayed() implements ReplicaEvent {}

  /**
   * The state is damaged, differs from the other replicas, or was left behind by the journal.
   *
   * @param remedy where another state is to come from
   */
  record Broken(int epoch, Source remedy, String why) implements ReplicaEvent {
    /** A stored block is damaged. */
    public static Broken damaged(int epoch, String why) {
      return new Broken(epoch, Source.PREVIOUS, why);
    }
  }

  /** The state has reached the frontier that the replica would have had. */
  record CaughtUp(int epoch) implements ReplicaEvent {}

  /** A job wants to begin. */
  record Asked(JobKind kind) implements ReplicaEvent {}

  /** A job offers a compacted state, or another replay, in the place of the present one. */
  record Offered(int epoch) implements ReplicaEvent {}

  /** A job that was asked for has ended, in whatever way. */
  record Ended() implements ReplicaEvent {}

  /** The job of {@link ReplicaAction#FETCH} has ended, and offers a state. */
  record Fetched(int epoch) implements ReplicaEvent {}

  /**
   * That job has ended without a state.
   *
   * @param problem what it found out; empty if it failed
   */
  record NotFetched(int epoch, Optional<Refusal> problem) implements ReplicaEvent {}

  /** The job of {@link ReplicaAction#REMOVE} has ended. */
  record Removed() implements ReplicaEvent {}

  /** The node closes. */
  record Stop() implements ReplicaEvent {}
}
