package io.vecraft.storage.node.life;

import java.util.function.Predicate;

/** The maintenance that may be asked for, and the states in which it may begin. */
public enum JobKind {
  CHECKPOINT(ReplicaState::isFed),
  SCRUB(ReplicaState::isFed),
  LAYOUT(ReplicaState::isFed),
  COMPACTION(ReplicaState.Serving.class::isInstance),
  /** Files with erased contents are removed. */
  ERASURE(ReplicaState.Serving.class::isInstance),

  /** Another node reads the checkpoint. */
  LOAN(ReplicaState.Serving.class::isInstance),
  /** Children are made from this replica. */
  SPLIT(ReplicaState.Serving.class::isInstance),
  /** The first checkpoint of this child is written. */
  BUILD(ReplicaState.Unbuilt.class::isInstance);

  @SuppressWarnings("ImmutableEnumChecker")
  private final Predicate<ReplicaState> allowed;

  JobKind(Predicate<ReplicaState> allowed) {
    this.allowed = allowed;
  }

  public boolean mayBegin(ReplicaState state) {
    return allowed.test(state);
  }
}
