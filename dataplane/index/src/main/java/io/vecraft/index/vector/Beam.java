package io.vecraft.index.vector;

import io.vecraft.index.memory.AllMemory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * The nodes with the nearest estimates of a search. Scratch space of one search at a time.
 *
 * <p>Invariants: estimates ascend, a node has one place at most, and all places before {@link
 * #next} are expanded. An expanded node is stored as -1, and so is a free place, whose estimate is
 * infinite. The native kernel changes both arrays too, eight or sixteen places at a time. Places
 * beyond the width are never returned, and have no estimate below the {@link #bound}.
 */
final class Beam {
  /** An offer takes time in proportion to the width; beyond this a walk without codes is faster. */
  static final int WIDTH_MAX = 512;

  /** Places after the last that a vector may cover. */
  private static final int PADDING = 16;

  private static final int ARRAY_BYTES = (WIDTH_MAX + PADDING) * Integer.BYTES;

  private final MemorySegment memory = AllMemory.allocate(Arena.ofAuto(), 2, ARRAY_BYTES);
  private final long keys = memory.address();
  private int width;
  private int next;

  /** Empties the beam and sets how many nodes it keeps. */
  void reset(int places) {
    width = 0;
    next = 0;
    widen(places);
  }

  /** Adds free places to a beam whose nodes are all expanded. */
  void widen(int places) {
    if (places <= width || places > WIDTH_MAX) {
      throw new IllegalArgumentException(
          "places: %d is not in %d..%d".formatted(places, width + 1, WIDTH_MAX));
    }
    assert peek() < 0;
    for (int place = width; place < places + PADDING; place++) {
      set(place, Float.POSITIVE_INFINITY, -1);
    }
    width = places;
    next = places;
  }

  int width() {
    return width;
  }

  /** The estimate that a node has to be below, infinite while there is room. */
  float bound() {
    return key(width - 1);
  }

  /** Offers a node that was not expanded; one that is present keeps its nearer estimate. */
  void offer(float estimate, int node) {
    if (!(estimate < bound())) {
      return;
    }
    int place = placeOf(node);
    if (estimate >= key(place)) {
      return;
    }
    for (; place > 0 && key(place - 1) > estimate; place--) {
      set(place, key(place - 1), node(place - 1));
    }
    set(place, estimate, node);
    next = Math.min(next, place);
  }

  /** The place of a node, else the last. */
  private int placeOf(int node) {
    int last = places() - 1;
    int place = 0;
    while (place < last && node(place) != node) {
      place++;
    }
    return place;
  }

  private int places() {
    return (width + 7) & -8;
  }

  /** The nearest node that is not expanded, or -1. */
  int peek() {
    return next < width ? node(next) : -1;
  }

  /** The estimate of the node that {@link #peek} returns. */
  float peekEstimate() {
    return key(next);
  }

  /** Marks the node that {@link #peek} returns as expanded. */
  void expand() {
    AllMemory.setInt(nodes(), 4L * next, -1);
    do {
      next++;
    } while (next < width && node(next) < 0);
  }

  /** The address of the estimates. */
  long keys() {
    return keys;
  }

  /** The address of the nodes. */
  long nodes() {
    return keys + ARRAY_BYTES;
  }

  /** Sets the first place that is not expanded, after the native kernel has added nodes. */
  void resumeAt(int place) {
    next = place;
  }

  private float key(int place) {
    return AllMemory.getFloat(keys, 4L * place);
  }

  private int node(int place) {
    return AllMemory.getInt(nodes(), 4L * place);
  }

  private void set(int place, float key, int node) {
    AllMemory.setFloat(keys, 4L * place, key);
    AllMemory.setInt(nodes(), 4L * place, node);
  }
}
