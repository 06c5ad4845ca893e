package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/**
 * The nodes that a {@link ReachWalk} has met and not expanded, as entries of {@link Scores}. It may
 * hold a node several times. Scratch space of one search at a time.
 *
 * <p>New entries are in an unsorted list. For some hundred of them, a pass with SIMD is faster than
 * a heap, whose branches the processor cannot predict, and it removes all entries of a node at
 * once. A full list moves its farther entries to a heap, which most walks never need to order.
 */
final class Frontier {
  /** Places of the list; as in {@code frontier.c}. */
  static final int PLACES = 384;

  /** The upper half of a free place, which no score has. */
  private static final int FREE = Integer.MAX_VALUE;

  /** Of a full list, so many entries are looked at to find its nearest third. */
  private static final int SAMPLES = 9;

  private final boolean isNative = NativeLibrary.isUsed();
  private final EntryHeap heap = new EntryHeap();

  /** The upper halves of the entries, then the lower ones. Places from the size on are free. */
  private final int[] list = new int[2 * PLACES];

  private int size = PLACES;

  /** The nearest entry of the list; its upper half is {@link #FREE} if there is none. */
  private long nearest;

  /** The upper half beyond which entries may be dropped. */
  private int limit;

  /** A constant, so that the compiler makes a direct call of it. */
  private static final class Function {
    static final MethodHandle REMOVE =
        NativeLibrary.link(
            "vecraft_remove", FunctionDescriptor.of(JAVA_LONG, ADDRESS, JAVA_INT, JAVA_INT));
  }

  Frontier() {
    clear();
  }

  void clear() {
    heap.clear();
    limit = FREE - 1;
    Arrays.fill(list, 0, size, FREE);
    size = 0;
    nearest = Long.MAX_VALUE;
  }

  boolean isEmpty() {
    return upper(nearest) == FREE && heap.isEmpty();
  }

  /** The nearest entry, of a frontier that is not empty. */
  long first() {
    return Math.min(nearest, heap.first());
  }

  /** Whether its nearest entry has at most that score. */
  boolean hasWithin(float score) {
    return !isEmpty() && Scores.score(first()) <= score;
  }

  /** Allows it to drop entries beyond a score, until it is cleared. */
  void limit(float score) {
    limit = upper(Scores.pack(score, 0, 0));
  }

  void add(float score, int node) {
    makeRoom(1);
    long entry = Scores.pack(score, node, 0);
    list[size] = upper(entry);
    list[PLACES + size++] = (int) entry;
    nearest = Math.min(nearest, entry);
  }

  /**
   * Adds the neighbours in a block of {@link EdgeCodes} that were not seen.
   *
   * @param slots a bit for each that is added, unless it is free
   * @param estimates by slot
   */
  void addUnseen(long block, int slots, float[] estimates, Marks marks) {
    makeRoom(EdgeCodes.SLOTS);
    int end = size;
    long least = nearest;
    for (int left = slots; left != 0; left &= left - 1) {
      int slot = Integer.numberOfTrailingZeros(left);
      int node = EdgeCodes.neighbourIn(block, slot);
      // Without a branch: one that was seen is written as a free place.
      int unseen = marks.unseen(node);
      long entry = Scores.pack(estimates[slot], node, 0) & -unseen | (unseen - 1L) >>> 1;
      list[end] = upper(entry);
      list[PLACES + end] = (int) entry;
      end += unseen;
      least = Math.min(least, entry);
    }
    size = end;
    nearest = least;
  }

  private void makeRoom(int places) {
    if (size + places > PLACES) {
      int[] sample = new int[SAMPLES];
      Arrays.setAll(sample, i -> list[i * size / SAMPLES]);
      Arrays.sort(sample);
      keepUpTo(Math.min(limit, sample[SAMPLES / 3]));
      if (size > PLACES * 3 / 4) {
        keepUpTo(Integer.MIN_VALUE);
      }
    }
  }

  /** Moves the entries whose upper half is above a bound to the heap. */
  private void keepUpTo(int bound) {
    int kept = 0;
    heap.reserve(size);
    for (int i = 0; i < size; i++) {
      long entry = entry(i);
      int stays = isAtMost(entry, bound);
      list[kept] = upper(entry);
      list[PLACES + kept] = (int) entry;
      kept += stays;
      heap.addIf(isAtMost(entry, limit) - stays, entry);
    }
    Arrays.fill(list, kept, size, FREE);
    size = kept;
    nearest = kept == 0 ? Long.MAX_VALUE : nearest;
  }

  /** 1 if the upper half of an entry is at most the bound, else 0. */
  static int isAtMost(long entry, int bound) {
    return (int) (((entry >> Integer.SIZE) - bound - 1) >>> (Long.SIZE - 1));
  }

  private static int upper(long entry) {
    return (int) (entry >> Integer.SIZE);
  }

  /** Removes the nearest entry, and those of the same node that are still in the list. */
  void removeFirst() {
    long first = first();
    if (first != nearest) {
      heap.removeFirst(limit);
    }
    try {
      nearest =
          isNative
              ? (long) Function.REMOVE.invokeExact(MemorySegment.ofArray(list), size, (int) first)
              : remove((int) first);
    } catch (Throwable e) {
      throw NativeKernels.failed(e);
    }
  }

  /** Frees the places that have a lower half, and returns the nearest of the other entries. */
  private long remove(int lower) {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < size; i++) {
      if (list[PLACES + i] == lower) {
        list[i] = FREE;
      }
      least = Math.min(least, entry(i));
    }
    return least;
  }

  private long entry(int place) {
    return (long) list[place] << Integer.SIZE | Integer.toUnsignedLong(list[PLACES + place]);
  }
}
