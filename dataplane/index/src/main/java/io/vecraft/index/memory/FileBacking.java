package io.vecraft.index.memory;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.FileSystems;
import java.nio.file.Path;

/**
 * Replaces anonymous memory by a mapping of a file with the same bytes, at the same address, so
 * that readers continue and the operating system can evict the pages. Linux only.
 */
final class FileBacking {
  private static final int READ_ONLY_CLOSE_ON_EXEC = 0x80000;
  private static final int PROT_READ = 1;
  private static final int MAP_SHARED = 1;
  private static final int MREMAP_MAYMOVE_FIXED = 3;
  private static final int MADV_DONTNEED = 4;
  private static final long FAILED = -1;

  private static final MethodHandle OPEN =
      call(
          "open",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
          Linker.Option.firstVariadicArg(2));
  private static final MethodHandle CLOSE = call("close", FunctionDescriptor.ofVoid(JAVA_INT));
  private static final MethodHandle MMAP =
      call(
          "mmap",
          FunctionDescriptor.of(
              ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
  private static final MethodHandle MREMAP =
      call(
          "mremap",
          FunctionDescriptor.of(ADDRESS, ADDRESS, JAVA_LONG, JAVA_LONG, JAVA_INT, ADDRESS),
          Linker.Option.firstVariadicArg(4));
  private static final MethodHandle MADVISE =
      call("madvise", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG, JAVA_INT));
  private static final MethodHandle MUNMAP =
      call("munmap", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG));

  private FileBacking() {}

  private static MethodHandle call(String name, FunctionDescriptor type, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
  }

  /**
   * Replaces the memory, unless the file cannot be mapped or differs from it.
   *
   * @param memory of {@link NativeMemory#allocateReplaceable}; must not be written any more
   * @param file at least as long as the memory
   */
  static void replace(MemorySegment memory, Path file) {
    if (!file.getFileSystem().equals(FileSystems.getDefault())) {
      return;
    }
    long bytes = memory.byteSize();
    try (Arena once = Arena.ofConfined()) {
      int descriptor =
          (int) OPEN.invokeExact(once.allocateFrom(file.toString()), READ_ONLY_CLOSE_ON_EXEC);
      if (descriptor < 0) {
        return;
      }
      // Elsewhere first: a fixed mapping that fails may have removed the old one.
      var mapping =
          (MemorySegment)
              MMAP.invokeExact(MemorySegment.NULL, bytes, PROT_READ, MAP_SHARED, descriptor, 0L);
      CLOSE.invokeExact(descriptor);
      if (mapping.address() != FAILED && !move(mapping.reinterpret(bytes), memory)) {
        MUNMAP.invokeExact(mapping, bytes);
      }
    } catch (Throwable e) {
      throw new IllegalStateException("mapping %s failed".formatted(file), e);
    }
  }

  private static boolean move(MemorySegment mapping, MemorySegment memory) throws Throwable {
    long bytes = memory.byteSize();
    if (mapping.mismatch(memory) >= 0) {
      return false;
    }
    MADVISE.invokeExact(mapping, bytes, MADV_DONTNEED);
    var moved =
        (MemorySegment) MREMAP.invokeExact(mapping, bytes, bytes, MREMAP_MAYMOVE_FIXED, memory);
    return moved.address() != FAILED;
  }
}
