package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vecraft.index.memory.AllMemory;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * The kernel of {@code edge_kernel.c} in the {@link NativeLibrary}.
 *
 * <p>The library checks nothing, so each call checks the memory that it hands over.
 */
final class NativeEdgeKernel implements EdgeKernel {
  private final QueryTable table;
  private final MemorySegment estimates;
  private final boolean wide;

  /**
   * A kernel, if the library is {@link NativeLibrary#AVAILABLE}.
   *
   * @param widest whether to use AVX-512 where the processor has it
   */
  NativeEdgeKernel(QueryTable table, float[] estimates, boolean widest) {
    this.wide = widest && NativeLibrary.WIDE;
    this.table = table;
    // Checks the length, which the library cannot.
    this.estimates = MemorySegment.ofArray(estimates).asSlice(0, EdgeCodes.SLOTS * Float.BYTES);
  }

  /** Constants, so that the compiler makes direct calls of them. */
  private static final class Functions {
    static final MethodHandle PREFETCH =
        NativeLibrary.link("vecraft_prefetch", FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_INT));
    static final MethodHandle ESTIMATE =
        NativeLibrary.link(
            "vecraft_estimate",
            FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_FLOAT, JAVA_FLOAT)
                .appendArgumentLayouts(JAVA_LONG, JAVA_FLOAT, JAVA_FLOAT, JAVA_FLOAT)
                .appendArgumentLayouts(ADDRESS));
  }

  /** Linked apart from the others, because a search without {@code ef} has no beam. */
  private static final class Offers {
    static final MethodHandle OFFER = offer("vecraft_offer");
    static final MethodHandle OFFER_512 = NativeLibrary.WIDE ? offer("vecraft_offer_512") : OFFER;

    private static MethodHandle offer(String name) {
      return NativeLibrary.link(
          name,
          FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT)
              .appendArgumentLayouts(ADDRESS, ADDRESS, JAVA_INT, JAVA_INT));
    }
  }

  @Override
  public int estimate(long block, float share, float score, float below) {
    int bytes = table.bytes();
    AllMemory.check(table.address(), 0, bytes);
    AllMemory.check(block, 0, EdgeCodes.CODES + bytes);
    try {
      return (int)
          Functions.ESTIMATE.invokeExact(
              table.address(),
              bytes,
              table.unit(),
              table.offset(),
              block,
              share,
              score,
              below,
              estimates);
    } catch (Throwable e) {
      throw new IllegalStateException("the native kernel failed", e);
    }
  }

  @Override
  public void offer(long block, int slots, Marks marks, Beam beam) {
    MemorySegment marked = marks.segment();
    long keys = beam.keys();
    long nodes = beam.nodes();
    int width = beam.width();
    int mark = marks.epoch();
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
                  Offers.OFFER_512.invokeExact(
                      keys, nodes, width, block, slots, estimates, marked, marks.room(), mark)
              : (int)
                  Offers.OFFER.invokeExact(
                      keys, nodes, width, block, slots, estimates, marked, marks.room(), mark));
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
