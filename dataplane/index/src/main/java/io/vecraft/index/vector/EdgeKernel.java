package io.vecraft.index.vector;

/**
 * The inner loop of {@link EdgeWalk}. All implementations compute the same bits, so results do not
 * depend on which one a process has. Scratch space of one thread at a time.
 */
sealed interface EdgeKernel permits JavaEdgeKernel, NativeEdgeKernel {
  /**
   * The fastest one of this platform.
   *
   * @param estimates receives the results of {@link #estimate}, by slot
   */
  static EdgeKernel of(QueryTable table, float[] estimates) {
    return NativeLibrary.isUsed()
        ? new NativeEdgeKernel(table, estimates, true)
        : new JavaEdgeKernel(table, estimates);
  }

  /**
   * Computes {@code score + share * add + scale * x} for each slot of a block of {@link EdgeCodes},
   * where {@code x} is the table's sum for the slot's code.
   *
   * @param block address
   * @return a bit for each slot whose estimate is less than {@code below}
   */
  int estimate(long block, float share, float score, float below);

  /**
   * Offers neighbours of the block that was estimated last to a beam, in the order of their slots.
   *
   * @param slots a bit for each that is offered, unless it is free
   * @param marks nodes that were seen are not offered, nor those beyond its room, which were
   *     appended during the search
   */
  void offer(long block, int slots, Marks marks, Beam beam);

  /** Starts to load readable memory into the processor's cache. */
  void prefetch(long address, int bytes);
}
