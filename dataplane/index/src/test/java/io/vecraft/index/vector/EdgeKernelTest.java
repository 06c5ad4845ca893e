package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.index.memory.AllMemory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The native kernel, compared with the Java kernel and with a model of the beam. */
class EdgeKernelTest {
  private static final float[] ODD = {
    0, -0f, Float.NaN, Float.POSITIVE_INFINITY, Float.NEGATIVE_INFINITY, Float.MAX_VALUE
  };

  private final Random random = TestVectors.random("kernel");
  private final float[] estimates = new float[EdgeCodes.SLOTS];

  @ParameterizedTest
  @ValueSource(ints = {64, 384, 2048, 2112, 65_536})
  void estimatesHaveTheSameBits(int length) {
    if (!TestKernels.hasNative()) {
      return;
    }
    var table = new QueryTable(length);
    float[] expected = new float[EdgeCodes.SLOTS];
    EdgeKernel java = new JavaEdgeKernel(table, expected);
    EdgeKernel kernel = new NativeEdgeKernel(table, estimates, true);
    byte[] bytes = new byte[EdgeCodes.CODES + table.bytes()];
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment block = AllMemory.allocate(arena, 1, bytes.length);
      for (int round = 0; round < 20; round++) {
        float[] query = TestVectors.gaussian(random, length);
        random.nextBytes(bytes);
        if (round == 0) {
          // The largest sums.
          Arrays.fill(query, 1);
          Arrays.fill(bytes, (byte) -1);
        }
        assertThat(table.set(query)).isTrue();
        block.copyFrom(MemorySegment.ofArray(bytes));
        for (int at = EdgeCodes.ADDS; at < EdgeCodes.CODES; at += Float.BYTES) {
          block.set(JAVA_FLOAT, at, oddOr((float) random.nextGaussian()));
        }
        long at = block.address();
        assertThat(kernel.estimate(at, 0.7f, 0.3f, 1)).isEqualTo(java.estimate(at, 0.7f, 0.3f, 1));
        assertThat(estimates).isEqualTo(expected);
      }
    }
  }

  private List<EdgeKernel> kernels(QueryTable table) {
    List<EdgeKernel> kernels = new ArrayList<>(List.of(new JavaEdgeKernel(table, estimates)));
    if (TestKernels.hasNative()) {
      kernels.add(new NativeEdgeKernel(table, estimates, true));
      kernels.add(new NativeEdgeKernel(table, estimates, false));
    }
    return kernels;
  }

  @Test
  void aBlockThatIsTooShortOrFreedIsRefused() {
    var table = new QueryTable(64);
    var beam = new Beam();
    beam.reset(8);
    int bytes = EdgeCodes.CODES + table.bytes();
    for (EdgeKernel kernel : kernels(table)) {
      long block;
      try (Arena arena = Arena.ofConfined()) {
        block = AllMemory.allocate(arena, 2, bytes).address();
        assertRefused("out of bounds", () -> kernel.estimate(block + 1, 1, 0, 1));
        assertRefused("out of bounds", () -> kernel.prefetch(block, bytes + 1));
        long end = block + bytes - 1;
        assertRefused("out of bounds", () -> kernel.offer(end, -1, new Marks(), beam));
      }
      assertRefused("is freed", () -> kernel.estimate(block, 1, 0, 1));
    }
  }

  private static void assertRefused(String why, ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(AssertionError.class).hasMessageContaining(why);
  }

  private float oddOr(float usual) {
    return random.nextInt(20) == 0 ? ODD[random.nextInt(ODD.length)] : usual;
  }

  /** The node is -1 once it is expanded. */
  private record Entry(float estimate, int node) {}

  /** With equal estimates, repeated nodes, free slots, and all kernels on one beam. */
  @ParameterizedTest
  @ValueSource(ints = {1, 7, 8, 9, 16, 17, 33, 100, Beam.WIDTH_MAX})
  void aBeamKeepsTheNearestEstimateOfEachNode(int width) {
    var table = new QueryTable(64);
    List<EdgeKernel> kernels = kernels(table);
    var beam = new Beam();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment block = AllMemory.allocate(arena, 1, EdgeCodes.CODES);
      for (int round = 0; round < 2 + 500 / width; round++) {
        int nodes = 3 * width + 10;
        var marks = new Marks();
        // Every second round has a negative epoch, and the first ones marks outside the heap.
        marks.newWalk(round < 2 ? Marks.IN_HEAP_MAX : nodes);
        for (int walk = round % 2 * 252; walk >= 0; walk--) {
          marks.newWalk(nodes);
        }
        List<Entry> model = new ArrayList<>();
        beam.reset(width);
        while (true) {
          int slots = random.nextInt();
          for (int slot = 0; slot < EdgeCodes.SLOTS; slot++) {
            int node = random.nextInt(-1, nodes + 2);
            node += node < nodes ? 0 : marks.room() - nodes;
            block.setAtIndex(JAVA_INT, slot, node + 1);
            estimates[slot] = oddOr(random.nextInt(-5, 200));
            if ((slots >> slot & 1) != 0 && node >= 0 && node < nodes && !marks.seen(node)) {
              offer(model, new Entry(estimates[slot] + 0f, node), width);
            }
          }
          kernels.get(random.nextInt(kernels.size())).offer(block.address(), slots, marks, beam);
          Entry next = model.stream().filter(e -> e.node >= 0).findFirst().orElse(new Entry(0, -1));
          assertThat(beam.peek()).isEqualTo(next.node);
          if (next.node < 0) {
            break;
          }
          assertThat(beam.peekEstimate() + 0f).isEqualTo(next.estimate);
          beam.expand();
          marks.see(next.node);
          model.set(model.indexOf(next), new Entry(next.estimate, -1));
        }
      }
    }
  }

  private static void offer(List<Entry> model, Entry entry, int width) {
    if (entry.estimate < Float.POSITIVE_INFINITY
        && model.stream().noneMatch(e -> e.node == entry.node && e.estimate <= entry.estimate)) {
      model.removeIf(e -> e.node == entry.node);
      model.add(entry);
      model.sort(Comparator.comparing(Entry::estimate));
      model.subList(Math.min(width, model.size()), model.size()).clear();
    }
  }
}
