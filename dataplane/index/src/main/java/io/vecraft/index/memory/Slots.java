package io.vecraft.index.memory;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Memory in slots, many of which share one mapping (a slab): a process may have some 65,000
 * mappings only, and a shard has a dozen stores. The size of a slot is a power of two; slots of one
 * size are in slabs of their own, and a freed slot is used again for the same size.
 *
 * <p>Slabs are never unmapped. A slot that is not in use holds no memory, only addresses, unless it
 * is smaller than a page.
 *
 * <p>Invariant: the bytes of a slot that is not in use are zero. Thread-safe.
 */
final class Slots {
  /** The smallest slot: the smallest page of any system. */
  static final long BYTES_MIN = 4 << 10;

  /** The largest slot: a chunk of a {@link RowStore}. */
  static final long BYTES_MAX = 16 << 20;

  /**
   * Freed slots of each size that are not reused yet. A stale address is recognized only until its
   * slot is reused.
   */
  static final int QUARANTINED = AllMemory.CHECKED ? 64 : 0;

  private static final int PER_SLAB = 64;
  private static final long SLAB_BYTES_MIN = 4 << 20;

  private final long pageBytes;
  private final LongFunction<Optional<MemorySegment>> map;
  private final Predicate<MemorySegment> freePages;
  private final Size[] sizes;

  /**
   * @param map returns zeroed memory of so many bytes, which stays mapped for good; empty if the
   *     system refuses it
   * @param freePages gives whole pages back to the system, so that they read as zeros; false if the
   *     system refuses
   */
  Slots(
      long pageBytes,
      LongFunction<Optional<MemorySegment>> map,
      Predicate<MemorySegment> freePages) {
    this.pageBytes = pageBytes;
    this.map = map;
    this.freePages = freePages;
    this.sizes = new Size[index(BYTES_MAX) + 1];
    for (int i = 0; i < sizes.length; i++) {
      sizes[i] = new Size(BYTES_MIN << i);
    }
  }

  /** Slots of one size; its fields are guarded by it. */
  private static final class Size {
    final long bytes;
    final Deque<MemorySegment> free = new ArrayDeque<>();
    MemorySegment slab = MemorySegment.NULL;
    long used;

    Size(long bytes) {
      this.bytes = bytes;
    }
  }

  private static int index(long bytes) {
    long pages = (bytes + BYTES_MIN - 1) / BYTES_MIN;
    return pages <= 1 ? 0 : Long.SIZE - Long.numberOfLeadingZeros(pages - 1);
  }

  /**
   * Zeroed memory of 1 to {@link #BYTES_MAX} bytes, freed with the arena; empty if the system
   * refuses another slab.
   */
  Optional<MemorySegment> allocate(Arena arena, long bytes) {
    if (bytes < 1 || bytes > BYTES_MAX) {
      throw new IllegalArgumentException("bytes: %d is not in 1..%d".formatted(bytes, BYTES_MAX));
    }
    Size size = sizes[index(bytes)];
    Optional<MemorySegment> slot = take(size);
    if (slot.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(slot.get().reinterpret(arena, used -> free(size, used)).asSlice(0, bytes));
    } catch (RuntimeException e) {
      // The arena is closed.
      free(size, slot.get());
      throw e;
    }
  }

  private Optional<MemorySegment> take(Size size) {
    synchronized (size) {
      if (size.free.size() > QUARANTINED) {
        return Optional.of(QUARANTINED == 0 ? size.free.pop() : size.free.removeLast());
      }
      if (size.used == size.slab.byteSize()) {
        Optional<MemorySegment> slab = map.apply(Math.max(PER_SLAB * size.bytes, SLAB_BYTES_MIN));
        if (slab.isEmpty()) {
          return Optional.empty();
        }
        size.slab = slab.get();
        size.used = 0;
      }
      MemorySegment slot = size.slab.asSlice(size.used, size.bytes);
      size.used += size.bytes;
      return Optional.of(slot);
    }
  }

  private void free(Size size, MemorySegment slot) {
    // With pages of 16 or 64 KiB, freeing the page of a small slot would zero the slots after it.
    if (size.bytes < pageBytes || !freePages.test(slot)) {
      slot.fill((byte) 0);
    }
    synchronized (size) {
      size.free.push(slot);
    }
  }
}
