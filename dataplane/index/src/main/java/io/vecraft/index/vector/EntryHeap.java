package io.vecraft.index.vector;

import java.util.Arrays;

/**
 * The farther entries of a {@link Frontier}: a binary heap that is ordered only when an entry is
 * removed. Scratch space of one search at a time.
 */
final class EntryHeap {
  private static final int CAPACITY_MIN = 1 << 4;

  /** A larger array, which few searches need, is not kept for the next. */
  private static final int CAPACITY_KEPT = 1 << 14;

  private long[] heap = new long[CAPACITY_MIN];
  private int size;

  /** The entries before it are a heap. */
  private int ordered;

  private long first = Long.MAX_VALUE;

  void clear() {
    size = 0;
    ordered = 0;
    first = Long.MAX_VALUE;
    if (heap.length > CAPACITY_KEPT) {
      heap = new long[CAPACITY_KEPT];
    }
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** The nearest entry, or the largest long. */
  long first() {
    return first;
  }

  /** Makes room for so many calls of {@link #addIf}. */
  void reserve(int count) {
    if (size + count > heap.length) {
      heap = Arrays.copyOf(heap, 2 * (size + count));
    }
  }

  /** Adds an entry if {@code wanted} is 1, and not if it is 0. */
  void addIf(int wanted, long entry) {
    heap[size] = entry;
    size += wanted;
    first = Math.min(first, entry & -wanted | (wanted - 1L) >>> 1);
  }

  /** Removes the nearest entry. It may drop others whose upper half is above the limit. */
  void removeFirst(int limit) {
    int bound = Math.max(limit, (int) (first >> Integer.SIZE));
    int end = size;
    size = ordered;
    for (int i = ordered; i < end; i++) {
      heap[size] = heap[i];
      size += Frontier.isAtMost(heap[i], bound);
    }
    for (; ordered < size; ordered++) {
      raise(ordered, heap[ordered]);
    }
    removeTop();
    ordered = size;
    first = size == 0 ? Long.MAX_VALUE : heap[0];
  }

  /** Moves the gap to the bottom first: that needs no comparison whose outcome is a guess. */
  private void removeTop() {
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
