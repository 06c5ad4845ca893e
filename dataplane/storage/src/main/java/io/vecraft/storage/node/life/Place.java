package io.vecraft.storage.node.life;

/** What the catalog says of a shard and this node. */
public enum Place {
  /** The node is to have a replica. */
  HERE,
  /** The same for a child of a split whose first checkpoint is not here yet. */
  UNBUILT,
  /** Its children have replaced it. */
  RETIRED,
  /** Other nodes have it. */
  ELSEWHERE,
  /** Its collection was dropped. */
  DROPPED
}
