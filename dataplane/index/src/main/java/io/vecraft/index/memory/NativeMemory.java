package io.vecraft.index.memory;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Zeroed memory that the operating system commits page by page when touched: an allocation that is
 * mostly unused costs address space only. On Linux allocations up to the size of a chunk share
 * mappings ({@link Slots}). Memory can be asked to use huge pages, which cost fewer walks through
 * page tables when rows are read here and there. Where the system calls are not available, plain
 * allocation takes their place.
 */
final class NativeMemory {
  private static final Logger LOG = LoggerFactory.getLogger(NativeMemory.class);

  /** What begins at a multiple of it can be one huge page. */
  static final long HUGE_PAGE_BYTES = 2 << 20;

  /** A multiple of the pages of every system. */
  private static final long PAGE_BYTES = 64 << 10;

  private static final int PROT_READ_WRITE = 3;
  private static final int MAP_PRIVATE = 0x02;
  private static final int MAP_ANONYMOUS_LINUX = 0x20;
  private static final int MAP_NORESERVE_LINUX = 0x4000;
  private static final int MAP_ANONYMOUS_MAC = 0x1000;
  private static final int MADV_WILLNEED = 3;
  private static final int MADV_DONTNEED_LINUX = 4;
  private static final int MADV_HUGEPAGE_LINUX = 14;
  private static final int MADV_NOHUGEPAGE_LINUX = 15;
  private static final int MADV_POPULATE_READ_LINUX = 22;
  private static final int MADV_COLLAPSE_LINUX = 25;
  private static final Optional<Calls> CALLS = Calls.find();
  private static final Optional<Slots> SLOTS =
      CALLS
          .filter(Calls::linux)
          .map(calls -> new Slots(calls.pageBytes, calls::mapSlab, calls::freePages));

  private NativeMemory() {}

  /**
   * Zeroed memory, freed with the arena. It is aligned to 64 bytes, and to a huge page if it is as
   * large as one.
   */
  static MemorySegment allocate(Arena arena, long bytes) {
    return SLOTS
        .filter(slots -> bytes > 0 && bytes <= Slots.BYTES_MAX)
        .flatMap(slots -> slots.allocate(arena, bytes))
        .orElseGet(() -> allocateAlone(arena, bytes));
  }

  /** Memory in a mapping of its own, for {@link FileBacking}; empty where that is not supported. */
  static Optional<MemorySegment> allocateReplaceable(Arena arena, long bytes) {
    return CALLS.filter(Calls::linux).flatMap(calls -> calls.map(arena, bytes));
  }

  static MemorySegment allocateAlone(Arena arena, long bytes) {
    return CALLS
        .flatMap(calls -> calls.map(arena, bytes))
        .orElseGet(() -> arena.allocate(bytes, 64));
  }

  /**
   * Asks for huge pages in all of a segment that {@link #allocate} returned: a page is committed
   * whole when a part of it is touched. What has been touched before is copied into huge pages at
   * once. Does nothing where there are none.
   */
  static void useHugePages(MemorySegment segment) {
    if (segment.byteSize() >= HUGE_PAGE_BYTES) {
      CALLS.filter(Calls::linux).ifPresent(calls -> calls.adviseHugePages(segment));
    }
  }

  /** Starts to read what is not in memory of a mapped range. */
  static void willNeed(MemorySegment range) {
    if (CALLS.isPresent()) {
      // The system refuses a range that begins within a page.
      long before = range.address() % CALLS.get().pageBytes;
      MemorySegment pages =
          MemorySegment.ofAddress(range.address() - before).reinterpret(before + range.byteSize());
      int ignored = CALLS.get().advise(pages, MADV_WILLNEED);
    }
  }

  /** Asks Linux to read what a mapping lacks of its file into huge pages. */
  static void readInHugePages(MemorySegment mapping) {
    var unused = CALLS.filter(c -> c.linux).map(c -> c.advise(mapping, MADV_HUGEPAGE_LINUX));
  }

  /**
   * Reads all pages of a mapping and enters them into the page table. Unlike an access, this
   * reports a bad sector without a signal.
   *
   * @return false if a page cannot be read, and on systems other than Linux 5.14 or later
   */
  static boolean populate(MemorySegment mapping) {
    return CALLS
        .filter(c -> c.linux && c.advise(mapping, MADV_POPULATE_READ_LINUX) == 0)
        .isPresent();
  }

