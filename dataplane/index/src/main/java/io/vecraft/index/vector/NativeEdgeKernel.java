package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vecraft.index.memory.AllMemory;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel of {@code src/main/c}, loaded once when the first index needs it. {@code
 * -Dvecraft.native=false} turns it off.
 *
 * <p>The library checks nothing, so each call checks the memory that it hands over.
 */
final class NativeEdgeKernel implements EdgeKernel {
  private static final Logger LOG = LoggerFactory.getLogger(NativeEdgeKernel.class);
  private static final Optional<Library> LIBRARY = load();

  /**
   * The loaded functions.
   *
   * @param wide whether those for AVX-512 can run
   */
  private record Library(SymbolLookup symbols, boolean wide) {}

  private final QueryTable table;
  private final MemorySegment estimates;
  private final boolean wide;

  /**
   * A kernel, if one {@link #isAvailable}.
   *
   * @param widest whether to use AVX-512 where the processor has it
   */
  NativeEdgeKernel(QueryTable table, float[] estimates, boolean widest) {
    this.wide = widest && LIBRARY.orElseThrow().wide();
    this.table = table;
    // Checks the length, which the library cannot.
    this.estimates = MemorySegment.ofArray(estimates).asSlice(0, EdgeCodes.SLOTS * Float.BYTES);
  }

  static boolean isAvailable() {
    return LIBRARY.isPresent();
  }

  /** Read for each new kernel, so that one process can test searches with both. */
  static boolean isTurnedOff() {
    return System.getProperty("vecraft.native", "true").equalsIgnoreCase("false");
  }

  private static Optional<Library> load() {
    if (isTurnedOff()) {
      return without("vecraft.native is false");
    }
    String platform =
        System.getProperty("os.name").toLowerCase(Locale.ROOT)
            + "-"
            + System.getProperty("os.arch");
    try (InputStream packed =
        NativeEdgeKernel.class.getResourceAsStream("edge-kernel-" + platform + ".so")) {
      if (packed == null) {
        return without("this build has no native kernel for " + platform);
      }
      SymbolLookup library = unpack(packed);
      MethodHandle supported = link(library, "vecraft_supported", FunctionDescriptor.of(JAVA_INT));
      int bits = (int) supported.invokeExact();
      return bits != 0
          ? Optional.of(new Library(library, bits == 512))
          : without("the processor lacks AVX2 or FMA");
    } catch (Throwable e) {
      return without("the native kernel cannot be loaded from java.io.tmpdir: " + e);
    }
  }

  private static Optional<Library> without(String reason) {
    LOG.info("the fast layout uses its slower Java kernel: {}", reason);
    return Optional.empty();
  }

  private static SymbolLookup unpack(InputStream packed) throws IOException {
    Path file = Files.createTempFile("vecraft-kernel-", ".so");
    try {
      Files.write(file, packed.readAllBytes());
      return SymbolLookup.libraryLookup(file, Arena.global());
    } finally {
      Files.delete(file);
    }
  }

  private static MethodHandle link(SymbolLookup library, String name, FunctionDescriptor type) {
    return Linker.nativeLinker()
        .downcallHandle(library.findOrThrow(name), type, Linker.Option.critical(true));
  }

  /** Constants, so that the compiler makes direct calls of them. */
  private static final class Functions {
    static final MethodHandle PREFETCH =
        link(
            LIBRARY.orElseThrow().symbols(),
            "vecraft_prefetch",
            FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_INT));
    static final MethodHandle ESTIMATE =
        link(
            LIBRARY.orElseThrow().symbols(),
            "vecraft_estimate",
            FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_FLOAT, JAVA_FLOAT)
                .appendArgumentLayouts(JAVA_LONG, JAVA_LONG, JAVA_FLOAT, JAVA_FLOAT, JAVA_FLOAT)
                .appendArgumentLayouts(ADDRESS));
    static final MethodHandle OFFER = offer("vecraft_offer");
    static final MethodHandle OFFER_512 = offer("vecraft_offer_512");

    private static MethodHandle offer(String name) {
      return link(
          LIBRARY.orElseThrow().symbols(),
          name,
          FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT)
              .appendArgumentLayouts(ADDRESS, ADDRESS, JAVA_INT, JAVA_INT));
    }
  }

  @Override
  public int estimate(long block, long next, float share, float score, float below) {
    int bytes = table.bytes();
    AllMemory.check(table.address(), 0, bytes);
    AllMemory.check(block, 0, EdgeCodes.CODES + bytes);
    AllMemory.check(next, 0, EdgeCodes.CODES + bytes);
    try {
      return (int)
          Functions.ESTIMATE.invokeExact(
              table.address(),
              bytes,
              table.unit(),
              table.offset(),
              block,
              next,
              share,
              score,
              below,
              estimates);
    } catch (Throwable e) {
      throw new IllegalStateException("the native kernel failed", e);
    }
  }

  @Override
  public void offer(long block, int slots, byte[] marks, byte epoch, Beam beam) {
    MemorySegment marked = MemorySegment.ofArray(marks);
    long keys = beam.keys();
    long nodes = beam.nodes();
    int width = beam.width();
    int mark = epoch;
    // The widest registers cover sixteen places.
    int beamBytes = ((width + 15) & -16) * Integer.BYTES;
    AllMemory.check(keys, 0, beamBytes);
    AllMemory.check(nodes, 0, beamBytes);
    AllMemory.check(block, 0, EdgeCodes.SLOTS * Integer.BYTES);
    try {
      // Two calls: only a constant handle is compiled to a direct call.
      beam.resumeAt(
          wide
              ? (int)
                  Functions.OFFER_512.invokeExact(
                      keys, nodes, width, block, slots, estimates, marked, marks.length, mark)
              : (int)
                  Functions.OFFER.invokeExact(
                      keys, nodes, width, block, slots, estimates, marked, marks.length, mark));
    } catch (Throwable e) {
      throw new IllegalStateException("the native kernel failed", e);
    }
  }

  @Override
  public void prefetch(long address, int bytes) {
    AllMemory.check(address, 0, bytes);
    try {
      Functions.PREFETCH.invokeExact(address, bytes);
    } catch (Throwable e) {
      throw new IllegalStateException("the native kernel failed", e);
    }
  }
}
