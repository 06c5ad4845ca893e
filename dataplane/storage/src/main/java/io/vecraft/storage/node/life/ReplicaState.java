package io.vecraft.storage.node.life;

/** Where a replica is in its life. {@link ReplicaLife} has the transitions. */
public sealed interface ReplicaState {
  /** The node has nothing of the shard. */
  record Absent() implements ReplicaState {}

  /** A child of a split that waits for a job to write its first checkpoint. */
  record Unbuilt() implements ReplicaState {}

  /** A job looks for a state of the shard, as soon as all other jobs have ended. */
  record Fetching(Source source, boolean fromArchive, Refusal refusal) implements ReplicaState {}

  /** It is fed, and has not yet reached the frontier that it would have had. */
  record CatchingUp(Source source, Refusal refusal) implements ReplicaState {}

  /**
   * It is fed and answers reads.
   *
   * @param leaveAt when it may leave, once its children have replaced it
   */
  record Serving(long leaveAt) implements ReplicaState {}

  /** No state was found, or the attempt failed. It is made again at {@code retryAt}. */
  record Lost(Source source, Refusal refusal, long retryAt) implements ReplicaState {}

  /**
   * It answers nothing and is not fed. A job removes it, as soon as all other jobs have ended.
   *
   * @param mayReturn whether the shard may get another replica here afterwards
   */
  record Leaving(boolean keepsFiles, boolean mayReturn) implements ReplicaState {}

  /** The shard gets no replica here any more. */
  record Gone() implements ReplicaState {}

  /** Whether a replay applies records to it. */
  default boolean isFed() {
    return this instanceof CatchingUp || this instanceof Serving;
  }
}
