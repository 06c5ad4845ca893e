package io.vecraft.storage.shard.state;

/** The terms on which a storage node lets a graph be built in bulk. Thread-safe. */
public interface BulkTerms {
  /** With more waiting vectors than this, a graph is behind its writes. */
  int backlogMax();

  /** Whether the node has so many more bytes. */
  boolean hasRoom(long bytes);

  /** Whether the graph may wait for the end of a stream of writes. */
  default boolean mayPostpone() {
    return false;
  }

  /**
   * Whether the node takes part in a split of the collection. Its memory is then short only for a
   * while, and this graph may soon be replaced.
   */
  default boolean isDuringSplit() {
    return false;
  }

  /** Whether the graph's own shard takes part in that split, and not just another one. */
  default boolean isParentOrUnfinishedChild() {
    return false;
  }

  /** Whether that split is copying rows, or its children are catching up with the journal. */
  default boolean isSplitAdvancing() {
    return false;
  }

  /** Calls {@link GraphLinker#beginBuild} unless another graph has the turn; returns if it has. */
  boolean takeTurn(GraphLinker linker);

  /** Notes that the graph waits, and has to be asked again soon. */
  void noteWaiting();

  /**
   * Whether a build costs less than inserts. It rebuilds the whole graph, in a fifth of their time
   * for each vector, and it gains little below 30,000 vectors. A limit of the backlog below its
   * default lowers that threshold in proportion.
   */
  default boolean pays(int waiting, int linked) {
    return waiting >= 30_000 * Math.min(1, backlogMax() / 4_096.0) && 4L * waiting >= linked;
  }
}
