package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MarksTest {
  /** Epochs repeat, and the marks move out of the heap and grow there, also during a walk. */
  @Test
  void walksOfIndexesOfAnySizeSeeOnlyTheirOwnMarks() {
    Random random = TestVectors.random("marks");
    var marks = new Marks();
    for (int walk = 0; walk < 1_000; walk++) {
      int size = 1 + random.nextInt(random.nextBoolean() ? 100 : 1 + walk * walk * 4);
      marks.newWalk(size);
      Set<Integer> seen = new HashSet<>();
      for (int step = 0; step < 100; step++) {
        int ordinal = random.nextInt(step % 2 == 0 ? Math.min(size, 60) : size + size / 4 + 2_000);
        assertThat(marks.seen(ordinal)).isEqualTo(seen.contains(ordinal));
        assertThat(marks.see(ordinal)).isEqualTo(seen.add(ordinal) ? 1 : 0);
      }
      assertThat(seen).allMatch(marks::seen);
    }
    assertThat(marks.segment().isNative()).isTrue();
  }

  /** Walks of a small index in between must clear the marks of the large one too. */
  @Test
  void aWalkClearsItsShareAndAllAreClearedBeforeAnEpochReturns() {
    int blocks = 2 * Marks.EPOCHS;
    int size = blocks * Marks.BLOCK_BYTES;
    var marks = new Marks();
    for (int walk = 0; walk < 100; walk++) {
      marks.newWalk(size);
    }
    for (int block = 0; block < blocks; block++) {
      marks.see(block * Marks.BLOCK_BYTES);
    }
    for (int walk = 1; walk <= Marks.EPOCHS; walk++) {
      marks.newWalk(10);
      int cleared = 0;
      for (long at = 0; at < size; at += Marks.BLOCK_BYTES) {
        cleared += marks.segment().get(JAVA_BYTE, at) == 0 ? 1 : 0;
      }
      assertThat(cleared).isEqualTo(2 * walk);
    }
  }

  @Test
  void walksOfALargeIndexTakeNoHeap() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    new Marks().newWalk(Marks.IN_HEAP_MAX);
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int walk = 0; walk < 4; walk++) {
      new Marks().newWalk(8 * Marks.IN_HEAP_MAX);
    }
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(Marks.IN_HEAP_MAX);
  }
}
