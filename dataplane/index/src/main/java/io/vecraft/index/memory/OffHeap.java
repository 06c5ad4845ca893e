package io.vecraft.index.memory;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the memory that the indexes of a process take outside the heap, before they take it. The
 * budget of a storage node learns from the count when its last measurement is out of date.
 * Thread-safe.
 */
public final class OffHeap {
  private static final LongAdder TAKEN = new LongAdder();

  private OffHeap() {}

  /** Returns the bytes taken since the process began. Freeing memory does not lower the sum. */
  public static long takenBytes() {
    return TAKEN.sum();
  }

  /** Allocates zeroed memory that is freed with the arena. */
  public static MemorySegment allocate(Arena arena, long bytes) {
    return allocate(arena, bytes, Long.BYTES);
  }

  static MemorySegment allocate(Arena arena, long bytes, int alignment) {
    count(bytes);
    return arena.allocate(bytes, alignment);
  }

  /** The same for much memory, which the system zeroes page by page when it is first touched. */
  public static MemorySegment allocateLazily(Arena arena, long bytes) {
    count(bytes);
    return NativeMemory.allocateAlone(arena, bytes);
  }

  /** Counts {@link NativeMemory} that is about to be written, and so to be committed. */
  static void count(long bytes) {
    TAKEN.add(bytes);
  }
}
