package io.vecraft.index.vector;

import java.util.Arrays;

/**
 * The nodes that a {@link ReachWalk} has met and not expanded: a binary heap of entries of {@link
 * Scores}, which may hold a node several times. Scratch space of one search at a time.
 */
final class Frontier {
  private static final int CAPACITY_MIN = 1 << 10;

  /** A larger array, which few searches need, is not kept for the next. */
  private static final int CAPACITY_KEPT = 1 << 14;

  private long[] heap = new long[CAPACITY_MIN];
  private int size;

  void clear() {
    size = 0;
    if (heap.length > CAPACITY_KEPT) {
      heap = new long[CAPACITY_KEPT];
    }
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** The nearest entry, of a frontier that is not empty. */
  long first() {
    return heap[0];
  }

  void add(float score, int node) {
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, 2 * size);
    }
    raise(size++, Scores.pack(score, node, 0));
  }

  /** Moves the gap to the bottom first: that needs no comparison whose outcome is a guess. */
  void removeFirst() {
    long[] all = heap;
    int end = --size;
    int place = 0;
    for (int child = 1; child < end; child = 2 * place + 1) {
      long left = all[child];
      long nearer = Math.min(left, all[child + 1]);
      long differing = left ^ nearer;
      all[place] = nearer;
      place = child + (int) ((differing | -differing) >>> (Long.SIZE - 1));
    }
    if (place < end) {
      raise(place, all[end]);
    }
  }

  private void raise(int from, long entry) {
    long[] all = heap;
    int place = from;
    while (place > 0 && all[(place - 1) >> 1] > entry) {
      all[place] = all[(place - 1) >> 1];
      place = (place - 1) >> 1;
    }
    all[place] = entry;
  }
}
