package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vecraft.index.memory.AllMemory;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Objects;

/** Calls {@code edge_writer.c}, after checking the memory that it hands over. */
final class NativeEdgeWriter {
  private static final MethodHandle PUT =
      NativeLibrary.link(
          "vecraft_put_edge",
          FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
              .appendArgumentLayouts(ADDRESS, ADDRESS, ADDRESS, JAVA_INT));

  private NativeEdgeWriter() {}

  /** As {@link EdgeCodes#put}; returns whether the row has changed. */
  static boolean put(
      EdgeCodes codes, long row, int neighbour, float[] from, float[] to, int[] links, int count) {
    int length = codes.length();
    AllMemory.check(row, 0, codes.rowBytes());
    Objects.checkFromIndexSize(0, length, Math.min(from.length, to.length));
    Objects.checkFromIndexSize(0, count, links.length);
    int l2 = codes.metric() == Metric.L2 ? 1 : 0;
    try {
      int written =
          (int)
              PUT.invokeExact(
                  codes.block(row, 0),
                  codes.blocks(),
                  length,
                  l2,
                  neighbour,
                  MemorySegment.ofArray(from),
                  MemorySegment.ofArray(to),
                  MemorySegment.ofArray(links),
                  count);
      return written != 0;
    } catch (Throwable e) {
      throw new IllegalStateException("the native kernel failed", e);
    }
  }
}
