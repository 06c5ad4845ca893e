package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FrontierTest {
  @Test
  void returnsNodesInTheOrderOfAPriorityQueue() throws Exception {
    check(new Frontier());
    try (var _ = TestKernels.useJava()) {
      check(new Frontier());
    }
  }

  /** As a walk does, it passes over nodes that were taken, and takes none beyond its limit. */
  private static void check(Frontier frontier) {
    Random random = new Random(Long.getLong("vecraft.seed", 1));
    for (int count : new int[] {1, 2, 3, 100, 1000, 40_000, 7}) {
      var model = new PriorityQueue<Long>();
      Set<Integer> taken = new HashSet<>();
      float limit = 20;
      for (int added = 0; added < count || !model.isEmpty(); ) {
        if (added < count && (model.isEmpty() || random.nextInt(4) > 0)) {
          float score = random.nextInt(-20, 20);
          // Ordinals from 2^29 on set the sign of an entry's lower half.
          int node = random.nextInt(count) + (random.nextInt(2) << 29);
          frontier.add(score, node);
          model.add(Scores.pack(score, node, 0));
          if (++added == count / 2) {
            limit = 10;
            frontier.limit(limit);
          }
          continue;
        }
        long expected = model.remove();
        while (!frontier.isEmpty() && taken.contains(Scores.ordinal(frontier.first()))) {
          frontier.removeFirst();
        }
        if (Scores.score(expected) > limit) {
          assertThat(frontier.hasWithin(limit)).isFalse();
        } else if (taken.add(Scores.ordinal(expected))) {
          assertThat(frontier.first()).isEqualTo(expected);
          frontier.removeFirst();
        }
      }
      assertThat(frontier.hasWithin(limit)).isFalse();
      frontier.clear();
      assertThat(frontier.isEmpty()).isTrue();
    }
  }
}