  private record Calls(
      MethodHandle mmap,
      MethodHandle munmap,
      MethodHandle madvise,
      int flags,
      boolean linux,
      int pageBytes) {
    static Optional<Calls> find() {
      String system = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
      boolean linux = system.contains("linux");
      if (!linux && !system.contains("mac")) {
        return Optional.empty();
      }
      int flags =
          linux
              ? MAP_PRIVATE | MAP_ANONYMOUS_LINUX | MAP_NORESERVE_LINUX
              : MAP_PRIVATE | MAP_ANONYMOUS_MAC;
      try {
        Linker linker = Linker.nativeLinker();
        SymbolLookup lookup = linker.defaultLookup();
        var address = ValueLayout.ADDRESS;
        var size = ValueLayout.JAVA_LONG;
        var number = ValueLayout.JAVA_INT;
        MethodHandle pageSize =
            linker.downcallHandle(lookup.findOrThrow("getpagesize"), FunctionDescriptor.of(number));
        return Optional.of(
            new Calls(
                linker.downcallHandle(
                    lookup.findOrThrow("mmap"),
                    FunctionDescriptor.of(address, address, size, number, number, number, size)),
                linker.downcallHandle(
                    lookup.findOrThrow("munmap"), FunctionDescriptor.of(number, address, size)),
                linker.downcallHandle(
                    lookup.findOrThrow("madvise"),
                    FunctionDescriptor.of(number, address, size, number)),
                flags,
                linux,
                (int) pageSize.invokeExact()));
      } catch (Error e) {
        throw e;
      } catch (Throwable e) {
        LOG.info(
            "anonymous mappings are not to be had, plain allocation is used: {}", e.toString());
        return Optional.empty();
      }
    }

    Optional<MemorySegment> map(Arena arena, long bytes) {
      return map(bytes).map(m -> m.reinterpret(arena, this::unmap).asSlice(0, bytes));
    }

    /** A slab; its slots take huge pages only when they ask for them. */
    Optional<MemorySegment> mapSlab(long bytes) {
      Optional<MemorySegment> slab = map(bytes);
      if (slab.isPresent()) {
        int ignored = advise(slab.get(), MADV_NOHUGEPAGE_LINUX);
      }
      return slab;
    }

    /** Memory that stays mapped until {@link #unmap}; empty if the system refuses it. */
    private Optional<MemorySegment> map(long bytes) {
      long kept = roundUp(bytes, PAGE_BYTES);
      // Room to align the start: a huge page must begin on its own multiple.
      boolean large = kept >= HUGE_PAGE_BYTES;
      long mapped = large ? kept + HUGE_PAGE_BYTES : kept;
      try {
        MemorySegment start =
            (MemorySegment)
                mmap.invokeExact(MemorySegment.NULL, mapped, PROT_READ_WRITE, flags, -1, 0L);
        if (start.address() == -1) {
          return Optional.empty();
        }
        MemorySegment all = start.reinterpret(mapped);
        long skip = large ? roundUp(all.address(), HUGE_PAGE_BYTES) - all.address() : 0;
        // What was only for the alignment goes back: no more stays reserved than is counted.
        unmap(all.asSlice(0, skip));
        unmap(all.asSlice(skip + kept));
        return Optional.of(all.asSlice(skip, kept));
      } catch (Throwable e) {
        throw new IllegalStateException("mmap of %d bytes failed".formatted(mapped), e);
      }
    }

    /** Frees the pages of a slot, which reads as zeros then; false for locked memory. */
    boolean freePages(MemorySegment slot) {
      boolean freed = advise(slot, MADV_DONTNEED_LINUX) == 0;
      if (slot.byteSize() >= HUGE_PAGE_BYTES) {
        // Else the slot would stay a mapping apart from its slab.
        int ignored = advise(slot, MADV_NOHUGEPAGE_LINUX);
      }
      return freed;
    }

    private int advise(MemorySegment segment, int advice) {
      try {
        return (int) madvise.invokeExact(segment, segment.byteSize(), advice);
      } catch (Throwable e) {
        throw new IllegalStateException("madvise failed", e);
      }
    }

    /** The result does not matter to the caller: everything works without. */
    void adviseHugePages(MemorySegment segment) {
      if (segment.address() % HUGE_PAGE_BYTES != 0) {
        return;
      }
      MemorySegment pages = segment.reinterpret(roundUp(segment.byteSize(), PAGE_BYTES));
      int ignored = advise(pages, MADV_HUGEPAGE_LINUX);
      int ignoredToo = advise(pages, MADV_COLLAPSE_LINUX);
    }

    private void unmap(MemorySegment segment) {
      if (segment.byteSize() == 0) {
        return;
      }
      try {
        int ignored = (int) munmap.invokeExact(segment, segment.byteSize());
      } catch (Throwable e) {
        throw new IllegalStateException("munmap failed", e);
      }
    }

    private static long roundUp(long value, long unit) {
      return (value + unit - 1) / unit * unit;
    }
  }
}
