package io.vecraft.storage.node.life;

/** What the owner of a replica has to do after an event. None of it waits. */
public enum ReplicaAction {
  /** Admit the job that asked, or use what was offered. Without it, the offer is discarded. */
  ACCEPT,
  /** Stop the frontier, then take the replica from its replay. */
  STOP_FEEDING,
  /** Start a job that looks for a state, where {@link ReplicaState.Fetching} says. */
  FETCH,
  /** Start a job that frees the memory and, after the last lease, deletes the files. */
  REMOVE
}
