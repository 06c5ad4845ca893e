package io.vecraft.index.memory;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The allocations and mappings that {@link AllMemory} may access. Used only when assertions are on.
 * A table by page answers nearly all checks, so that tests stay fast. Thread-safe.
 */
final class LiveRows {
  /** Allocations that share a page would evict each other from the table. */
  static final int PAGE_BYTES = 4 << 10;

  private static final int TABLE_BITS = 16;
  private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

  private static final ConcurrentSkipListMap<Long, Allocation> BY_START =
      new ConcurrentSkipListMap<>();

  /** A cache without locks: an entry counts only if it holds the address. */
  private static final @Nullable Allocation[] BY_PAGE = new Allocation[1 << TABLE_BITS];

  private LiveRows() {}

  private static final class Allocation {
    final long start;
    final int bytes;
    final int rowBytes;
    boolean freed;

    Allocation(MemorySegment memory, int rowBytes) {
      this.start = memory.address();
      this.bytes = Math.toIntExact(memory.byteSize());
      this.rowBytes = rowBytes;
    }

    boolean holds(long address) {
      return address >= start && address - start < bytes && !freed;
    }

    void free() {
      freed = true;
      BY_START.remove(start, this);
    }
  }

  /** Adds memory that consists of whole rows, until the arena is closed. */
  static void add(Arena arena, MemorySegment memory, int rowBytes) {
    var allocation = new Allocation(memory, rowBytes);
    // An arena has no other way to take an action for its end.
    var _ = memory.reinterpret(arena, _ -> allocation.free());
    BY_START.put(allocation.start, allocation);
  }

  static void checkRows(long[] rows, int from, int to, int bytes) {
    for (int i = from; i < to; i++) {
      check(rows[i], 0, bytes);
    }
  }

  static void check(long base, long offset, int bytes) {
    int place = (int) ((base & -PAGE_BYTES) * HASH_MULTIPLIER >>> (Long.SIZE - TABLE_BITS));
    Allocation allocation = BY_PAGE[place];
    if (allocation == null || !allocation.holds(base)) {
      allocation = find(base);
      BY_PAGE[place] = allocation;
    }
    int left = allocation.rowBytes - (int) (base - allocation.start) % allocation.rowBytes;
    if (offset < 0 || bytes < 0 || offset > left - bytes) {
      throw outOfBounds(base, offset, bytes, left);
    }
  }

  private static Allocation find(long address) {
    Map.Entry<Long, Allocation> below = BY_START.floorEntry(address);
    if (below == null || !below.getValue().holds(address)) {
      throw new AssertionError("address 0x%x is freed or was never allocated".formatted(address));
    }
    return below.getValue();
  }

  private static AssertionError outOfBounds(long base, long offset, int bytes, int left) {
    return new AssertionError(
        "%d bytes at offset %d from 0x%x are out of bounds: the row ends at offset %d"
            .formatted(bytes, offset, base, left));
  }
}
