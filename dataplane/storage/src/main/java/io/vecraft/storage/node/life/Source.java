package io.vecraft.storage.node.life;

/** Where the state of a replica is looked for. The journal's archive is the last resort of all. */
public enum Source {
  /** The node's own checkpoints, then as {@link #PEERS}. */
  FILES,
  /** The last checkpoint is quarantined; the one before, then as {@link #PEERS}. */
  PREVIOUS,
  /** The checkpoints of other nodes, then the journal. */
  PEERS,
  /** All checkpoints are quarantined; the journal alone, because other replicas may be wrong. */
  JOURNAL
}
