package io.vecraft.index.vector;

/** When a filtered walk of the graph gives up, because its caller has a cheaper way. */
@FunctionalInterface
public interface WalkLimit {
  /** The walk continues to its end. */
  WalkLimit NONE = visited -> false;

  /**
   * Called from the searching thread between steps of the walk.
   *
   * @param visited vectors that the search has compared
   */
  boolean isReached(long visited);
}
